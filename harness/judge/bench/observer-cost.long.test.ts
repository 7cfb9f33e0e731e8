import { expect, test } from 'vitest';
import { loadDetector } from '../../candidates/loading/load.ts';
import { flatline, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { measureBytesPerInstance, measureDetectorStateBytes } from './memory.ts';

keepOverheadMeasurement();

const define = (body) =>
  `import { defineDetector } from 'flatline';\nexport default defineDetector({ ${body} });`;

/** A registry that finds a peer in `seen`, which takes `find`, and gives it `extra`. */
const registry = (seen, find, extra = '0') =>
  define(`observer(_, { suspect, trust }) {
    const seen = ${seen};
    setInterval(() => seen.forEach(({ id, at }) => Date.now() - at > 3500 && suspect(id)), 500);
    const add = (id) => ({ id, at: 0, extra: ${extra} });
    return { heartbeat(id) { (${find}).at = Date.now(); trust(id); } };
  }`);
const IN_MAP = ['new Map()', 'seen.getOrInsertComputed(id, add)'];

async function measureMemory(source) {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'mine.mjs': source });
  const candidate = { label: 'mine', detector: 'mine', file: `${folder}/mine.mjs`, params: {} };
  return measureDetectorStateBytes(await loadDetector(candidate), candidate, 1000);
}

test('one more peer of an observer costs its own record, and not the instance', async () => {
  const small = await measureMemory(registry(...IN_MAP));
  expect(small).toBeGreaterThan(60);
  expect(small).toBeLessThan(200);
  const withWindow = await measureMemory(registry(...IN_MAP, 'new Float64Array(500)'));
  expect(withWindow).toBeGreaterThan(4000);
  expect(withWindow).toBeLessThan(4500);
});

test('a timer is charged about what it takes in Node.js', async () => {
  const timers = [];
  const ignore = () => {};
  const real = await measureBytesPerInstance(() => timers.push(setTimeout(ignore, 1e6)), 20_000);
  timers.forEach(clearTimeout);
  const charged = await measureMemory(
    define(`observer(_, { peers, suspect }) {
      for (const peer of peers) setTimeout(suspect, 1e9);
      return { heartbeat() {} };
    }`),
  );
  expect(charged / real).toBeGreaterThan(1 / 1.5);
  expect(charged / real).toBeLessThan(1.5);
});

test('a reading of the clock is charged as the fraction that it is in Node.js', async () => {
  const keep = (value) =>
    measureMemory(
      define(`observer(_, { peers }) {
        const now = performance.now();
        const kept = peers.map(() => new Map(Array.from({ length: 100 }, (_, i) => [i, ${value}])));
        return { heartbeat: () => kept };
      }`),
    );
  expect((await keep('Number(String(now + i))')) - (await keep('i'))).toBeGreaterThan(100 * 12);
});

test('`bench` points out a lookup that grows with the peers, and only that', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'map.mjs': registry(...IN_MAP),
    'list.mjs': registry('[]', 'seen.find((other) => other.id === id) ?? seen[seen.push(add(id)) - 1]'),
  });
  const args = ['bench', '-d', './map.mjs', './list.mjs', '--peers', '2000', '--time', '30ms', '--json'];
  const { rows } = JSON.parse((await flatline(args, { cwd })).stdout);
  expect(rows.map(({ scaling }) => scaling.growsFasterThanPeers)).toEqual([false, true]);
  expect(rows[0].scaling.points.map(({ peers }) => peers)).toEqual([10, 1000, 2000]);
});

test('`bench` gives the share of a core at the interval that it is given', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'map.mjs': registry(...IN_MAP) });
  const args = ['bench', '-d', './map.mjs', '--interval', '2s', '--peers', '10', '--time', '10ms', '--json'];
  const { beats, rows } = JSON.parse((await flatline(args, { cwd })).stdout);
  const [{ coreShare, nanosecondsPerMessage }] = rows[0].scaling.points;
  expect(beats).toContain('every 2 s');
  expect(coreShare / ((10 * nanosecondsPerMessage) / 2e9)).toBeCloseTo(0.99, 1);
});

test('`compare` fails rare but heavy work against a baseline, and passes the same detector', async () => {
  const cwd = createTestFolder();
  const detector = (work) =>
    define(`create() { let count = 0; return { heartbeat(at) { ${work}; return at + 3500; } }; }`);
  const runAndCompare = async (work, ...flags) => {
    writeTestFiles(cwd, { 'mine.mjs': detector(work) });
    await flatline(['run', 'ci-crash', '-d', './mine.mjs', '--simulate', ...SINGLE_JOB_FLAGS, ...flags], {
      cwd,
    });
    return flatline(['compare', 'latest', '--baseline'], { cwd });
  };
  await runAndCompare('', '--update-baseline');
  expect((await runAndCompare('count++')).exitCode).toBe(0);
  const sorting =
    'if (++count % 1000 === 0) Float64Array.from({ length: 30_000 }, (_, i) => Math.sin(i)).sort()';
  expect(await runAndCompare(sorting)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('CPU time per heartbeat'),
  });
});
