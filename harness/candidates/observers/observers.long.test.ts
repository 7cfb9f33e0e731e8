import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { flatline, readLatestResult, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { readGuideText } from '../../dev/testing/guides.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/observers.js', import.meta.url));

const DRAWN = Array.from({ length: 4 }, (_, seed) => {
  const random = new Rng(seed, 'observer scenarios');
  const pick = (values) => values[Math.floor(random.float() * values.length)];
  return {
    seed,
    interval: pick([100, 1000, 5000]),
    senders: pick([1, 4, 9]),
    loss: pick([0.15, 0.25]),
    misses: pick([2, 3]),
  };
});

function scoreDrawn({ seed, interval, senders, loss }, detectors) {
  return scoreSimulatedScenario({
    seed,
    heartbeat: { interval: `${interval}ms` },
    topology: { shape: 'star', senders },
    trials: 4,
    duration: `${Math.round((6000 * interval) / senders)}ms`,
    background: [{ fault: 'loss', rate: `${100 * loss}%`, ways: 'both' }],
    faults: [{ fault: 'crash', node: 'n1', every: `${100 * interval}ms`, for: `${10 * interval}ms` }],
    detectors,
  });
}

/** The counts are at least 400, so this is over three standard deviations of a difference. */
const RATE_TOLERANCE = 0.2;

describe.for(DRAWN)('on drawn scenario $seed', (drawn) => {
  const { interval, loss, misses } = drawn;

  test('a registry agrees with `fixed`', async () => {
    const timeout = `${(misses - 0.5) * interval}ms`;
    const { rows } = await scoreDrawn(drawn, [
      { use: FILE, with: { timeout } },
      { use: 'fixed', with: { timeout } },
    ]);
    const [registry, fixed] = rows.map(({ figures }) => figures);
    expect(Math.abs(registry.perHour.value / fixed.perHour.value - 1)).toBeLessThan(RATE_TOLERANCE);
    expect(Math.abs(registry.mean - fixed.mean)).toBeLessThan(0.2 * interval);
  });

  test('a prober agrees with theory', async () => {
    const { rows } = await scoreDrawn(drawn, [{ use: FILE, with: { design: 'prober', misses } }]);
    // A false positive is an answered probe, followed by `misses` failed ones.
    const failing = 1 - (1 - loss) ** 2;
    const perHour = (3_600_000 / interval) * (1 - failing) * failing ** misses;
    expect(Math.abs(rows[0].figures.perHour.value / perHour - 1)).toBeLessThan(RATE_TOLERANCE);
  });
});

const LOSSY = ['run', '--fault', 'loss:10%', '--simulate', '--reporter', 'json,csv', '-o', 'out'];

test('any number of jobs gives the same bytes', async () => {
  const readMetrics = async (jobs) => {
    const cwd = createTestFolder();
    await flatline([...LOSSY, '-d', `${FILE}:design=prober`, '--trials', '3', '--jobs', jobs], { cwd });
    return readFileSync(join(cwd, 'out/latest/metrics.csv'), 'utf8').replaceAll(readLatestResult(cwd).id, '');
  };
  expect(await readMetrics('2')).toBe(await readMetrics('1'));
});

test('--fit gives a prober the fewest misses within the budget, and a curve', async () => {
  const cwd = createTestFolder();
  const fit = ['--fit', '--steady-state', '--budget', '50/h', ...SINGLE_JOB_FLAGS];
  await flatline([...LOSSY, '-d', `${FILE}:design=prober,bug=none`, ...fit], { cwd });
  const [scenario] = readLatestResult(cwd).scenarios;
  // In theory, two misses give 105 false positives an hour, and three give 20.
  expect(scenario.rows[0].params.misses).toBe(3);
  expect(scenario.fit.settings[0].outcome).toMatchObject({ kind: 'within budget', limitedBy: 'budget' });
  expect(scenario.curves[0].points.map(({ value }) => value)).toEqual(expect.arrayContaining(['2', '3']));
});

test('a monitor that awaits only when it is old is run again as an observer', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'late.mjs': `import { defineDetector } from 'flatline';
      export default defineDetector({ monitor(_, { suspect, trust }) {
        let timer;
        let count = 0;
        return { heartbeat() {
          clearTimeout(timer);
          timer = setTimeout(++count < 3000 ? suspect : () => Promise.resolve().then(suspect), 2500);
          trust();
        } };
      } });`,
    'late.yaml': {
      heartbeat: { interval: '1s' },
      trials: 1,
      duration: '4000s',
      faults: [{ fault: 'crash', node: 'n1', at: '3900s', for: '20s', exact: true }],
      thresholds: { missed: '< 1' },
    },
  });
  const args = ['run', './late.yaml', '-d', './late.mjs', '--simulate', '-o', 'out', ...SINGLE_JOB_FLAGS];
  expect(await flatline(args, { cwd })).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('starting again'),
  });
  expect(readLatestResult(cwd).scenarios[0].rows[0].figures.unnoticed).toBe(0);
});

test.each([
  ['design=prober', []],
  ['bug=none', []],
  ['bug=rejects', ['never throws an error']],
  ['bug=leaks-memory', ['uses a bounded amount of memory']],
])('`detectors check` of an observer with %s', async (params, rules) => {
  const memory = params === 'bug=leaks-memory' || params === 'bug=none' ? [] : ['--allow-unbounded-memory'];
  const args = ['detectors', 'check', `${FILE}:${params}`, '--interval', '1s', '--json', ...memory];
  const { exitCode, stdout } = await flatline(args);
  const broken = JSON.parse(stdout)[0].clauses.filter((clause) => clause.broken);
  expect(broken.map(({ sentence }) => sentence)).toEqual(
    expect.arrayContaining(rules.map((rule) => expect.stringContaining(rule))),
  );
  expect(exitCode).toBe(rules.length > 0 ? 1 : 0);
});

test('`detectors check` fails a shared timer also in an observer that it can replay', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'shared.mjs': `import { defineDetector } from 'flatline';
      export default defineDetector({ observer(_, { suspect, trust }) {
        let timer;
        return { heartbeat(peer) { clearTimeout(timer); timer = setTimeout(suspect, 2500, peer); trust(peer); } };
      } });`,
  });
  const args = [
    'detectors',
    'check',
    './shared.mjs',
    '--interval',
    '1s',
    '--json',
    '--allow-unbounded-memory',
  ];
  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(JSON.parse(stdout)[0].clauses.filter((clause) => clause.broken)).toMatchObject([
    { sentence: expect.stringContaining('suspects a silent peer within') },
  ]);
  expect(exitCode).toBe(1);
});

const RISING_PROBER = `import { defineDetector } from 'flatline';
  export default defineDetector({ params: { rise: 2, period: '1s' }, observer({ rise, period }, { peers, ping, suspect, trust }) {
    for (const peer of peers) {
      let streak = 0;
      setInterval(() => ping(peer, { signal: AbortSignal.timeout(period / 2) }).then(
        () => (streak = Math.max(streak, 0) + 1) >= rise && trust(peer),
        () => (streak = Math.min(streak, 0) - 1) <= -3 && suspect(peer),
      ), period);
    }
  } });`;

test('the manual’s scenario for a recovery rule fails a prober that trusts one reply', async () => {
  const cwd = createTestFolder();
  const [, yaml] = /### Test a recovery rule.*?```yaml\n(.*?)```/s.exec(
    readGuideText('docs/reference/comparison.md'),
  );
  writeTestFiles(cwd, { 'rise.mjs': RISING_PROBER, 'recovery.yaml': yaml });
  const judge = async (rise) =>
    (await flatline(['run', './recovery.yaml', '-d', `./rise.mjs:rise=${rise}`, '--simulate'], { cwd }))
      .exitCode;
  expect([await judge(2), await judge(1)]).toEqual([0, 1]);
});

test('a prober with another period than the scenario is pointed out before the trials', async () => {
  const cwd = createTestFolder();
  const scenario = 'heartbeat: { interval: 1s }\nduration: 10s\ntrials: 1';
  writeTestFiles(cwd, { 'rise.mjs': RISING_PROBER, 'calm.yaml': scenario });
  const { stderr } = await flatline(['run', './calm.yaml', '-d', './rise.mjs:period=250ms', '--simulate'], {
    cwd,
  });
  expect(stderr).toMatch(/pass --interval 250ms\n.*^recording/ms);
});

test('a user’s protocol resumes from a pause as an observer does, with its timers first', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'sweep.mjs': `import { definePattern } from 'flatline';
      export default definePattern({ counts: 'suspect', create(_, node) {
        let heardAt = Infinity;
        node.every(node.interval, () => {
          node.send(1 - node.self, 'beat');
          if (node.now() - heardAt > 4 * node.interval) node.think(1 - node.self, 'suspect');
        });
        return { beat(from) { heardAt = node.now(); node.think(from, 'trust'); } };
      } });`,
  });
  const { rows } = await scoreSimulatedScenario({
    heartbeat: { interval: '250ms', pattern: join(cwd, 'sweep.mjs') },
    topology: { shape: 'all-to-all', nodes: 2 },
    trials: 1,
    duration: '6s',
    truth: { paused: 'suspect' },
    faults: [{ fault: 'pause', node: 'n1', at: '1s', for: '2s' }],
  });
  expect(rows[0].figures.falsePositives).toBe(1);
});
