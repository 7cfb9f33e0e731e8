/**
 * Tests the limits in the CI example of the `flatline outage` guide. A fake cluster with a defect must fail
 * them, and the same cluster without the defect must pass.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import {
  type FakeStoreBehaviour,
  refuseWritesAfterFault,
  startFakeOutageStore,
} from '../../dev/testing/outage-subject.ts';

const guide = readFileSync(join(packageRoot(), 'docs/outage.md'), 'utf8');
const example = /^- run: npx --no -- flatline outage .*$/m.exec(guide)![0];
const CI_LIMITS = [
  ...example.matchAll(/(--(?:max|max-lost|threshold|inconclusive)) (?:"([^"]*)"|(\S+))/g),
].flatMap(([, flag, quoted, plain]) => [flag!, quoted ?? plain!]);

const root = mkdtempSync(join(tmpdir(), 'flatline-test-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

interface Case extends FakeStoreBehaviour {
  readonly flags?: readonly string[];
  readonly heals?: true;
}

/**
 * Runs `flatline outage` against a fake cluster. `--limit` is deliberately shorter than the allowed downtime,
 * to check that flatline extends its wait.
 */
async function measure(behaviour: Case, limits: readonly string[] = CI_LIMITS) {
  const subject = await startFakeOutageStore(behaviour);
  const cwd = mkdtempSync(join(root, 'case-'));
  const summaryFile = join(cwd, 'summary.md');
  try {
    const { exitCode, stdout, stderr } = await spawnFlatline(
      [
        'outage',
        '--write',
        subject.write,
        '--break',
        subject.break,
        '--read',
        subject.read,
        ...(behaviour.heals ? ['--heal', subject.heal] : []),
        '--times',
        '1',
        '--calm',
        '1s',
        '--limit',
        '8s',
        '--pace',
        '50ms',
        ...limits,
        ...(behaviour.flags ?? []),
      ],
      { cwd, env: { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summaryFile } },
    );
    const summary = existsSync(summaryFile) ? readFileSync(summaryFile, 'utf8').replaceAll('\\', '') : '';
    // Collapse whitespace, because flatline wraps its output.
    const output = `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
    return { exitCode, output, summary, faults: subject.faults() };
  } finally {
    subject.close();
  }
}

const FOREVER = Number.POSITIVE_INFINITY;
const failover = refuseWritesAfterFault(1500);

/**
 * Returns a fake cluster's behaviour in which every second write after the failover gets `answer`, until
 * `until` ms after the fault.
 */
function halfOfWrites(answer: 503 | 'hang', until: number): Case['answer'] {
  return (state) =>
    failover(state) === 201 && state.faults > 0 && state.sinceFault! < until && state.seq % 2
      ? answer
      : failover(state);
}

/**
 * Returns a fake cluster's behaviour in which writes succeed briefly after the failover, and then fail again
 * until `until` ms after the fault.
 */
function failsAgainUntil(until: number): Case['answer'] {
  return ({ sinceFault = FOREVER }) =>
    sinceFault < 1500 || (sinceFault > 1800 && sinceFault < until) ? 503 : 201;
}

function discardsUntil(until: number): Case['answer'] {
  return (state) =>
    failover(state) === 201 && state.faults > 0 && state.sinceFault! < until ? 'discard' : failover(state);
}

function discardsHalfUntil(until: number): Case['answer'] {
  return (state) => (state.seq % 2 ? discardsUntil(until)(state) : failover(state));
}

const losesAll: Case = { answer: failover, atFault: (stored) => stored.splice(0) };
const losesLatest: Case = { answer: discardsUntil(3500) };

interface Pair {
  readonly name: string;
  readonly broken: Case;
  readonly reason: RegExp;
  /** Set if the broken cluster recovers in time, and fails only a check on its data. */
  readonly keepsTimeLimit?: true;
  readonly twin: Case;
}

const PAIRS: readonly Pair[] = [
  {
    name: 'never recovers',
    broken: { answer: refuseWritesAfterFault(FOREVER) },
    reason: /the cluster did not recover/,
    twin: { answer: failover },
  },
  {
    name: 'recovers only when it is healed',
    broken: { answer: ({ faults, isHealed }) => (faults > 0 && !isHealed ? 503 : 201), heals: true },
    reason: /before --heal, the cluster did not recover/,
    twin: { answer: failover, heals: true },
  },
  {
    name: 'does not survive the repair',
    broken: { answer: (state) => (state.isHealed ? 503 : failover(state)), heals: true },
    reason: /after --heal, the cluster did not recover/,
    twin: {
      answer: (state) => (state.isHealed && state.sinceFault! < 5000 ? 503 : failover(state)),
      heals: true,
    },
  },
  {
    name: 'lets a write through now and then',
    broken: { answer: ({ faults, seq }) => (faults > 0 && seq % 20 > 0 ? 503 : 201) },
    reason: /the cluster did not recover/,
    twin: { answer: ({ sinceFault = FOREVER, seq }) => (sinceFault < 3000 && seq % 20 > 0 ? 503 : 201) },
  },
  {
    name: 'keeps refusing half of the writes',
    broken: { answer: halfOfWrites(503, FOREVER) },
    reason: /the cluster (recovered only partly|did not recover)/,
    twin: { answer: halfOfWrites(503, 3000) },
  },
  {
    name: 'keeps leaving half of the writes unanswered',
    broken: { answer: halfOfWrites('hang', FOREVER) },
    reason: /the cluster (recovered only partly|did not recover)/,
    twin: { answer: halfOfWrites('hang', 3000) },
  },
  {
    name: 'fails again',
    broken: { answer: failsAgainUntil(FOREVER) },
    reason: /the cluster did not recover/,
    twin: { answer: failsAgainUntil(3000) },
  },
  {
    name: 'stops working after a while',
    broken: { answer: (state) => (state.faults > 1 ? 503 : failover(state)), flags: ['--times', '2'] },
    reason: /in trial 2, the cluster did not recover/i,
    twin: { answer: failover, flags: ['--times', '2'] },
  },
  {
    name: 'is too slow',
    broken: { answer: refuseWritesAfterFault(14_000), flags: ['--limit', '1m'] },
    reason: /1 of 1 trials exceeded the limit/,
    twin: { answer: refuseWritesAfterFault(5000), flags: ['--limit', '3s'] },
  },
  {
    name: 'loses all its data',
    broken: losesAll,
    reason: /acknowledged over 1 s before the fault/,
    keepsTimeLimit: true,
    twin: losesLatest,
  },
  {
    name: 'loses one old write',
    broken: { answer: failover, atFault: (stored) => stored.shift() },
    reason: /1 acknowledged write was lost, 1 of them/,
    keepsTimeLimit: true,
    twin: { answer: failover, atFault: (stored) => stored.pop() },
  },
  {
    name: 'acknowledges writes without storing them',
    broken: { answer: discardsUntil(FOREVER) },
    reason: /without storing them/,
    twin: { ...losesLatest, flags: ['--times', '2'] },
  },
  {
    name: 'keeps dropping half of the acknowledged writes',
    broken: { answer: discardsHalfUntil(FOREVER) },
    reason: /without storing them/,
    twin: { answer: discardsHalfUntil(3500) },
  },
  {
    name: 'cannot be read after the fault',
    broken: { answer: failover, isReadable: ({ faults }) => faults === 0 },
    reason: /lost writes were not checked, because reading them back failed/i,
    keepsTimeLimit: true,
    twin: { answer: failover, isReadable: (state) => failover(state) === 201 },
  },
  {
    name: 'redirects after the fault',
    broken: { answer: ({ faults }) => (faults > 0 ? 302 : 201) },
    reason: /the cluster did not recover/,
    twin: { answer: (state) => (failover(state) === 201 ? 303 : 302) },
  },
];

describe.concurrent.each(PAIRS)('a cluster that $name', ({ broken, reason, keepsTimeLimit, twin }) => {
  test('fails', async () => {
    const { exitCode, output, summary } = await measure(broken);
    expect(exitCode, output).toBe(1);
    for (const report of [output, summary]) {
      expect(report).toContain('Failed: ');
      expect(report).toMatch(reason);
      if (keepsTimeLimit) expect(report).toMatch(/Failed: durability.*Passed: the limit of 10 s/s);
      else expect(report).not.toContain('Passed');
    }
  });

  test('has a healthy twin that passes', async () => {
    const { exitCode, output, summary } = await measure(twin);
    expect(exitCode, output).toBe(0);
    expect(summary).toContain('Passed: ');
  });
});

describe.concurrent('other subjects and limits', () => {
  test('an ingress that only redirects is not broken, and the error names the target without its query', async () => {
    const { exitCode, output, summary, faults } = await measure({ answer: () => 308 });
    expect({ exitCode, faults }).toEqual({ exitCode: 3, faults: 0 });
    expect(summary).toContain('308 Permanent Redirect');
    expect(summary).not.toMatch(/Passed|login\?/);
    expect(output).toMatch(/308 Permanent Redirect to http:\/\/127\.0\.0\.1:\d+\/login /);
  });

  test('--ok accepts a redirect', async () => {
    const answer: Case['answer'] = (state) => (failover(state) === 201 ? 302 : 503);
    const { exitCode, output } = await measure({ answer, flags: ['--ok', '^302'] });
    expect(exitCode, output).toBe(0);
  });

  test('a --break that breaks nothing does not pass', async () => {
    // With a write every 500 ms, only a stall of 1.5 s on a busy machine could be mistaken for an outage.
    const { exitCode, output, summary } = await measure({ answer: () => 201, flags: ['--pace', '500ms'] });
    expect(exitCode, output).toBe(2);
    expect(summary).toMatch(/Inconclusive: .*--break/);
  });

  test('a cluster that dies between two tries fails', async () => {
    let hasDied = false;
    const { exitCode, output } = await measure({
      answer: (state) => (hasDied ? 503 : failover(state)),
      // The cluster dies when flatline reads the writes back after the first fault.
      isReadable({ faults }) {
        hasDied = faults > 0;
        return true;
      },
      flags: ['--times', '2'],
    });
    expect(exitCode, output).toBe(1);
    expect(output).toContain('failed again and did not recover');
  });

  test.for([
    ['never recovers', { answer: refuseWritesAfterFault(FOREVER) }],
    ['loses all its data', losesAll],
  ] as const)('--threshold alone fails a cluster that %s, in one try', async ([, subject]) => {
    const { exitCode, output } = await measure(subject, ['--threshold', 'p(50) < 10s']);
    expect(exitCode, output).toBe(1);
  });

  test('--max-lost is stricter or more lenient than the default', async () => {
    const strict = await measure(losesLatest, [...CI_LIMITS, '--max-lost', '0']);
    expect(strict.exitCode, strict.output).toBe(1);
    expect(strict.summary).toMatch(/Failed: the limit of 0 lost writes.*Passed: /s);
    const lenient = await measure(losesAll, [...CI_LIMITS, '--max-lost', '100000']);
    expect(lenient.exitCode, lenient.output).toBe(0);
  });

  test('--max-lost breaks nothing if --read does not work', async () => {
    const { exitCode, faults } = await measure({ answer: failover, isReadable: () => false }, [
      '--max-lost',
      '0',
    ]);
    expect({ exitCode, faults }).toEqual({ exitCode: 3, faults: 0 });
  });

  const notFound: Case = { answer: failover, print: () => '404 Not found' };

  test.for<[string, Case, string[]]>([
    ['prints an error page', notFound, ['--max', '3s']],
    ['prints an error page, without limits', notFound, []],
    ['prints an error page, with a lenient --max-lost', notFound, ['--max-lost', '100000']],
    [
      'prints only the newest write',
      { answer: failover, print: (stored) => `${stored.at(-1)}` },
      ['--max', '3s'],
    ],
    ['exits with an error', { answer: failover, isReadable: () => false }, ['--max', '3s']],
  ])('a --read that %s breaks nothing', async ([, subject, limits]) => {
    const { exitCode, output, summary, faults } = await measure(
      { ...subject, flags: ['--limit', '4s'] },
      limits,
    );
    expect({ exitCode, faults }, output).toEqual({ exitCode: 3, faults: 0 });
    expect(summary).toContain('no fault was injected');
    expect(summary).not.toContain('Passed');
    expect(output).toContain('no fault was injected');
    expect(output).toContain('flag --read');
  });

  test.for<[string, Case['print'], string[]]>([
    [
      'from a replica that lags 40 writes',
      (stored) => stored.slice(0, -40).join(),
      [...CI_LIMITS, '--max-lost', '0'],
    ],
    [
      'from a cache that evicts within --max-lost',
      (stored) => stored.slice(5).join(),
      ['--max-lost', '1000'],
    ],
  ])('a --read %s is accepted', async ([, print, limits]) => {
    const { exitCode, output, faults } = await measure({ answer: failover, print }, limits);
    expect({ exitCode, faults }, output).toEqual({ exitCode: 0, faults: 1 });
  });

  test('without limits, a cluster that never recovers is only reported', async () => {
    const { exitCode, summary } = await measure({ answer: refuseWritesAfterFault(FOREVER) }, []);
    expect(exitCode).toBe(0);
    expect(summary).toContain('had not recovered');
  });
});
