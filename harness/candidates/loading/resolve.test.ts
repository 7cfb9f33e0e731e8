import { describe, expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { parseDetectorFlag } from './parse.ts';
import { resolveCandidates } from './resolve.ts';

test.each([
  ['phi', { use: 'phi', with: {}, grid: {} }],
  ['phi:threshold=8,window=100', { use: 'phi', with: { threshold: 8, window: 100 }, grid: {} }],
  ['fixed:timeout=1s|2s', { use: 'fixed', with: {}, grid: { timeout: ['1s', '2s'] } }],
  ['./mine.ts:alpha=0.5,strict=true', { use: './mine.ts', with: { alpha: 0.5, strict: true }, grid: {} }],
  ['system:akka:cross-dc', { use: 'system:akka:cross-dc', with: {}, grid: {} }],
  ['system:akka:scale=1', { use: 'system:akka', with: { scale: 1 }, grid: {} }],
  ['system:consul:wan:5-nodes', { use: 'system:consul:wan:5-nodes', with: {}, grid: {} }],
  ['system:akka:cross-dc:scale=1', { use: 'system:akka:cross-dc', with: { scale: 1 }, grid: {} }],
  ['system:./mine.ts:pause=1s', { use: 'system:./mine.ts', with: { pause: '1s' }, grid: {} }],
  ['C:\\work\\mine.ts:alpha=2', { use: 'C:\\work\\mine.ts', with: { alpha: 2 }, grid: {} }],
])('parses %s', (text, use) => {
  expect(parseDetectorFlag(text)).toEqual(use);
});

test.each(['fixed:timeout', 'fixed:=5', 'fixed:timeout='])('rejects %s', (text) => {
  expect(() => parseDetectorFlag(text)).toThrow(
    expect.objectContaining({ code: 'invalid-value', where: 'flag --detector' }),
  );
});

test('a detector without a name has that of its file, with all words', async () => {
  const folder = createTestFolder();
  const source =
    "import { defineDetector } from 'flatline';\nexport default defineDetector({ params: { timeout: '1s' }, create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }) });\n";
  writeTestFiles(folder, { 'fast det 1.ts': source, 'детектор 检测.ts': source });
  const uses = ['./fast det 1.ts', './детектор 检测.ts:timeout=2s'].map(parseDetectorFlag);
  const { candidates } = await resolveCandidates(uses, 100, folder);
  expect(candidates.map(({ label, detector }) => [detector, label])).toEqual([
    ['fast det 1', 'fast det 1'],
    ['детектор 检测', 'детектор 检测 timeout=2s'],
  ]);
});

describe('labels', () => {
  const labelsOf = async (written: readonly string[], folder = '.') => {
    const { candidates, problems } = await resolveCandidates(written.map(parseDetectorFlag), 100, folder);
    expect(problems).toEqual([]);
    return candidates.map(({ label }) => label);
  };

  test.each<[string, string[], string[]]>([
    ['everything that was written', ['phi:window=1000'], ['phi window=1000']],
    [
      'settings that all rows share',
      ['phi:threshold=1|8,minStd=50ms'],
      ['phi minStd=50ms threshold=1', 'phi minStd=50ms threshold=8'],
    ],
    [
      'what was changed in a system',
      ['system:akka', 'system:akka:threshold=9|12,minStd=5ms'],
      [
        'system:akka ×0.1',
        'system:akka ×0.1 threshold=9 minStd=5ms',
        'system:akka ×0.1 threshold=12 minStd=5ms',
      ],
    ],
    [
      'the exact scale that was written',
      ['system:akka:scale=0.1', 'system:akka:scale=0.1001'],
      ['system:akka ×0.1', 'system:akka ×0.1001'],
    ],
  ])('show %s', async (_, written, labels) => {
    expect(await labelsOf(written)).toEqual(labels);
  });

  test('show what a line-up sets, but no defaults', async () => {
    expect(await labelsOf(['standard'])).toContain('phi minStd=10ms threshold=8');
    expect(await labelsOf(['standard:check=1s'])).toContain('fixed check=1s timeout=300ms');
    expect(await labelsOf(['all'])).toEqual(expect.arrayContaining(['weibull', 'missed mode=slot']));
  });

  test('list a detector once if a line-up contains it too', async () => {
    const labels = await labelsOf(['standard', 'chen:alpha=100ms']);
    expect(labels).toEqual(await labelsOf(['standard']));
  });

  test('show paths of files if their detectors have the same name', async () => {
    const folder = createTestFolder();
    const source = `export { default } from '${new URL('../../../detectors/fixed.ts', import.meta.url).href}';`;
    writeTestFiles(folder, { 'new.ts': source, 'old.ts': source });
    const labels = ['./new.ts', './old.ts timeout=1s', 'fixed'];
    expect(await labelsOf(['./new.ts', './old.ts:timeout=1s', 'fixed'], folder)).toEqual(labels);
    expect(await labelsOf(['./new.ts'], folder)).toEqual(['fixed']);
  });
});

describe('systems', () => {
  const resolve = (written: string, folder = '.') =>
    resolveCandidates([parseDetectorFlag(written)], 100, folder);

  test('are scaled to the heartbeat interval, with their own settings', async () => {
    const { candidates } = await resolve('system:kafka:broker:broker.session.timeout.ms=9s|12000,check=50ms');
    expect(candidates.map(({ params }) => params)).toMatchObject([
      { timeout: 450, check: 50 },
      { timeout: 600, check: 50 },
    ]);
    expect((await resolve('system:kafka:broker:scale=1')).candidates[0]!.params).toMatchObject({
      timeout: 9000,
    });
  });

  test.each([
    ['system:casandra', ['use'], /did you mean "cassandra"/],
    ['system:etcd:election-timeout=soon', ['with', 'election-timeout'], /^must be a number of milliseconds/],
    ['system:etcd:election-timeout=300', ['use'], /at least 5 × heartbeat-interval/],
    ['system:./missing.ts', ['use'], /not found/],
  ])('%s has a problem', async (written, path, message) => {
    const { problems } = await resolve(written);
    expect(problems).toMatchObject([
      { path: ['detectors', 0, ...path], message: expect.stringMatching(message) },
    ]);
  });
});
