import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Candidate } from '../../base/model/candidate.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { resolveCandidateByName } from '../../candidates/loading/resolve.ts';
import { buildTestClusterSystem, buildTestProtocol } from '../../dev/testing/literal-patterns.ts';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { measureDetectorStateBytes } from './memory.ts';
import { type MeasurementTimeLimits, measureDetectorOverhead } from './overhead.ts';

keepOverheadMeasurement();

const INTERVAL = 100;

const builtIn = (spec: string): Promise<Candidate> => resolveCandidateByName(spec, INTERVAL, 'test');

/**
 * Writes a detector to a file, and returns its candidate.
 * @param body the code that `heartbeat(at)` runs before it returns a deadline
 */
function inFile(label: string, body: string, params: Candidate['params'] = {}): Candidate {
  const file = join(createTestFolder(), `${label}.mjs`);
  const source = `import { defineDetector } from 'flatline';
    export default defineDetector({
      params: {},
      create: () => ({ state: new Float64Array(500), heartbeat(at) { ${body}; return at + 500; } }),
    });`;
  writeFileSync(file, source);
  return { label, detector: label, file, params };
}

/** The clocks that flatline supplies would show the trial's time. */
const REAL_NOW = 'Performance.prototype.now.call(performance)';
const burn = (microseconds: number): string =>
  `for (const end = ${REAL_NOW} + ${microseconds / 1000}; ${REAL_NOW} < end; );`;

async function measured(
  candidates: readonly Candidate[],
  {
    stop = new AbortController().signal,
    limits,
  }: { stop?: AbortSignal; limits?: MeasurementTimeLimits } = {},
) {
  const configurations = candidates.map((candidate) => ({ candidate, interval: INTERVAL }));
  return (await measureDetectorOverhead(configurations, stop, limits)).detectors;
}

test('finds the CPU time and memory that were planted in a detector', async () => {
  const [found] = await measured([inFile('planted', burn(2))]);
  const { value, low, high, n } = found!.cpuPerHeartbeat!;
  expect(value).toBeGreaterThan(2000);
  expect(value).toBeLessThan(4000);
  expect([low, high, n]).toEqual([null, null, 6]);
  // The detector stores 500 numbers of 8 bytes each, and the objects that hold them add some more.
  expect(found!.memoryPerPeer!.value).toBeGreaterThan(3000);
  expect(found!.memoryPerPeer!.value).toBeLessThan(5500);
});

test('memory is that of state_bytes, with a full window however long', async () => {
  const candidates = await Promise.all(['phi', 'phi:window=10000'].map(builtIn));
  const [usual, long] = (await measured(candidates)).map(({ memoryPerPeer }) => memoryPerPeer!.value!);
  const ofMetric = await measureDetectorStateBytes(
    await loadDetector(candidates[0]!),
    candidates[0]!,
    INTERVAL,
  );
  expect(Math.abs(usual! / ofMetric - 1)).toBeLessThan(0.2);
  expect(long).toBeGreaterThan(8 * 10_000);
});

test('configurations that differ only in their margin share one measurement', async () => {
  const specs = ['fixed:timeout=1s', 'fixed:timeout=2s', 'chen'];
  const [first, other, chen] = await measured(await Promise.all(specs.map(builtIn)));
  expect({ ...other, label: first!.label }).toEqual(first);
  expect(chen!.memoryPerPeer!.value).toBeGreaterThan(10 * first!.memoryPerPeer!.value!);
});

test('a later run reuses the measurement of a file, unless the parameters differ', async () => {
  const candidate = inFile('reused', '');
  const [first] = await measured([candidate]);
  const limits = { cpuTime: 0, timeout: 10_000 };
  const [same, other] = await measured([candidate, { ...candidate, label: 'other', params: { window: 5 } }], {
    limits,
  });
  expect(first!.cpuPerHeartbeat!.value).toBeGreaterThan(0);
  expect(same).toEqual(first);
  expect(other!.notMeasured).toMatch(/too many/);
});

test.for([
  ['throws', "throw new Error('no more')", /threw an error.*no more/, undefined],
  ['is-slow', burn(2000), /too slow/, true],
  ['exits', 'process.exit(3)', /process\.exit\(3\) was called/, undefined],
] as const)(
  'a detector that %s is not measured, but the next is',
  async ([label, body, reason, isTooSlow]) => {
    const [broken, healthy] = await measured([inFile(label, body), inFile('healthy', '')]);
    expect(broken).toEqual({ label, notMeasured: expect.stringMatching(reason), isTooSlow });
    expect(healthy!.cpuPerHeartbeat!.value).toBeGreaterThan(0);
  },
);

test('a slow detector has both its CPU time and its memory', async () => {
  const [slow] = await measured([inFile('slow', burn(10))]);
  expect(slow!.cpuPerHeartbeat!.value).toBeGreaterThan(10_000);
  expect(slow!.memoryPerPeer!.value).toBeGreaterThan(3000);
  expect(slow!.memoryPerPeer!.value).toBeLessThan(5500);
});

test('a detector that hangs is stopped', async () => {
  const hanging = inFile('hanging', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000)');
  const [found] = await measured([hanging], { limits: { cpuTime: 5000, timeout: 1000 } });
  expect(found).toEqual({
    label: 'hanging',
    notMeasured: expect.stringMatching(/did not finish within 1 s/),
  });
});

test('nothing is measured beyond the limit on CPU time, or after an interrupt', async () => {
  const candidate = inFile('healthy', '');
  const [late] = await measured([candidate], { limits: { cpuTime: 0, timeout: 10_000 } });
  expect(late!.notMeasured).toMatch(/too many/);
  const [stopped] = await measured([candidate], { stop: AbortSignal.abort() });
  expect(stopped!.notMeasured).toMatch(/interrupted/);
});

test('says why a candidate cannot be measured', async () => {
  const pattern = buildTestProtocol('p', { counts: 'dead' });
  const named = (label: string, more: Partial<Candidate>): Candidate => ({
    label,
    detector: label,
    params: {},
    ...more,
  });
  const found = await measured([
    named('swim', { pattern }),
    named('etcd', { pattern: buildTestClusterSystem() }),
    named('model', { modelOf: 'etcd' }),
    named('program', { file: '/detector.py' }),
    named('object', { file: 'object:0' }),
    named('twin', { file: '/a/twin.ts' }),
    named('twin', { file: '/b/twin.ts' }),
  ]);
  const reasons = [
    /does not use a detector/,
    /real system/,
    /model/,
    /program/,
    /object/,
    /different detectors/,
  ];
  expect(found.map(({ label: _, ...rest }) => rest)).toEqual(
    reasons.map((reason) => ({ notMeasured: expect.stringMatching(reason) })),
  );
});
