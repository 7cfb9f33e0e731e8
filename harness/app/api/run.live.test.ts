import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../dev/testing/processes.ts';
import { defineScenario, run } from '../../index.ts';

const patient = defineDetector({
  name: 'patient',
  params: { timeout: '500ms' },
  create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }),
});
const crash = defineScenario({ duration: '4s', faults: [{ fault: 'crash', node: 'senders', at: '1s' }] });

test('scores a detector that is an object on the heartbeats of real processes', async () => {
  const result = await run({ scenario: crash, detectors: [patient, 'fixed:timeout=500ms'] });
  const [mine, fixed] = [patient, 'fixed'].map((detector) => result.candidate(detector).detectionTime.p50);
  expect(Math.abs(mine! - fixed!)).toBeLessThan(100);
  expect(result.candidate(patient).json.title).toBe('patient, replayed');
});

test('leaves no process when it is aborted', async () => {
  const before = (await listDescendantProcesses(process.pid)).map(({ pid }) => pid);
  const controller = new AbortController();
  const { promise: begun, resolve: begin } = Promise.withResolvers<void>();
  const running = run({
    scenario: crash,
    detectors: ['fixed'],
    signal: controller.signal,
    onProgress: ({ event }) => event === 'trial-started' && begin(),
  });
  await begun;
  const started = (await listDescendantProcesses(process.pid)).filter(({ pid }) => !before.includes(pid));
  controller.abort();
  await expect(running).rejects.toThrow('aborted');
  expect(started.length).toBeGreaterThan(4);
  expect(await findSurvivingProcesses(started)).toEqual([]);
});
