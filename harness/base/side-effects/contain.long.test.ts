import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { flatline, SINGLE_JOB_FLAGS, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';

const DETECTOR = './mine.mjs';
const SCENARIO = {
  heartbeat: { interval: '1s' },
  topology: { shape: 'star', senders: 1 },
  detectors: [DETECTOR],
  trials: 1,
  duration: '30s',
  faults: [{ fault: 'crash', node: 'n1', at: '15s' }],
};
const SIMULATE = ['--simulate', '--reporter', 'json', ...SINGLE_JOB_FLAGS];

const COMMANDS = {
  run: ['run', './crash.yaml', ...SIMULATE],
  'run --fit': ['run', './crash.yaml', '--fit', '--steady-state', '--budget', '100/h', ...SIMULATE],
  'detectors check': ['detectors', 'check', DETECTOR, '--interval', '1s', '--allow-unbounded-memory'],
  tune: ['tune', 'calm.fltrace', '-d', DETECTOR],
  'tune without a trace': ['tune', '-d', DETECTOR, '--interval', '1s'],
  cliff: ['cliff', 'pause', '-d', DETECTOR, '--interval', '1s', '--simulate'],
  bench: ['bench', '-d', DETECTOR, '--time', '10ms'],
  explain: ['explain', DETECTOR],
  validate: ['validate', './crash.yaml'],
  init: ['init', '-d', DETECTOR, '--no-install'],
  watch: ['watch', '-d', DETECTOR, '--udp', '0', '--tcp', '0'],
  letter: ['letter', '.', '-d', DETECTOR],
};

/** Without real peers, these commands give no result. */
const NEED_PEERS = ['watch', 'letter'];

interface Code {
  /** Line 2 of the file. */
  readonly atImport?: string;
  /** Line 5, which runs at the fourth heartbeat. */
  readonly later?: string;
}

function createProject({ atImport = '', later = '' }: Code): string {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'crash.yaml': SCENARIO,
    'mine.mjs': `import { defineDetector } from 'flatline';
      ${atImport}
      export default defineDetector({ params: { timeout: '2500ms' }, create: ({ timeout }) => ({
        heartbeat(at, seq) {
          if (seq === 3) { ${later} }
          return at + timeout;
        } }) });`,
  });
  return folder;
}

async function prepare(args: readonly string[], code: Code): Promise<string> {
  const cwd = createProject(code);
  if (args.includes('calm.fltrace'))
    await flatline(['trace', 'generate', '--interval', '1s', '--count', '600', '-o', 'calm.fltrace'], {
      cwd,
    });
  return cwd;
}

const FATAL_EFFECTS = {
  'an exit': 'process.exit(0);',
  'an exit that the code catches': 'try { process.exit(0); } catch {}',
  'an uncaught error': "process.nextTick(() => { throw new Error('no webhook'); });",
  'a rejection': "Promise.reject(new Error('no webhook'));",
};
const FATAL_CASES = Object.entries(FATAL_EFFECTS).flatMap(([effect, code]) => [
  { effect: `${effect} at import`, code: { atImport: code }, error: expectError(2) },
  { effect: `${effect} in a heartbeat`, code: { later: code }, error: expectError(5) },
]);

function expectError(line: number): RegExp {
  return new RegExp(`(process\\.exit\\(0\\) was called|no webhook) \\(\\S*mine\\.mjs:${line}:\\d+\\)`);
}

describe.for(FATAL_CASES)('$effect', ({ code, error }) => {
  test.for(Object.entries(COMMANDS))('ends %s with the line', async ([, args]) => {
    const { exitCode, stderr } = await flatline(args, { cwd: await prepare(args, code) });
    expect(stderr.match(/^error: .*/gm)).toEqual([expect.stringMatching(error)]);
    expect(exitCode).toBe(64);
  });

  test('rejects run()', async () => {
    const detectors = [`${createProject(code)}/mine.mjs`];
    await expect(
      run({ scenario: { ...SCENARIO, detectors: [] }, detectors, simulate: true }),
    ).rejects.toMatchObject({
      code: 'detector-failed',
      message: expect.stringMatching(error),
    });
  });
});

test('an exit in a thread only is reported too', async () => {
  const later = "if (!process.getBuiltinModule('node:worker_threads').isMainThread) process.exit(0);";
  const { exitCode, stderr } = await flatline(COMMANDS['detectors check'], { cwd: createProject({ later }) });
  expect(stderr).toMatch(expectError(5));
  expect(exitCode).toBe(64);
});

/** Prints in each way, and leaves a server, a timer and a chain of timers open. */
const UNTIDY: Code = {
  atImport: `import { writeSync } from 'node:fs'; import { createServer } from 'node:net';
    console.log('noise'); setInterval(() => {}, 1000); createServer().listen(0, '127.0.0.1');
    (function again() { setTimeout(again, 5); })();`,
  later:
    "console.log('noise'); console.error('noise'); process.stdout.write('noise\\n'); writeSync(1, 'noise\\n');",
};

function expectContainedOutput({ stdout, stderr }: { stdout: string; stderr: string }): void {
  expect(stdout).not.toContain('noise');
  const lines = stderr.split('\n').filter((line) => line.includes('noise'));
  expect(new Set(lines)).toEqual(new Set(['detector: noise']));
  expect(lines.length).toBeLessThanOrEqual(10);
}

describe('what a detector prints and leaves open', () => {
  test.for(Object.entries(COMMANDS).filter(([name]) => !NEED_PEERS.includes(name)))(
    'does not affect %s',
    async ([, args]) => {
      const outcome = await spawnFlatline(args, { cwd: await prepare(args, UNTIDY), timeout: 120_000 });
      expectContainedOutput(outcome);
      expect(outcome.exitCode).toBe(0);
    },
  );

  test('does not affect run(), whose caller still prints, fails and exits', async () => {
    const cwd = createProject(UNTIDY);
    writeTestFiles(cwd, {
      'main.mjs': `import { run } from '${new URL('../../index.ts', import.meta.url)}';
        const onProgress = ({ event }) => event === 'run-started' && console.log('progress');
        const { passed } = await run({ scenario: './crash.yaml', simulate: true, jobs: 1, onProgress });
        await new Promise((resolve) => setTimeout(resolve, 50));
        process.once('unhandledRejection', (reason) => console.log(passed, reason));
        Promise.reject('mine');
        process.once('beforeExit', () => process.exit(7));`,
    });
    const outcome = await execa('node', ['--conditions=flatline-source', 'main.mjs'], {
      cwd,
      reject: false,
      timeout: 120_000,
    });
    expectContainedOutput(outcome);
    expect(outcome).toMatchObject({ stdout: 'progress\ntrue mine', exitCode: 7 });
  });
});

test('a listener of exit cannot change the exit code', async () => {
  const atImport = "process.on('exit', () => { process.exitCode = 0; process.exit(0); });";
  const args = [...COMMANDS.run, '--threshold', 'detection_time p(50) < 1ms'];
  expect((await spawnFlatline(args, { cwd: createProject({ atImport }) })).exitCode).toBe(1);
});
