import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

/** Checks a fixed timeout that also runs `statement`, and returns the exit code and the broken rules. */
async function check(statement, flags = []) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'mine.mjs': `import { defineDetector } from 'flatline';
const shared = [];
const peers = new Map();
export default defineDetector({
  create(_, { interval }) {
    const kept = [];
    let count = 0;
    let deadline = Infinity;
    return { heartbeat(at) { ${statement}; deadline = at + 3 * interval; return deadline; } };
  },
});`,
  });
  const args = ['detectors', 'check', './mine.mjs', '--json', ...flags];
  const { exitCode, stdout } = await flatline(args, { cwd });
  return [exitCode, JSON.parse(stdout)[0].clauses.flatMap(({ broken }) => broken?.what ?? [])];
}

test.each([
  ['every heartbeat, outside the instance', 'shared.push(at)'],
  ['one number for each false positive', 'if (at > deadline) kept.push(at)'],
])('fails a detector that keeps %s', async (_, statement) => {
  expect(await check(statement)).toEqual([1, [expect.stringContaining('did not level off')]]);
});

test('fails a registry that keeps every peer, and passes one that prunes', async () => {
  const register = 'peers.set(kept, at)';
  const prune =
    'for (const [peer, seen] of peers) if (at - seen > 30 * 86_400_000) peers.delete(peer); else break';
  expect(await check(register)).toEqual([1, [expect.stringContaining('peers came and went')]]);
  expect(await check(`if (count++ === 0) { ${register}; ${prune} }`)).toEqual([0, []]);
});

test.each([
  ['a window of a million heartbeats', 'kept[count++ % 1e6] = at'],
  ['a buffer that is emptied when it is full', 'if (kept.push(at) > 300_000) kept.length = 0'],
])('passes %s', async (_, statement) => {
  expect(await check(statement)).toEqual([0, []]);
});

test.each([
  ['kept.push(at)', 1],
  ['kept[0] = at', 0],
])('a level detector that runs %s exits %i, and its long rules are shortened', async (statement, exit) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'mine.mjs': `import { defineDetector } from 'flatline';
export default defineDetector({ level: { threshold: () => 3000, create() {
  const kept = [];
  return { heartbeat(at) { ${statement}; }, suspicion: (now) => now - kept.at(-1) };
} } });`,
  });
  const { exitCode, stdout } = await flatline(['detectors', 'check', './mine.mjs'], { cwd });
  expect(stdout).toMatch(/! checked with only [\d,]+ of 1,000,000 heartbeats.*stays accurate/);
  expect([exitCode, stdout.includes('did not level off')]).toEqual([exit, exit === 1]);
});

test('--allow-unbounded-memory accepts a leak', async () => {
  expect(await check('kept.push(at)', ['--allow-unbounded-memory'])).toEqual([0, []]);
});

test('a monitor that draws an ID is replayed, and one that draws its timeout is simulated', async () => {
  const monitor = (timeout) => `import { defineDetector } from 'flatline';
export default defineDetector({ monitor(_, { suspect, trust }) {
  const id = Math.random();
  let timer;
  return { heartbeat() { clearTimeout(timer); timer = setTimeout(suspect, ${timeout}); trust(); } };
} });`;
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'id.mjs': monitor('3500'), 'timeout.mjs': monitor('3500 + 1000 * id') });
  const check = (file) => flatline(['detectors', 'check', file, '--interval', '1s'], { cwd });
  expect(await check('./id.mjs')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('24 of 24') });
  expect(await check('./timeout.mjs')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/not judged, because .* at random/),
  });
});
