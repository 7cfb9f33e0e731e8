/** What keeps a fit from buying its speed with margin. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { splitShellArguments } from '../../dev/testing/guides.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';

function buildScenario(senders, faults = [], more = {}) {
  return {
    heartbeat: { interval: '1s' },
    topology: { shape: 'star', senders },
    warmup: '5s',
    phases: [
      { name: 'service', for: '30m', faults },
      { name: 'end', for: '2m', faults: [{ fault: 'crash', node: 'senders' }] },
    ],
    ...more,
  };
}

async function runFit(scenario, detectors, options = {}) {
  const { json } = await run({
    scenario,
    detectors,
    fit: true,
    simulate: true,
    budget: '10/h',
    jobs: 1,
    ...options,
  });
  return { ...json.scenarios[0], findings: json.findings };
}

test('a threshold on the tolerated pause constrains the fit, and a tie goes to the fixed timeout', async () => {
  const thresholds = { tolerated_pause: '>= 2s' };
  const { rows, checks, findings } = await runFit(buildScenario(3), ['chen', 'akka', 'fixed'], {
    thresholds,
  });
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
  for (const { figures } of rows) expect(figures.toleratedPause.time).toBeLessThan(2150);
  expect(findings.find(({ candidate }) => candidate).candidate).toBe(rows[2].label);
});

test('a pause that no setting tolerates is reported', async () => {
  const thresholds = { tolerated_pause: '>= 2s' };
  const {
    fit: { settings },
    checks,
  } = await runFit(buildScenario(1), ['chen:alpha=1s'], { thresholds });
  expect(settings[0].outcome.unmetThresholds).toMatchObject([{ condition: 'tolerated_pause >= 2s' }]);
  expect(checks).toMatchObject([{ verdict: 'fail' }]);
});

test('healthy links do not shorten the timeout of a lossy one', async () => {
  // Two losses in a row come 8.6 times an hour, so the timeout must outlast them.
  const scenario = buildScenario(30, [{ fault: 'loss', from: 'n1', rate: '5%' }]);
  const { rows } = await runFit(scenario, ['fixed'], { budget: '1/h', steadyState: true });
  expect(rows[0].params.timeout).toBeGreaterThan(3000);
});

test('a detector that cannot settle in the written warm-up is fitted after a longer one', async () => {
  const phases = [{ name: 'end', for: '1m', faults: [{ fault: 'crash', node: 'senders', at: '10s' }] }];
  const {
    fit: { settings, lengthenedWarmup },
    warnings,
  } = await runFit(buildScenario(3, [], { phases }), ['cassandra:window=1000,maxInterval=2s']);
  expect([settings[0].outcome.kind, lengthenedWarmup]).toEqual(['within budget', 20_000]);
  expect(warnings.map(({ id }) => id)).not.toContain('short-warmup');
});

test('on a recording, the mean is that of crashes throughout', async () => {
  // Every other minute, heartbeats take 400 ms longer, which delays the mean detection by 200 ms.
  const lines = Array.from(
    { length: 7200 },
    (_, i) => `${i},${1000 * i},${1000 * i + 20 + (i % 120 < 60 ? 0 : 400)}`,
  );
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'link.csv': ['seq,sent_ms,arrived_ms', ...lines].join('\n') });
  await flatline(['trace', 'import', 'link.csv', '-o', 'link.fltrace', '--clocks', 'shared'], { cwd });
  const network = join(cwd, 'link.fltrace');
  const replayed = await runFit(buildScenario(1), ['fixed', 'cassandra'], { network });
  // A limit on missed crashes needs trials.
  const thresholds = { missed: '< 1' };
  const inTrials = await runFit(buildScenario(1), ['fixed', 'cassandra'], { network, thresholds });
  for (const { rows } of [replayed, inTrials]) {
    const [fixed, cassandra] = rows;
    expect(fixed.figures.mean).toBeCloseTo(fixed.params.timeout - 500 + 220, -1.5);
    expect(cassandra.figures.mean).toBeLessThan(1.5 * fixed.figures.mean);
  }
  const { tuneCommand } = inTrials.fit;
  const args = splitShellArguments(tuneCommand.slice(tuneCommand.indexOf('tune ')));
  expect((await flatline([...args, '--json', '--jobs', '1'], { cwd })).exitCode).toBe(0);
});
