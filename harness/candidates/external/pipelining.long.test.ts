import { chmodSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { collectDeadlines, withWrapperParams } from '../../base/detector.ts';
import {
  flatline,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  SINGLE_JOB_FLAGS,
  spawnFlatline,
} from '../../dev/testing/cli.ts';
import { createTestFolder, createTestProjectFolder } from '../../dev/testing/projects.ts';
import { startDetectorProgram } from './detector-program.ts';

/** Writes a program that answers each request `q`. `burst` is the most requests that it has read at once. */
function writeProgram(answer: string, path = join(createTestFolder(), 'program')): string {
  writeFileSync(
    path,
    `#!${process.execPath}
const { writeSync } = process.getBuiltinModule('node:fs');
const peers = {};
let rest = '';
let burst = 0;
process.stdin.on('data', (chunk) => {
  const lines = (rest + chunk).split('\\n');
  rest = lines.pop();
  burst = Math.max(burst, lines.length);
  for (const line of lines) writeSync(1, JSON.stringify((${answer})(JSON.parse(line))) + '\\n');
});`,
  );
  chmodSync(path, 0o755);
  return path;
}

function createDetector(answer: string, params = {}) {
  const program = startDetectorProgram(
    writeProgram(`(q) => q.flatline ? { name: 'p' } : q.params ? {} : ${answer}`),
  );
  const definition = withWrapperParams(program, detectorWrappers);
  return definition.create(definition.params.parse(params), { interval: 100 });
}

/** Every seventh heartbeat is 60 ms late. */
function generateHeartbeats(count: number) {
  const seq = Array.from({ length: count }, (_, i) => i);
  const at = seq.map((i) => 100 * i + (i % 7 === 6 ? 60 : 1));
  return { at, seq, sentAt: seq.map((i) => 100 * i), from: 0, to: count };
}

describe.each([
  {},
  { maxTimeout: '1h' },
  { minTimeout: '300ms', check: '70ms' },
  { health: 8 },
  { pauseGuard: '1s' },
  { cutoff: '50ms' },
])('with the wrappers %j', (params) => {
  const heartbeats = generateHeartbeats(1500);

  test('a program gets many requests at once', () => {
    const deadlines = collectDeadlines(
      createDetector('{ deadline: q.at + 1000 * burst }', params),
      heartbeats,
    );
    expect(deadlines.at(-1) - heartbeats.at.at(-1)).toBeGreaterThan(50_000);
  });

  test('its deadlines are those of single requests', () => {
    const answer = '{ deadline: q.at + ((peers[q.peer] = (peers[q.peer] ?? 0) + q.seq) % 400) }';
    const single = createDetector(answer, params);
    expect([...collectDeadlines(createDetector(answer, params), heartbeats)]).toEqual(
      heartbeats.at.map((at, seq) => single.heartbeat(at, seq, 100 * seq)),
    );
  });
});

describe('in the middle of a batch', () => {
  const replay = (answer: string) => () => collectDeadlines(createDetector(answer), generateHeartbeats(1000));

  test.each([
    [
      'an exit',
      `q.seq === 500 ? (writeSync(2, 'no more'), process.exit(7)) : { deadline: 1 }`,
      /exit code 7\): no more/,
    ],
    ['a wrong answer', 'q.seq === 500 ? { dedline: 1 } : { deadline: 1 }', /"seq":500,.* is invalid/],
    [
      'a wrong answer before an exit',
      `q.seq === 500 ? { error: 'odd' } : q.seq === 510 ? process.exit(1) : { deadline: 1 }`,
      /returned an error for .*"seq":500,.*: odd/,
    ],
    [
      'a line of text',
      `(q.seq === 500 && writeSync(1, 'debug\\n'), { deadline: 1 })`,
      /"seq":500,.* is not JSON: debug/,
    ],
    [
      'a response that is too long',
      `{ deadline: 1, pad: q.seq === 500 ? 'x'.repeat(70_000) : '' }`,
      /longer than 65536 bytes/,
    ],
  ])('%s is reported', (_, answer, message) => {
    expect(replay(answer)).toThrow(message);
  });

  test('a hang names its request', () => {
    const detector = createDetector(
      'q.seq === 500 ? Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000) : { deadline: 1 }',
    );
    const { wait } = Atomics;
    const hurried = vi
      .spyOn(Atomics, 'wait')
      .mockImplementation((slots, i, value) => wait(slots, i, value, 50));
    onTestFinished(() => hurried.mockRestore());
    const reason = /no response to .*"seq":500,.* within 10 s/;
    expect(() => collectDeadlines(detector, generateHeartbeats(1000))).toThrow(reason);
    expect(() => collectDeadlines(detector, generateHeartbeats(1))).toThrow(reason);
  });

  test.each([
    ['is loaded', 'true'],
    ['is scored', '(peers[q.peer] = (peers[q.peer] ?? 0) + 1) === 3000'],
  ])('Ctrl-C ends the wait for a program that hangs while it %s', async (_, hangs) => {
    const cwd = createTestFolder();
    const hang = `(process.getBuiltinModule('node:fs').writeFileSync('hung', ''), Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000))`;
    writeProgram(
      `(q) => q.flatline ? { name: 'p' } : q.params ? {} : ${hangs} ? ${hang} : { deadline: q.at + 3500 }`,
      join(cwd, 'program'),
    );
    const args = 'run --fault loss:2% -d ./program --simulate 1h --trials 1 --jobs 1 --reporter terminal';
    const running = spawnFlatline(args.split(' '), { cwd, detached: true });
    await expect.poll(() => existsSync(join(cwd, 'hung')), { timeout: 120_000 }).toBe(true);
    process.kill(-running.pid, 'SIGINT');
    const { exitCode, stdout, stderr } = await running;
    expect(stderr).not.toContain('invalid-value');
    expect(`${stdout}${stderr}`.replaceAll(/\s+/g, ' ')).toMatch(
      /interrupted while waiting for a response to .*"seq"/,
    );
    expect(exitCode).toBe(130);
  });

  test('responses that fill the pipe many times block nobody', () => {
    const deadlines = replay(`{ deadline: q.seq, pad: 'x'.repeat(20_000) }`)();
    expect([...deadlines]).toEqual(generateHeartbeats(1000).seq);
  });
});

describe('a program and a module with the same rule', () => {
  /** The timeout jumps with the last gap, so that the previous timeout is often a wrong guess. */
  const TIMEOUT = '(params.margin + (state.gap > 1500 ? 700 : 1000))';
  const DESCRIPTION = `{ name: 'p', params: { margin: { default: '600ms', effect: 'Margin.' } }, grid: { margin: [200, 600, 3000] }`;
  const UPDATE =
    'state.gap = q.at - (state.last ?? q.at), state.last = q.at, state.heard = (state.heard ?? 0) + 1';

  function createProject(timeout = TIMEOUT): string {
    const cwd = createTestProjectFolder();
    const withPeer = (body: string): string =>
      `q.params ? (peers[q.peer] = { params: q.params, state: {} }, {}) : (({ params, state }) => ${body})(peers[q.peer])`;
    const deadline = withPeer(`(${UPDATE}, { deadline: q.at + ${timeout} })`);
    const level = withPeer(
      `q.now === undefined ? (${UPDATE}, {}) : { suspicion: (q.now - state.last) / ${timeout} }`,
    );
    writeProgram(`(q) => q.flatline ? ${DESCRIPTION} } : ${deadline}`, join(cwd, 'deadline'));
    writeProgram(`(q) => q.flatline ? ${DESCRIPTION}, threshold: 1 } : ${level}`, join(cwd, 'level'));
    writeFileSync(
      join(cwd, 'module.mjs'),
      `import { defineDetector } from 'flatline';
export default defineDetector({
  params: { margin: '600ms' },
  grid: () => ({ margin: [200, 600, 3000] }),
  create(params) {
    const state = {};
    return { heartbeat: (at) => { const q = { at }; ${UPDATE}; return at + ${timeout}; } };
  },
});`,
    );
    return cwd;
  }

  async function simulate(cwd: string, flags: string) {
    await flatline(
      [
        'run',
        '-o',
        'out',
        '--nodes',
        '2',
        ...flags.split(' '),
        ...SINGLE_JOB_FLAGS,
        ...JSON_REPORTER_ONLY_FLAGS,
      ],
      { cwd },
    );
    return readLatestResult(cwd).scenarios[0];
  }

  // The probes of a program take longer than its runs, so these share one project.
  test('score alike under latency, pauses and drift', async () => {
    const cwd = createProject();
    for (const [faults, wrappers] of [
      ['loss:5% latency:50ms,jitter=30ms', ''],
      ['loss:5% pause:node=observer,for=2s,every=5m', ':pauseGuard=1s,maxTimeout=1500ms'],
      ['loss:5% clock-drift:node=observer,ppm=900', ''],
    ]) {
      const detectors = ['./module.mjs', './deadline', './level'].map((file) => file + wrappers).join(' ');
      const { rows } = await simulate(cwd, `--fault ${faults} -d ${detectors} --simulate 1h`);
      const [expected, ...programs] = rows.map(({ metrics }) =>
        ['false_positives', 'detection_time_mean', 'detection_time_p99', 'tolerated_pause'].map(
          (id) => metrics[id].value,
        ),
      );
      expect(expected[0], faults).toBeGreaterThan(10);
      expect(programs, faults).toEqual([1, 2].map(() => expected.map((value) => expect.closeTo(value, 2))));
    }
  });

  test.each([
    ['is affine in its margin', TIMEOUT],
    [
      'is affine only while it is probed',
      `(state.heard > 400 ? 1000 + params.margin ** 2 / 4000 : 1000 + params.margin)`,
    ],
  ])('are fitted alike if the rule %s', async (_, timeout) => {
    const flags =
      '--fault loss:2% latency:50ms,jitter=30ms -d ./module.mjs ./deadline --fit --budget 30/h --simulate 1h';
    const { fit, curves, rows } = await simulate(createProject(timeout), flags);
    const [module, program] = fit.settings.map(({ label }) => rows.find((row) => row.label === label));
    expect(fit.settings.map(({ outcome }) => outcome.kind)).toEqual(['within budget', 'within budget']);
    expect(program.figures.mean / module.figures.mean).toBeCloseTo(1, 1);
    expect(curves.map(({ kind }) => kind)).not.toContain('none');
  });
});
