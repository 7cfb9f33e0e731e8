import { expect, test } from 'vitest';
import { planRun } from '../app/config/select.ts';
import { defineDetector } from '../base/detector.ts';
import { silentProgress } from '../base/progress.ts';
import { parseDetectorInputs } from '../candidates/loading/resolve.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { simulateTwins } from './twins.ts';

async function simulateTwinOf(detector) {
  const scenario = { name: 'gate', heartbeat: { interval: '1s' }, warmup: '2s', duration: '10s' };
  const detectors = parseDetectorInputs([detector], '.');
  const { scenarios } = await planRun(undefined, { named: [scenario], cluster: 'live', detectors });
  const request = { scenarios, stop: new AbortController().signal, progress: silentProgress };
  return (await simulateTwins(request, createTestFolder(), () => performance.now())).get('gate');
}

test('a twin has a warm-up in which its detector settles, whatever the live trial has', async () => {
  const { result } = await simulateTwinOf('akka:pause=0s');
  expect(result.warmup).toBe(8000);
});

test('a detector that blocks gets no twin, instead of one that takes hours', async () => {
  const heartbeat = (at) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 16);
    return at + 3000;
  };
  const twin = await simulateTwinOf(defineDetector({ name: 'slow', create: () => ({ heartbeat }) }));
  expect(twin).toEqual({ kind: 'unfinished', why: expect.stringMatching(/^slow takes .* per heartbeat/) });
});
