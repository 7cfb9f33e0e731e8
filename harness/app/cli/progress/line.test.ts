import { stripVTControlCharacters } from 'node:util';
import { afterEach, expect, test, vi } from 'vitest';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { buildTimeoutRun } from '../../../dev/testing/timeout-run.ts';
import { planRun } from '../../config/select.ts';
import { Terminal } from '../terminal.ts';
import { createProgressDisplay } from './index.ts';

afterEach(() => vi.useRealTimers());

/** Starts to display one trial each of three scenarios of the project `app`. */
async function startDisplay(cluster, isTTY) {
  const run = await planRun(undefined, { named: ['crash', 'gc-pause', 'lossy-link'], cluster, trials: 1 });
  const scenarios = run.scenarios.map((planned) => ({
    ...planned,
    project: 'app',
    title: `app › ${planned.title}`,
  }));
  const printed = [];
  const stderr = { isTTY, write: (text) => printed.push(text) };
  vi.useFakeTimers();
  const display = createProgressDisplay({ ...run, scenarios }, new Terminal({ stderr, env: {} }));
  display.recording('out', { name: 'a test', origin: 'none' }, cluster);
  return {
    display,
    scenarios,
    printed,
    trials: scenarios.map((planned) => describeTrialForProgress(planned, planned.planOf(0))),
    readRows: () => printed.join('').split('\n').map(getVisibleText),
  };
}

function getVisibleText(row) {
  return stripVTControlCharacters(row.split('\r\x1b[K').at(-1));
}

test('on a screen, live trials share one line, and only a failure stays', async () => {
  const { display, trials, printed, readRows } = await startDisplay('live', true);
  for (const trial of trials) display.begun(trial);
  display.ended(trials[0], 'complete');
  vi.advanceTimersByTime(1000);
  expect(readRows()).toEqual([
    'network: a test (none)',
    `1 of 3 live trials done, 2 running; gc-pause: ${Math.ceil(trials[1].length / 1000) - 1} s left`,
  ]);

  display.ended(trials[1], 'failed', 'no port');
  expect(printed.at(-1)).toContain('\x1b[31m✗ gc-pause');
  vi.advanceTimersByTime(1000);
  await display.close();
  expect(readRows().slice(1)).toEqual([`✗ gc-pause: failed: no port; reproduce: ${trials[1].again}`, '']);
  expect(vi.getTimerCount()).toBe(0);
});

test.each([
  [true, ['']],
  [false, ['recording to out', 'scoring', 'replaying trial 1', '']],
])('a step is shown, but stays only in a pipe (screen: %s)', async (isTTY, rows) => {
  const { display, readRows } = await startDisplay('simulated', isTTY);
  display.judging();
  display.step('replaying trial 1');
  expect(readRows()).toContain('replaying trial 1');
  await display.close();
  expect(readRows()).toEqual(rows);
});

test.each([true, false])('the answer precedes the live repeats only on a screen: %s', async (isTTY) => {
  const { display, readRows } = await startDisplay('simulated', isTTY);
  display.answered(buildTimeoutRun({ times: [100] }, { times: [200] }));
  expect(readRows().some((row) => row.startsWith('Best'))).toBe(isTTY);
  expect(readRows().join(' ')).toContain('Now running');
});

test('the trials that an early stop saves leave the total', async () => {
  const { display, trials, readRows } = await startDisplay('live', true);
  display.cutShort(trials[0].scenario, { condition: 'a limit', row: 'phi', trials: 0 }, trials[0].again);
  vi.advanceTimersByTime(1000);
  expect(readRows().at(-1)).toBe('0 of 2 live trials done');
  await display.close();
});

test('a pipe gets the start and the end of a live trial, and no updates', async () => {
  const { display, trials, readRows } = await startDisplay('live', false);
  display.begun(trials[0]);
  vi.advanceTimersByTime(60_000);
  display.ended(trials[0], 'complete');
  await display.close();
  expect(readRows().slice(3)).toEqual([expect.stringMatching(/^▸ crash: /), '✓ crash: complete', '']);
});

test.each([
  ['live', /^2 of 2 live trials done$/],
  ['simulated', /^simulated (\S+ \S+) of \1 including warm-up, 2 of 2 trials/],
])('a skipped scenario leaves the total of a %s run', async (cluster, expected) => {
  const { display, scenarios, trials, readRows } = await startDisplay(cluster, true);
  display.advancing(() => trials[0].length + trials[1].length);
  display.ended(trials[0], 'complete');
  display.ended(trials[1], 'complete');
  display.judged({ kind: 'skipped', scenario: scenarios[2] });
  vi.advanceTimersByTime(1000);
  expect(readRows().at(-1)).toMatch(expected);
  await display.close();
});
