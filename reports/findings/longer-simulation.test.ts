import { expect, test } from 'vitest';
import type { Result } from '../../harness/base/result.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import { buildTimeoutRun } from '../../harness/dev/testing/timeout-run.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { describeFindings } from './index.ts';

/** A simulation of two links, in which only the faster of two timeouts has false positives. */
function simulate(hours: number, falsePositives: number, budget = 1, interval = 100): Result {
  const run = buildTimeoutRun(
    { times: [100, 110, 120], hours: 2 * hours, falsePositives },
    { times: [200, 210, 220], hours: 2 * hours },
  );
  const phases = [{ name: 'main', from: 0, until: hours * HOUR, score: true }];
  const scenario = { ...run.scenarios[0]!, cluster: 'simulated', phases, budget, interval } as const;
  return withFindings({ ...run, scenarios: [scenario] });
}

function withFindings(run: Result): Result {
  return { ...run, findings: deriveFindings(run) };
}

function sweep(run: Result): Result {
  const intervals = [50, 100];
  const scenarios = intervals.map((interval) => ({
    ...run.scenarios[0]!,
    id: `crash.${interval}`,
    interval,
    sweep: { intervals, written: 100 },
  }));
  return withFindings({ ...run, scenarios });
}

test.each([
  // 50 link-hours, on two links.
  ['no false positives yet', simulate(0.5, 0), '25h'],
  // 50 false positives at 10 per link-hour take 5 link-hours.
  ['a higher budget', simulate(0.5, 12, 10), '3h'],
  ['a tie that is due to a rate near the budget', simulate(12, 27), '100h'],
  ['a low budget, with heartbeats that are ten times rarer', simulate(1, 0, 0.05, 1000), '500h'],
])('suggests a length that decides: %s', (_, run, length) => {
  expect(describeFindings(run)[0]!.command).toContain(`--simulate ${length}`);
});

test.each([
  ['a rate at the budget', simulate(100, 205), 'too close to the budget: 1 (0.89–1.2) for fixed 1s.'],
  ['a budget that is too low', simulate(1, 0, 0.001), 'state it `per cluster`'],
  [
    'a rate at the budget, in a sweep',
    sweep(simulate(100, 205)),
    'for fixed 1s at 50 ms and 1 (0.89–1.2) for fixed 1s at 100 ms.',
  ],
])('says that no length decides: %s', (_, run, reason) => {
  const { more, command } = describeFindings(run)[0]!;
  expect(more).toContain(reason);
  expect(command).toBeUndefined();
});

test('a sweep with a provisional best does not also say that there is no winner', () => {
  const { text, more } = describeFindings(sweep(simulate(3, 10)))[0]!;
  expect(text).toMatch(/^Best so far with a heartbeat every 100 ms: fixed 2s \(/);
  expect(more).toContain('The choice may still change at 50 ms and 100 ms. Run longer to decide');
  expect(more).not.toContain('no winner');
});
