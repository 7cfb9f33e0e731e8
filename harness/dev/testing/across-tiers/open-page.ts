/** A page must behave alike in virtual time, live through Toxiproxy and on the kernel network. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import { readLatestResult, SINGLE_JOB_FLAGS, spawnFlatline } from '../cli.ts';
import { createPageProject, readClientLog } from '../page-project.ts';

const FLAGS_BY_MODE = { simulated: ['--simulate'], live: [], kernel: ['--kernel-network'] };
const SCENARIO = { description: 'probe', stretch: false, warmup: '100ms', duration: '100ms' };
const FINDINGS = {
  fresh: [null, null],
  window: true,
  origin: 'https://app.example',
  'Node.js': ['undefined', 'undefined', 'undefined'],
  event: [1, true],
  channel: 'soon',
  onerror: 'Uncaught Error: thrown',
  rejection: 'rejected',
  server: 'POST live.example fetch',
  'unknown to server': {},
  'missing on server': 404,
  xhr: [200, 'POST live.example xhr'],
  'xhr timeout': ['timeout', 4],
  abort: 'TimeoutError',
  events: ['a\nb', 'after 7'],
  'early send': 'InvalidStateError',
  handshake: {
    url: '/feed?room=1',
    host: 'live.example:8443',
    origin: 'https://app.example',
    globals: [false, false, 'object', false],
  },
  socket: ['chat', true, false],
  'bad arguments': ['InvalidAccessError', 'SyntaxError'],
  blob: 'bytes',
  'closed by page': [3000, 'done', true, false],
  'closed by server': [4000, 'bye', true, false],
  'closed by cut': [1006, '', false, false],
  'closed while connecting': [1006, '', false, true],
  'other host': [200, '{}'],
  'replaced fetch': { token: 'mine' },
};

const lacksNamespaces = (await checkSandboxSupport()) !== undefined;

export function definePageProbeTest(mode: keyof typeof FLAGS_BY_MODE): void {
  const cwd = createPageProject('page-probe');
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  test.skipIf(mode === 'kernel' && lacksNamespaces)(`a page behaves as in a browser: ${mode}`, async () => {
    // The second simulated trial runs in the real process of the first, and must find none of its state.
    const trials = mode === 'simulated' ? 2 : 1;
    writeFileSync(join(cwd, 'probe.yaml'), JSON.stringify({ ...SCENARIO, trials }));
    const flags = ['--system', './subject.mjs', '--keep-logs', '--out', 'out', ...SINGLE_JOB_FLAGS];
    const { exitCode, stdout, stderr } = await spawnFlatline(
      ['run', './probe.yaml', ...flags, ...FLAGS_BY_MODE[mode]],
      { cwd },
    );
    expect(exitCode, stdout + stderr).toBe(0);

    const { id, warnings } = readLatestResult(cwd).scenarios[0]!;
    const lines = readClientLog(cwd, `${id}.${trials}`);
    expect(lines.filter((line) => !/^(Uncaught|\s|$)/.test(line))).toEqual(
      Object.entries(FINDINGS).map(([name, value]) => `${name}: ${JSON.stringify(value)}`),
    );
    expect(lines).toContain('Uncaught (in promise) Error: rejected');
    const notices = warnings.filter(({ subjects }) => subjects).map((notice) => [notice.id, notice.subjects]);
    expect(Object.fromEntries(notices)).toEqual({
      'answered-locally': [
        'GET https://app.example/token',
        'POST https://other.example/negotiate',
        'POST https://stats.example/log',
      ],
      'navigation-ignored': ['https://app.example/'],
      'uncaught-in-page': [
        expect.stringMatching(/^subject\.mjs:\d+:\d+: thrown$/),
        expect.stringMatching(/^subject\.mjs:\d+:\d+: rejected$/),
      ],
    });
    expect(stdout.split('stats.example')).toHaveLength(2);
    expect(stdout).not.toContain('in virtual time affects');
  });
}
