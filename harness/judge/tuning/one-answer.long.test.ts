/** Holds every command that replays a recording to a naive replay, on drawn recordings, intervals and detectors. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { Replay } from '../../candidates/replay/replay.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { buildTestObservation, buildTestTrace, writeTestTrace } from '../../dev/testing/traces.ts';
import { countScoreFalsePositives } from '../scoring/margins/score.ts';
import { buildReplayInput, stretchSilences } from './replay-input.ts';
import { openSearchSpace } from './search/space.ts';
import { buildTraceRecording } from './search/trace-recording.ts';
import { replayConfiguration } from './task.ts';

/** Four hours at 1 s, with jitter, single losses, and outages of which one comes in the first minute. */
function drawHeartbeats(rng) {
  const loss = rng.float() * 0.03;
  const outages = [10 + 40 * rng.float(), ...Array.from({ length: 6 }, () => 14_000 * rng.float())].map(
    (from, i) => ({ from, until: from + (i === 0 ? 25 : 2) + 30 * rng.float() ** 3 }),
  );
  return Array.from({ length: 14_401 }, (_, seq) => {
    const isCut = outages.some(({ from, until }) => from <= seq && seq < until);
    const isLost = seq > 0 && seq < 14_400 && (isCut || rng.float() < loss);
    return {
      seq,
      sentAt: 1000 * seq,
      ...(!isLost && { at: 1000 * seq + Math.round(10 + 300 * rng.float() ** 4) }),
    };
  });
}

function buildTrace(beats) {
  return buildTestTrace([buildTestObservation(beats)], { about: { interval: 1000 } });
}

/** The deadline of each detector, from the arrival and the send time of the last heartbeat. */
const DEADLINES = {
  fixed: ({ timeout }, { at }) => at + timeout,
  missed: ({ misses, grace }, { at }, interval) => at + misses * interval + grace,
};

function countNaively(beats, every, { detector, params }) {
  const heard = beats.filter(({ seq, at }) => seq % every === 0 && at !== undefined);
  return heard.slice(1).filter(({ at }, i) => DEADLINES[detector](params, heard[i], 1000 * every) < at)
    .length;
}

async function ask(cwd, ...args) {
  const { stdout, stderr } = await flatline([...args, '--json', '--quiet', '--jobs', '1'], { cwd });
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
}

test.each([1, 2, 3, 4, 5, 6])(
  'all commands count the false positives of a naive replay: seed %i',
  async (seed) => {
    const rng = new Rng(seed, 'one answer');
    const beats = drawHeartbeats(rng);
    const every = [1, 2, 5][seed % 3];
    const interval = `${every}s`;
    const misses = 1 + Math.floor(3 * rng.float());
    const extra = 50.5 + Math.floor(400 * rng.float());
    const [detector, spec] =
      seed % 2 === 0
        ? ['fixed', `fixed:timeout=${misses * every * 1000 + extra}ms`]
        : ['missed', `missed:misses=${misses},grace=${extra}ms`];
    const cwd = createTestFolder();
    writeTestTrace(join(cwd, 'a.fltrace'), buildTrace(beats));
    const project = { name: 'a', traces: ['a.fltrace'], detectors: [`${spec},interval=${interval}`] };
    writeTestFiles(cwd, { 'a.config.mjs': `export default ${JSON.stringify({ projects: [project] })};` });
    const run = [
      'run',
      '--network',
      'a.fltrace',
      '--nodes',
      '1',
      '--interval',
      interval,
      '--simulate',
      '--reporter',
      'json',
    ];
    const tune = ['tune', 'a.fltrace', '--interval', interval, '--no-cache', '-d', detector];
    const rowOf = ({ scenarios: [{ rows }] }) => ({
      ...rows[0],
      falsePositives: rows[0].figures.falsePositives,
    });

    const tuned = await ask(cwd, ...tune, '--from', spec, '--target', 'false_positive_rate < 5/h');
    const current = tuned.rows[0].point;
    const best = tuned.rows.at(-1).point;
    const fitted = rowOf(await ask(cwd, ...run, '-d', detector, '--fit', '--budget', '5/h'));
    const replayed = rowOf(await ask(cwd, ...run, '-d', spec));
    const listed = rowOf(await ask(cwd, 'run', '--config', 'a.config.mjs', '--reporter', 'json'));

    const expected = countNaively(beats, every, current);
    expect(expected).toBeGreaterThan(0);
    expect([current, replayed, listed].map(({ falsePositives }) => falsePositives)).toEqual([
      expected,
      expected,
      expected,
    ]);
    expect(fitted.params).toEqual(best.params);
    expect(fitted.falsePositives).toBe(best.falsePositives);
    if (best.params.mode !== 'slot') expect(best.falsePositives).toBe(countNaively(beats, every, best));
    expect(rowOf(await ask(cwd, ...run, '-d', best.spec)).falsePositives).toBe(best.falsePositives);
  },
);

test.each([
  ['fixed', { timeout: '2.2s' }],
  ['chen', { alpha: '1.1s' }],
  ['phi', { threshold: 5, minStd: '50ms' }],
  ['akka', { pause: '1s' }],
  ['cassandra', { threshold: 1 }],
])('the exact replay and the close calls agree on %s, also with longer gaps', async (detector, written) => {
  const definition = await loadDetector({ detector });
  const params = definition.params.parse(written);
  for (const seed of [1, 2, 3]) {
    const input = buildReplayInput(buildTrace(drawHeartbeats(new Rng(seed, 'engines'))), 'a.fltrace', {});
    const stretched = stretchSilences(input, 1.1);
    const replay = (heartbeats) =>
      replayConfiguration(
        { detector, spec: '', params },
        { intervals: false },
        definition,
        heartbeats,
        Replay,
      );
    const { replayer } = await openSearchSpace({ detector, params, pinned: [] }, buildTraceRecording(input));
    let ifLonger = 0;
    const score = replayer.measure(params, {
      prefers: 'faster',
      cliffScale: 1,
      longerGaps: stretched.longerGaps,
      isTooSlow: () => false,
      isTooFast: (measurement) => {
        ifLonger = countScoreFalsePositives(measurement.withLongerGaps());
        return false;
      },
    });
    const exact = replay(input);
    expect([countScoreFalsePositives(score), ifLonger]).toEqual([
      exact.falsePositives,
      replay(stretched).falsePositives,
    ]);
    const mean = score.detectionTimes.reduce((total, time) => total + time) / score.detectionTimes.length;
    expect(Math.abs(mean / exact.detection.mean - 1)).toBeLessThan(0.02);
  }
});

/** Writes hours of punctual heartbeats. `outages` maps the first lost heartbeat to the number of lost ones. */
function writeOutages(hours, outages) {
  const isLost = (seq) =>
    Object.entries(outages).some(([first, count]) => seq >= +first && seq < +first + count);
  const beats = Array.from({ length: 3600 * hours + 1 }, (_, seq) => ({
    seq,
    sentAt: 1000 * seq,
    ...(!isLost(seq) && { at: 1000 * seq + 20 + (seq % 7) }),
  }));
  const cwd = createTestFolder();
  writeTestTrace(join(cwd, 'a.fltrace'), buildTrace(beats));
  return cwd;
}

async function tuneOn(cwd, ...args) {
  const { exitCode, stdout } = await flatline(['tune', 'a.fltrace', '--no-cache', '--jobs', '1', ...args], {
    cwd,
  });
  const result = JSON.parse(readFileSync(join(cwd, '.flatline/tune/tune.json'), 'utf8'));
  return { exitCode, text: stdout.replace(/\s+/g, ' '), result };
}

const DAY = 86_400_000;

test('one outage sets the margin of neither a fixed timeout nor Chen’s detector', async () => {
  const cwd = writeOutages(13, { 15000: 682 });
  const { result } = await tuneOn(cwd, '-d', 'chen', 'fixed', '--target', 'false_positive_rate < 1/h');
  expect(result.rows[result.recommended].point.detector).toBe('fixed');
  for (const { point } of result.rows) expect(point.detection.mean).toBeLessThan(700);
});

test('a refusal has a guess, the rate that is proven, and a length that can prove the target', async () => {
  const cwd = writeOutages(1, { 2000: 3, 2600: 3, 3200: 3 });
  const { exitCode, text, result } = await tuneOn(
    cwd,
    '-d',
    'fixed',
    '--target',
    'false_positive_rate < 1/month',
  );
  expect([exitCode, Math.round(result.needed / DAY)]).toEqual([2, 90]);
  expect(text).toMatch(/A guess: fixed:timeout=8\.\d+s\. This trace proves .* under 21\d\d\/month/);
});

test('a setting that a short trace shows to fail is reported as failing', async () => {
  const cwd = writeOutages(1, { 100: 3, 900: 3, 2000: 3, 2600: 3, 3200: 3 });
  const ask = (from) => tuneOn(cwd, '--from', from, '-d', 'fixed', '--target', 'false_positive_rate < 1/day');
  expect(await ask('fixed:3s')).toMatchObject({ exitCode: 1, text: /^The current settings fail/ });
  expect(await ask('fixed:5s')).toMatchObject({ exitCode: 2, result: { guess: 0 } });
});

test.each([
  ['3s', 3],
  ['6s', 0],
])(
  'with a detection limit of %s, the slowest permitted setting decides exit code %i',
  async (limit, expected) => {
    const cwd = writeOutages(4, Object.fromEntries(Array.from({ length: 40 }, (_, i) => [100 + 350 * i, 3])));
    const targets = [`detection_time p(99) < ${limit}`, 'false_positive_rate < 2/h'];
    expect((await tuneOn(cwd, '-d', 'fixed', '--target', ...targets)).exitCode).toBe(expected);
  },
);

test('a target per cluster is divided among the nodes', async () => {
  const cwd = writeOutages(4, {});
  const ask = (...flags) =>
    tuneOn(cwd, '-d', 'fixed', '--target', 'false_positive_rate < 10/h per cluster', ...flags);
  expect((await ask('--nodes', '10')).exitCode).toBe(0);
  expect((await ask('--nodes', '100')).exitCode).toBe(2);
  expect((await ask()).exitCode).toBe(0);
});

test('a fit keeps its budgets, its thresholds and its distance from a cliff', async () => {
  const cwd = writeOutages(13, Object.fromEntries(Array.from({ length: 40 }, (_, i) => [100 + 1100 * i, 3])));
  const fitTo = async (...flags) =>
    (
      await ask(
        cwd,
        'run',
        '--network',
        'a.fltrace',
        '--nodes',
        '1',
        '--simulate',
        '-d',
        'fixed',
        '--fit',
        ...flags,
      )
    ).scenarios[0];
  const both = await fitTo('--budget', '1/h|100/h');
  expect(both.rows.map(({ params }) => Math.floor(params.timeout / 1000))).toEqual([4, 1]);
  expect(both.fit.settings[0].outcome).toMatchObject({ kind: 'within budget', cliffDistance: 0.12 });
  const strict = await fitTo('--budget', '100/h', '--threshold', 'false_positives < 1');
  expect(strict.rows[0].figures.falsePositives).toBe(0);
  const impossible = await fitTo('--budget', '1/h', '--threshold', 'detection_time p(99) < 3s');
  expect(impossible.fit.settings[0].outcome.unmetThresholds).toHaveLength(1);
});

test('a network needs no scenario', async () => {
  const cwd = writeOutages(1, { 100: 3, 2000: 3 });
  const { scenarios } = await ask(cwd, 'run', '--network', 'a.fltrace', '--simulate', '-d', 'fixed:2.5s');
  expect(scenarios[0].rows[0].metrics.false_positives.value).toBe(2);
});

test('a slightly longer interval is not only a new label', async () => {
  const run = ['run', '--network', 'a.fltrace', '--simulate', '-d', 'fixed:1.02s,interval=1.04s'];
  const { scenarios } = await ask(writeOutages(1, {}), ...run);
  expect(scenarios[0].rows[0].metrics.false_positives.value).toBeGreaterThan(3000);
});

test('calm links do not hide a bad one', async () => {
  // One of ten links has 12 outages in two hours.
  const lines = Array.from({ length: 72_000 }, (_, i) => {
    const seq = Math.floor(i / 10);
    const isLost = i % 10 === 0 && seq % 600 >= 300 && seq % 600 < 303;
    return `n${i % 10},${seq},${1000 * seq},${isLost ? '' : 1000 * seq + 20}`;
  });
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'a.csv': ['peer,seq,sent_ms,arrived_ms', ...lines].join('\n') });
  await flatline(['trace', 'import', 'a.csv', '-o', 'a.fltrace'], { cwd });
  const run = ['run', '--network', 'a.fltrace', '--simulate', '-d', 'fixed:2.5s', 'fixed:4.5s'];
  const judge = async (limit) => {
    const { scenarios } = await ask(cwd, ...run, '--threshold', `false_positive_rate < ${limit}`);
    return scenarios[0].checks.map(({ verdict }) => verdict);
  };
  expect(await judge('2/h')).toEqual(['fail', 'pass']);
  expect(await judge('3/h per cluster')).toEqual(['fail', 'pass']);
  const [{ warnings }] = (await ask(cwd, ...run, '--budget', '2/h')).scenarios;
  expect(warnings).toMatchObject([{ id: 'links-over-budget', candidate: 'fixed timeout=2.5s' }]);
  const { result } = await tuneOn(cwd, '-d', 'fixed', '--target', 'false_positive_rate < 2/h');
  expect(result.rows[0].point.falsePositives).toBe(0);
});
