import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { parseDetectorFlag } from '../../candidates/loading/parse.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { resolveBenchmarkCandidates } from './bench.ts';

const labels = async (windows: number[], ...named: string[]): Promise<string[]> =>
  (await resolveBenchmarkCandidates(named.map(parseDetectorFlag), windows, '.')).map(
    ({ candidate }) => candidate.label,
  );

test('measures all built-in detectors with every window by default', async () => {
  const all = await resolveBenchmarkCandidates(undefined, [100, 1000], '.');
  expect(new Set(all.map(({ candidate }) => candidate.detector))).toEqual(new Set(Object.keys(detectors)));
  const windows = all.map(({ candidate, window }) => [candidate.label, window]);
  expect(windows).toContainEqual(['fixed', null]);
  expect(windows).toContainEqual(['phi window=100', 100]);
  expect(windows).toContainEqual(['two-window long=1000', 1000]);
});

test('keeps a window that the user or a system sets', async () => {
  expect(await labels([10, 20], 'phi:window=50,threshold=3', 'chen')).toEqual([
    'phi threshold=3 window=50',
    'chen window=10',
    'chen window=20',
  ]);
  const [system] = await resolveBenchmarkCandidates(
    [parseDetectorFlag('system:rabbitmq:quorum-queues')],
    [10],
    '.',
  );
  expect(system).toMatchObject({ setting: 'system:rabbitmq:quorum-queues', window: 1000 });
});

test('rejects duplicate and unknown detectors', async () => {
  await expect(labels([10], 'phi', 'phi')).rejects.toMatchObject({ code: 'conflicting-options' });
  await expect(labels([10], 'phy')).rejects.toMatchObject({
    code: 'invalid-value',
    message: expect.stringMatching(/did you mean "phi"/),
  });
});

test('expands line-ups', async () => {
  const standard = await labels([10, 20], 'standard');
  const phi = 'phi minStd=10ms threshold=8';
  for (const label of ['fixed timeout=150ms', `${phi} window=10`, `${phi} window=20`])
    expect(standard).toContain(label);
  expect(await labels([10], 'all', 'weibull')).toEqual(await labels([10], 'all'));
});

test('rejects programs, because it would measure their pipes', async () => {
  const path = join(createTestFolder(), 'mine');
  const lines = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) =>
    console.log(JSON.stringify(JSON.parse(line).flatline ? { name: 'mine' } : { deadline: 1e13 })));`;
  writeFileSync(path, `#!${process.execPath}\n${lines}\n`, { mode: 0o755 });
  await expect(labels([10], path)).rejects.toMatchObject({ code: 'unsupported', where: path });
});
