/** The commands that take a detector, with an external program. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createProgramFolder } from '../../dev/testing/across-tiers/detector-program.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { CheckedDetector } from '../../judge/contract/checked-detector.ts';
import { buildContractChecks } from '../../judge/contract/index.ts';

const countHeartbeats = (cwd) => readFileSync(join(cwd, 'count')).length;
const TIMEOUT = { params: { timeout: { default: '3500ms', effect: 'Allowed silence.' } } };
const FIXED = '{ deadline: request.at + peer.params.timeout }';

test('the suite ci probes a program once, not for each scenario', async () => {
  const cwd = createProgramFolder(TIMEOUT, FIXED);
  const args = ['run', '--suite', 'ci', '--simulate', '-d', './mine', ...SINGLE_JOB_FLAGS];
  expect((await flatline([...args, ...JSON_REPORTER_ONLY_FLAGS], { cwd })).exitCode).toBe(0);
  // Three scenarios expect a suspicion, for which one detector is aged. The rare losses take three
  // passes of 12,000 heartbeats, with their probe.
  expect(countHeartbeats(cwd) - 3 * 100_000 - 3 * 12_000).toSatisfy((count) => count > 0 && count < 5000);
});

test.each([
  ['ignores its phase once', FIXED, 1],
  ['uses its phase eight times', '{ deadline: request.at + peer.params.timeout + peer.phase }', 8],
])('tune replays each setting of the grid of a program that %s', async (_, respond, replays) => {
  const lines = Array.from(
    { length: 500 },
    (_, i) => `64 bytes from 10.0.0.1: icmp_seq=${i + 1} ttl=58 time=4 ms\n`,
  );
  const description = { ...TIMEOUT, grid: { timeout: ['2s', '4s'] } };
  const cwd = createProgramFolder(description, respond, { 'ping.log': lines.join('') });
  await flatline(['trace', 'import', 'ping.log', '-o', 'calm.fltrace'], { cwd });
  const { stdout } = await flatline(
    ['tune', 'calm.fltrace', '-d', './mine', '--points', '2', '--warmup', '50', '--json'],
    {
      cwd,
    },
  );
  expect(JSON.parse(stdout).traces[0].curves[0].points.map(({ spec }) => spec)).toEqual([
    './mine:timeout=2s',
    './mine:timeout=4s',
  ]);
  expect(Math.floor(countHeartbeats(cwd) / (2 * 500))).toBe(replays);
});

/** A level that is written as `infinite` after a silence of more than `limit` ms. */
const overflowing = (limit, infinite) => `'at' in request ? ((peer.last = request.at), {})
  : '{"suspicion":' + (request.now - peer.last > ${limit} ? '${infinite}' : request.now - peer.last) + '}'`;

async function checkLevelsDuringSilence(respond) {
  const file = join(createProgramFolder({ threshold: 3000 }, respond), 'mine');
  const detector = await CheckedDetector.load({ label: 'mine', detector: 'mine', file, params: {} });
  const checks = buildContractChecks(detector.definition, {}, 1000, 0);
  try {
    return checks.find(({ sentence }) => sentence.startsWith('never lowers')).check();
  } catch (failure) {
    return detector.explainFailure(failure).broken.fix;
  }
}

test.each(['Infinity', 'null'])(
  'a level of %s counts as suspected after a long silence, and else gets the advice to cap it',
  async (infinite) => {
    expect(await checkLevelsDuringSilence(overflowing(30_000, infinite))).toBeUndefined();
    expect(await checkLevelsDuringSilence(overflowing(5000, infinite))).toMatch(/^Cap the level/);
  },
);

test('detectors check reports the exit of a program once, with its simplest input', async () => {
  const cwd = createProgramFolder(TIMEOUT, `request.seq === 3 ? process.exit(5) : ${FIXED}`);
  const { exitCode, stdout } = await flatline(['detectors', 'check', './mine', '--json'], { cwd });
  const [failure, ...rules] = JSON.parse(stdout)[0].clauses;
  expect([exitCode, failure.broken.what]).toEqual([1, expect.stringContaining('exit code 5')]);
  expect(failure.input.heartbeats.length).toBeLessThanOrEqual(4);
  expect(rules.filter(({ notJudged }) => !notJudged)).toEqual([]);
});
