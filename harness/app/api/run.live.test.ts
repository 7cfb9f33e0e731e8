import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { expectDetectionTime } from '../../dev/testing/fault-checks.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../dev/testing/processes.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { defineScenario, run } from '../../index.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../trace/run-traces.ts';

const patient = defineDetector({
  name: 'patient',
  params: { timeout: '500ms' },
  create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }),
});
const crash = defineScenario({ duration: '4s', faults: [{ fault: 'crash', node: 'senders', at: '1s' }] });

test('scores a detector that is an object on the heartbeats of real processes', async () => {
  const result = await run({
    scenario: crash,
    detectors: [patient, 'fixed:timeout=500ms'],
    out: createTestFolder(),
    reporters: [],
  });
  const trace = scenarioTracePath(result.folder!, result.json.scenarios[0]!.id);
  const trials = [...new ScenarioTraceReader(trace).trials()];
  for (const detector of [patient, 'fixed'])
    expectDetectionTime(trials, 500, result.candidate(detector).detectionTime.estimate('p50').value);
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
