import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { defineDetector, run } from '../../index.ts';

async function runIn(cwd, args) {
  const output = await flatline(['run', ...args, '-o', 'out', '--reporter', 'terminal,json'], { cwd });
  const text = output.stdout.replaceAll(/\s+/g, ' ');
  return { ...output, text, result: output.exitCode < 64 && readLatestResult(cwd) };
}

const SHORT = ['lossy-link', '--simulate', '--trials', '8', '--budget', '100/h'];
const listRows = ({ scenarios }) => scenarios.flatMap(({ rows }) => rows);

test('a preset offers the command that fits, whose settings can be pasted', async () => {
  const cwd = createTestFolder();
  const preset = await runIn(cwd, [...SHORT, '--verbose']);
  const [, command] = /tune each detector +npx flatline run (.*)/.exec(preset.stdout);
  expect(command).toBe(`${SHORT.join(' ')} --fit`);

  const fitted = await runIn(cwd, command.split(' '));
  const { settings, tuning } = fitted.result.scenarios[0].fit;
  expect(settings.map(({ writtenLabel }) => writtenLabel)).toEqual([
    'fixed',
    'chen',
    'phi',
    'akka',
    'cassandra',
  ]);
  // Eight trials are just too short for 50 false positives at the budget.
  expect(tuning).toEqual({ seed: 1_000_042, trials: 9, scenarios: 1 });
  expect(fitted.text).toMatch(
    / Best within 100 false positives per link-hour: fixed, chen and 3 more, which tie.*Choose the fixed timeout/,
  );
  await flatline(['report', 'out/latest', '--figure', 'tradeoff', '-o', 'chart.svg'], { cwd });
  expect(
    readFileSync(join(cwd, 'chart.svg'), 'utf8').match(/class="mark-line/g).length,
  ).toBeGreaterThanOrEqual(5);

  const printed = [...fitted.stdout.matchAll(/^ +-d "?([^"\s]+)/gm)].map(([, argument]) => argument);
  const inOrder = settings.map(({ argument }) => argument);
  expect(printed.toSorted()).toEqual(inOrder.toSorted());
  const pasted = await runIn(cwd, [...SHORT, '-d', ...inOrder]);
  expect(listRows(pasted.result)).toEqual(listRows(fitted.result));
  expect(fitted.text + pasted.text).not.toContain('tune each detector');
});

test('threads and shards give the result of one job', async () => {
  const cwd = createTestFolder();
  const args = [...SHORT, '--fit', '-d', 'fixed', 'chen'];
  const { result: single } = await runIn(cwd, [...args, '--jobs', '1']);
  await runIn(cwd, [...args, '--jobs', '2', '--shard', '1/2', '--name', 'one']);
  await runIn(cwd, [...args, '--jobs', '1', '--shard', '2/2', '--name', 'two']);
  const { exitCode } = await flatline(['merge', 'out/runs/one', 'out/runs/two', '-o', 'out'], { cwd });
  const merged = readLatestResult(cwd);
  expect(exitCode).toBe(0);
  expect(merged.scenarios[0].fit).toEqual(single.scenarios[0].fit);
  expect(merged.scenarios[0].curves).toEqual(single.scenarios[0].curves);
  const { fit, curves } = merged.scenarios[0];
  const { points, observedTime } = curves.find(({ rows }) => rows.includes(fit.settings[0].label));
  const rates = points.map(({ falsePositives }) => (3_600_000 * falsePositives) / observedTime);
  expect(rates[0]).toBeGreaterThan(fit.budget);
  expect(rates.at(-1)).toBeLessThan(fit.budget);
  expect(listRows(merged)).toEqual(listRows(single));
});

test('compare matches fitted rows by what the user wrote, and fails a slower fit', async () => {
  const cwd = createTestFolder();
  const args = ['lossy-link', '--simulate', '--trials', '8', '--fit', '-d', 'chen:window=10|100', '--budget'];
  await runIn(cwd, [...args, '1000/h', '--update-baseline']);
  const compare = () => flatline(['compare', 'out/latest', '--baseline', '--json'], { cwd });
  expect((await compare()).exitCode).toBe(0);

  await runIn(cwd, [...args, '100/h']);
  const { exitCode, stdout } = await compare();
  const { rows } = JSON.parse(stdout).scenarios[0];
  expect(rows.map(({ label, labelB }) => [label.split(' ')[1], labelB.split(' ')[1]])).toEqual([
    ['window=10', 'window=10'],
    ['window=100', 'window=100'],
  ]);
  expect(exitCode).toBe(1);
});

test('a project fits, and failures reproduce whether their threshold names a detector or its written label', async () => {
  const cwd = createTestFolder();
  const project = {
    name: 'tuned',
    cluster: 'simulated',
    scenarios: ['lossy-link', 'gc-pause'],
    detectors: ['chen:window=10'],
    fit: true,
    trials: 8,
    thresholds: {
      false_positive_rate: '< 100/h',
      'detection_time{detector:chen}': 'p(50) < 100ms',
      'detection_time{detector:chen window=10}': 'p(50) < 90ms',
    },
  };
  writeFileSync(join(cwd, 'flatline.config.json'), JSON.stringify({ projects: [project] }));
  const { result, exitCode } = await runIn(cwd, []);
  const [{ fit, checks, again }] = result.scenarios;
  expect([exitCode, fit.budget]).toEqual([1, 100]);
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail', 'fail']);

  const rerun = await runIn(cwd, again.replaceAll('"', '').split(' ').slice(3));
  expect(rerun.exitCode).toBe(1);
  expect(rerun.result.scenarios[0].rows).toEqual(result.scenarios[0].rows);
  expect(rerun.result.scenarios[0].checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail', 'fail']);
});

const OWN_MODULE = `import { defineDetector } from 'flatline';
export default defineDetector({
  name: 'own', params: { timeout: '150ms' }, create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }),
});`;

test.for([
  ['150ms', 1],
  ['2s', 0],
])(
  'a module whose own timeout is %s stands beside its fitted setting, and exits %i',
  async ([timeout, code]) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'own.mjs'), OWN_MODULE.replace('150ms', timeout));
    const limit = ['--threshold', 'false_positive_rate < 100/h'];
    const { result, exitCode, text } = await runIn(cwd, [...SHORT, ...limit, '--fit', '-d', './own.mjs']);
    const [{ rows, checks, fit }] = result.scenarios;
    expect(rows.map(({ label }) => label)).toEqual([fit.settings[0].label, 'own defaults']);
    expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', code === 1 ? 'fail' : 'pass']);
    expect([exitCode, text.includes(`change to ${fit.settings[0].argument}`)]).toEqual([code, code === 1]);
  },
);

test('run() finds a fitted detector by its definition, beside its defaults and another budget', async () => {
  const own = defineDetector({
    name: 'own',
    params: { timeout: '150ms' },
    create: ({ timeout }) => ({ heartbeat: (at) => at + timeout }),
  });
  const options = { scenario: 'lossy-link', simulate: true, trials: 8, jobs: 1, fit: true };
  const result = await run({ ...options, detectors: [own], budget: '3000/h|100/h' });
  const { settings, otherBudgets } = result.json.scenarios[0].fit;
  const scenario = result.scenario('lossy-link');
  expect(scenario.candidates.map(({ label }) => label)).toEqual([
    settings[0].label,
    otherBudgets[0].settings[0].label,
  ]);
  expect(result.candidate(own).label).toBe(settings[0].label);
  expect(result.candidate('own defaults').falsePositives).toBeGreaterThan(
    result.candidate(own).falsePositives,
  );
});

test('several budgets get the settings and winners of separate fits, from one recording', async () => {
  const cwd = createTestFolder();
  const fitTo = (budget) =>
    runIn(cwd, ['lossy-link', '--simulate', '--fit', '-d', 'fixed', 'chen:window=10', '--budget', budget]);
  const listArguments = ({ settings }) => settings.map(({ argument }) => argument);
  const loose = (await fitTo('1000/h')).result.scenarios[0].fit;
  const strict = await fitTo('30/h');
  const { result, text, stderr } = await fitTo('1000/h|30/h');
  const both = result.scenarios[0].fit;
  expect(listArguments(loose)).not.toEqual(listArguments(both));
  expect(both.settings).toEqual(strict.result.scenarios[0].fit.settings);
  expect(both.otherBudgets.map(({ budget }) => budget)).toEqual([1000]);
  expect(both.otherBudgets[0].observedTime / loose.observedTime).toBeCloseTo(1);
  expect(listArguments(both.otherBudgets[0])).toEqual(listArguments(loose));
  expect(result.findings).toEqual(strict.result.findings);
  expect(stderr.match(/on \d+ simulated trials/g)).toEqual(strict.stderr.match(/on \d+ simulated trials/g));
  for (const argument of [loose, both].flatMap(listArguments)) expect(text).toContain(argument);
  expect(text).toMatch(/Best at 1,?000\/h: fixed.* Best within 30 false positives per link-hour: fixed/);

  await flatline(['report', 'out/latest', '--reporter', 'html'], { cwd });
  const page = readFileSync(join(cwd, 'out/latest/report.html'), 'utf8');
  const rankings = [
    ...page.matchAll(/<div class="per-budget b(\d)">(?:(?!per-budget).)*?(fixed:timeout=\d+ms)/gs),
  ];
  // The chart, the ranked table and the advice follow the buttons.
  expect(new Set(rankings.map(([, index, argument]) => `${index} ${argument}`))).toEqual(
    new Set([`1 ${both.settings[0].argument}`, `0 ${loose.settings[0].argument}`]),
  );
  expect(page).toMatch(/id="budget:0"[^>]*>1,?000\/h.*id="budget:1"[^>]* checked>30\/h/);

  const unfitted = await runIn(cwd, ['lossy-link', '--simulate', '--budget', '1000/h|30/h']);
  expect([unfitted.exitCode, unfitted.stderr]).toEqual([64, expect.stringContaining('add --fit')]);
});

test('says what it could not fit, meet or prove', async () => {
  const cwd = createTestFolder();
  const run = (args) => runIn(cwd, [...args.split(' '), '--fit', '--simulate']);
  expect((await run('lossy-link --budget 100/h -d fixed:timeout=1s')).text).toContain(
    'fixed 1s ran without fitting, because you set every parameter',
  );
  expect((await run('lossy-link --budget 10/h --trials 1 -d fixed')).text).toMatch(
    /too short to prove the budget for fixed\. That takes about --simulate \d+m/,
  );
  const protocol = await run('one-crash -p swim');
  expect([protocol.exitCode, protocol.stderr]).toEqual([64, expect.stringContaining('cannot fit one-crash')]);
});

test('a cliff that stays within the budget rules no fitted setting out', async () => {
  const { result } = await runIn(createTestFolder(), ['gc-pause', ...SHORT, '--fit', '-d', 'fixed', 'chen']);
  expect(result.findings[0].candidates).toHaveLength(2);
  expect(result.scenarios.flatMap(({ warnings }) => warnings.map(({ id }) => id))).not.toContain('cliff');
});

test('a setting that breaks on a milder network does not win, unless the fit is for a steady state', async () => {
  const cwd = createTestFolder();
  const eager = 'phi:threshold=40,window=1000,minStd=1ms';
  const args = [
    'steady-loss',
    '--fit',
    '--simulate',
    '10m',
    '--budget',
    '30/h',
    '-d',
    eager,
    'fixed:timeout=2s',
  ];
  const robust = await runIn(cwd, args);
  expect(robust.result.findings[0].candidates).toEqual(['fixed timeout=2s']);
  expect(robust.text).toContain('exceeded the budget on held-out trials with faults after a quiet period');
  expect([robust.exitCode, robust.result.scenarios.length, robust.result.pooled]).toEqual([0, 1, []]);

  const steady = await runIn(cwd, [...args, '--steady-state']);
  expect(steady.result.findings[0].candidates).toEqual(['phi threshold=40 window=1000 minStd=1ms']);
  expect((await runIn(cwd, ['steady-loss', '--steady-state', '--simulate'])).exitCode).toBe(64);
});

test('two files that define the same name are two detectors', async () => {
  const cwd = createTestFolder();
  for (const [name, timeout] of Object.entries({ old: 300, new: 30_000 })) {
    const scenario = {
      detectors: ['./detector.mjs'],
      duration: '5s',
      faults: [{ fault: 'crash', node: 'senders', at: '2s' }],
      thresholds: { 'undetected{detector:own}': '<= 0' },
    };
    mkdirSync(join(cwd, name));
    writeFileSync(join(cwd, name, `${name}.json`), JSON.stringify(scenario));
    writeFileSync(
      join(cwd, name, 'detector.mjs'),
      `import { defineDetector } from 'flatline';
      export default defineDetector({ name: 'own', create: () => ({ heartbeat: (at) => at + ${timeout} }) });`,
    );
  }
  const { result } = await runIn(cwd, [
    'old/old.json',
    'new/new.json',
    '--simulate',
    '--fit',
    '--budget',
    '9000/h',
  ]);
  expect(result.scenarios.map(({ checks: [{ row, verdict }] }) => [row, verdict])).toEqual([
    ['./old/detector.mjs', 'pass'],
    ['./new/detector.mjs', 'fail'],
  ]);
});

/** Imports two hours of heartbeats, one a second. The first hour has delays of 300 ms, and the second of 600 ms. */
async function recordTwoHours(cwd, lostRows = 0) {
  const rows = Array.from({ length: 7200 }, (_, seq) => {
    const delay = seq % 200 === 100 ? 300 * Math.ceil(seq / 3600) : 0;
    return `${seq},${1000 * seq},${1000 * seq + 20 + delay}`;
  });
  writeFileSync(
    join(cwd, 'link.csv'),
    ['seq,sent_ms,arrived_ms', ...rows.toSpliced(1000, lostRows)].join('\n'),
  );
  await flatline('trace import link.csv --interval 1s --clocks shared -o link.fltrace'.split(' '), { cwd });
  // A replay of the whole recording cannot judge this threshold, so the scenario keeps its trials.
  const scenario = {
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: '1s' },
    duration: '5m',
    thresholds: { missed: '< 1' },
  };
  writeFileSync(join(cwd, 'calm.json'), JSON.stringify(scenario));
  return ['calm.json', '--fit', '--network', 'link.fltrace', '--simulate', '-d', 'fixed'];
}

test('in trials, the first half of a recording tunes, and the second half ranks', async () => {
  const cwd = createTestFolder();
  const { result } = await runIn(cwd, [...(await recordTwoHours(cwd)), '--budget', '5/h']);
  const [{ rows, fit }] = result.scenarios;
  expect(rows[0].params.timeout).toBeCloseTo(1350, -2);
  expect([rows[0].figures.falsePositives, fit.settings[0].outcome.kind]).toEqual([18, 'within budget']);
  expect(fit.observedTime / 3_600_000).toBeCloseTo(1, 2);

  const { exitCode, stderr } = await runIn(cwd, ['link.fltrace', '--fit', '--budget', '5/h', '-d', 'fixed']);
  const tune = ['tune', 'link.fltrace', '--target', 'false_positive_rate < 5/h', '-d', 'fixed'];
  expect([exitCode, stderr.replaceAll('"', '')]).toEqual([64, expect.stringContaining(tune.join(' '))]);
  expect((await flatline(tune, { cwd })).stdout).toContain('fixed:timeout=');
});

test('a gap that tuning had to skip leaves the budget unproven', async () => {
  const cwd = createTestFolder();
  const { result } = await runIn(cwd, [...(await recordTwoHours(cwd, 400)), '--budget', '10/h']);
  expect(result.scenarios[0].fit.settings[0].outcome).toMatchObject({ kind: 'not proven', skippedGaps: 1 });
});

test('replaying adds no exposure, and every format says that the budget is not proven', async () => {
  const cwd = createTestFolder();
  const args = [...(await recordTwoHours(cwd)), '--budget', '1/day', '--trials', '100'];
  const { result, exitCode, text } = await runIn(cwd, args);
  // By the rule of three, an hour without a false positive proves three per hour.
  expect(result.scenarios[0].fit.settings[0].outcome).toMatchObject({
    kind: 'not proven',
    provenPerHour: expect.closeTo(3, 1),
  });
  const { stdout } = await flatline(['report', 'out/latest', '--reporter', 'html,markdown,junit,github'], {
    cwd,
  });
  const files = ['report.html', 'summary.md', 'junit.xml'].map((name) =>
    readFileSync(join(cwd, 'out/latest', name), 'utf8').replaceAll(/<\/?span[^>]*>/g, ''),
  );
  for (const report of [text, stdout, ...files])
    expect(report).toContain('not proven for fixed, only 72 false positives per link-day');
  expect(exitCode).toBe(0);
});
