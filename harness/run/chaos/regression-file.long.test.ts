/** A shrunk file is a regression test wherever it is: red before the fix, and green after it. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { extractGuideExampleFiles } from '../../dev/testing/guides.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { buildBuggySubjectSpec } from '../../dev/testing/subjects/project.ts';
import { run } from '../../index.ts';

const STALE = extractGuideExampleFiles('docs/debug.md')['feed.mjs'];
const FIXED = STALE.replace('clearInterval(pings);', 'clearInterval(pings);\nclearTimeout(deadline);');
const OUT = ['--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];

/** A live project for detectors, whose options all would spoil the file. */
const CONFIG = `export default ${JSON.stringify({
  thresholds: { messages_sent: '< 0.001/s' },
  projects: [
    {
      name: 'all',
      scenarios: ['./scenarios/*.yaml'],
      detectors: ['phi'],
      observe: '1h',
      seed: 7,
      thresholds: { missed: '<= 0', detection_time: 'p(90) < 1ms' },
    },
  ],
})};`;

async function findShrunkFile(cwd, args) {
  await flatline(['run', ...args, '--simulate', '--no-config', ...OUT], { cwd });
  return readLatestResult(cwd).shrunk[0];
}

test('a renamed file runs one trial of its own system, from the command line and from a test', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'feed.mjs': STALE, 'flatline.config.mjs': CONFIG });
  const { yaml, why } = await findShrunkFile(cwd, [
    'heartbeat-steps',
    '--trials',
    '1',
    '--system',
    './feed.mjs',
  ]);
  writeTestFiles(cwd, { 'scenarios/stale-timer.yaml': yaml });
  const scenario = join(cwd, 'scenarios/stale-timer.yaml');

  expect((await flatline(['run', ...OUT], { cwd })).exitCode).toBe(1);
  const [red] = readLatestResult(cwd).scenarios;
  expect(red).toMatchObject({ title: 'all › stale-timer', virtualTime: true, trialCount: { completed: 1 } });
  expect(red.checks.filter(({ verdict }) => verdict !== 'pass').map((check) => check.why)).toEqual([
    expect.stringContaining(why),
  ]);
  expect((await run({ scenario })).failures).toEqual([expect.stringContaining('stability')]);
  // The server only follows the client in giving the connection up.
  expect(red.checks.flatMap(({ ends = [] }) => ends.map(({ end }) => end))).toEqual(['client']);

  writeTestFiles(cwd, { 'feed.mjs': FIXED });
  expect((await flatline(['run', ...OUT], { cwd })).exitCode).toBe(0);
  expect((await run({ scenario })).failures).toEqual([]);
});

test('a file names its detector, and a flag replaces it', async () => {
  const cwd = createTestFolder();
  const grudge = buildBuggySubjectSpec('detector', 'grudge-after-partition');
  const { yaml, why } = await findShrunkFile(cwd, ['chaos', '-d', grudge, '--trials', '12']);
  writeTestFiles(cwd, { 'scenarios/grudge.yaml': yaml, 'flatline.config.mjs': CONFIG });

  expect((await flatline(['run', ...OUT], { cwd })).exitCode).toBe(1);
  expect(readLatestResult(cwd).scenarios[0].checks.find(({ verdict }) => verdict === 'fail').why).toContain(
    why,
  );
  const replaced = ['run', '-d', 'fixed', '--simulate', ...OUT];
  expect((await flatline(replaced, { cwd })).exitCode).toBe(0);
});

test('a file of flatline 0.4 takes the system of its project, and none of its other options', async () => {
  const cwd = createTestFolder();
  const project = {
    name: 'p',
    cluster: 'simulated',
    system: './feed.mjs',
    scenarios: ['./old.yaml'],
    trials: 9,
  };
  writeTestFiles(cwd, {
    'feed.mjs': FIXED,
    'flatline.config.mjs': `export default ${JSON.stringify({ projects: [project] })};`,
    'old.yaml': `name: chaos
seed: 42
stretch: false
chaos: { kinds: [], detection: 20s, recovery: 20s, trial: 3 }
warmup: 2s
duration: 45s
faults:
  - { fault: reset, from: client, to: server, ways: both, at: 1s, for: 1ms }
`,
  });
  expect((await flatline(['run', ...OUT], { cwd })).exitCode).toBe(0);
  expect(readLatestResult(cwd).scenarios[0]).toMatchObject({ name: 'chaos', trialCount: { completed: 1 } });
});
