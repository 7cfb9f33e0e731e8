import { expect, test } from 'vitest';
import { run } from '../../index.ts';
import { RunResult } from './result.ts';

const OPTIONS = {
  scenario: { duration: '10s', faults: [{ fault: 'crash', node: 'senders', at: '5s' }] },
  detectors: ['fixed:500ms'],
  simulate: true,
  trials: 2,
  jobs: 1,
};
const passed = await run({ ...OPTIONS, thresholds: { detection_time: 'p(50) < 5s' } });

test('a run that passed has no failures', () => {
  expect([passed.passed, passed.failures]).toEqual([true, []]);
});

test.each([
  ['an invalid check', (scenario) => Object.assign(scenario.checks[0], { verdict: 'invalid' }), /is invalid/],
  ['a detector that threw', (scenario) => Object.assign(scenario.rows[0], { error: 'oops' }), /threw: oops/],
  [
    'an interrupted scenario',
    (scenario) => Object.assign(scenario, { state: 'interrupted' }),
    /not complete/,
  ],
])('%s is among the failures', (_, change, failure) => {
  const json = structuredClone(passed.json);
  change(json.scenarios[0]);
  const result = new RunResult(json);
  expect([result.passed, result.failures]).toEqual([false, [expect.stringMatching(failure)]]);
});

test('a live run that has no twin, and cannot pass a threshold, says so before it starts', async () => {
  const stop = new AbortController();
  const started: unknown[] = [];
  const running = run({
    ...OPTIONS,
    scenario: {
      duration: '10s',
      heartbeat: { pattern: 'ring' },
      topology: { shape: 'all-to-all', nodes: 3 },
    },
    simulate: false,
    thresholds: { false_positive_rate: '< 1/month' },
    signal: stop.signal,
    log: (line) => stop.abort(new Error(line)),
    onProgress: (event) => started.push(event),
  });
  await expect(running).rejects.toThrow(/1\/month needs .* so it cannot pass\..* or with --simulate\.$/);
  expect(started).toEqual([]);
});
