/**
 * Tests suspicions that outlast their allowance end to end, from the command line to the summary, in
 * simulated runs.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { formatRunHeadline } from '../../../../reports/findings/index.ts';
import { patterns } from '../../../catalogue/patterns/index.ts';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';

const api = JSON.stringify(new URL('../../../index.ts', import.meta.url).href);

/**
 * Returns the source code of a test protocol. The protocol keeps suspecting a peer for `readmitAfter`
 * milliseconds after the peer's heartbeats have resumed.
 */
const pattern = (allowance = '') => `import { definePattern } from ${api};
export default definePattern({
  counts: 'suspect',
  params: { readmitAfter: 0 },
  ${allowance}
  create({ readmitAfter }, node) {
    const heardAgainAt = new Map();
    const timers = Array.from({ length: node.size }, (_, peer) => node.timer(() => {
      heardAgainAt.set(peer, undefined);
      node.think(peer, 'suspect');
    }));
    node.every(node.interval, () => {
      for (let peer = 0; peer < node.size; peer++) if (peer !== node.self) node.send(peer, 'beat');
    });
    return {
      beat(from) {
        timers[from].set(3 * node.interval);
        if (heardAgainAt.has(from)) heardAgainAt.set(from, heardAgainAt.get(from) ?? node.now());
        if (node.now() - heardAgainAt.get(from) < readmitAfter) return;
        heardAgainAt.delete(from);
        node.think(from, 'trust');
      },
    };
  },
});`;

const GRUDGE = `import { defineDetector } from ${api};
export default defineDetector({
  params: { forgives: false },
  create({ forgives }) {
    let deadline = Infinity;
    let dead = false;
    return {
      heartbeat(at) {
        dead ||= at > deadline && !forgives;
        deadline = at + 300;
        return dead ? at : deadline;
      },
    };
  },
});`;

const restart = (more = '') => `topology: { shape: all-to-all, nodes: 3 }
heartbeat: { interval: 1s }
warmup: 10s
duration: 100s
faults: [{ fault: crash, node: n1, at: 10s, for: 20s }]
${more}`;

async function run(files: Record<string, string>, ...args: string[]) {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const flags = ['--simulate', '--no-config', '-o', 'out', '--reporter', 'terminal,json'];
  const { exitCode, stdout, stderr } = await flatline(['run', 'test.yaml', ...flags, ...args], { cwd });
  const text = `${stdout}${stderr}`.replace(/\s+/g, ' ');
  return {
    exitCode,
    text,
    result: () => readLatestResult(cwd),
    scenario: () => readLatestResult(cwd).scenarios[0],
  };
}

describe('a protocol that readmits a restarted node', () => {
  const LIMIT = 'thresholds: { false_positives: <= 0 }';
  const runProtocol = (time: number, scenario: string, source = pattern()) =>
    run({ 'test.yaml': scenario, 'own.ts': source }, '-p', `./own.ts:readmitAfter=${time}`, '--trials', '2');

  test('within its allowance passes, with perfect accuracy', async () => {
    const { exitCode, scenario } = await runProtocol(8000, restart(LIMIT));
    expect(exitCode).toBe(0);
    expect(scenario().rows[0].metrics.query_accuracy.value).toBe(1);
  });

  test('after its allowance fails, although it all happens during rewarm', async () => {
    const { exitCode, scenario } = await runProtocol(
      15_000,
      restart(LIMIT),
      pattern('allowance: () => 10_000,'),
    );
    expect(exitCode).toBe(1);
    // Two observers in each of two trials give four persistent suspicions.
    expect(scenario().rows[0].persistent).toMatchObject({ count: 4, endless: 0 });
    expect(scenario().rows[0].metrics.query_accuracy.value).toBeLessThan(0.99);
  });

  test('late passes if it declares no allowance, as in patterns of earlier versions', async () => {
    const { exitCode, scenario } = await runProtocol(40_000, restart(LIMIT));
    expect(exitCode).toBe(0);
    expect(scenario().rows[0].metrics.query_accuracy.value).toBeLessThan(0.95);
  });

  test('never fails, if it declares no allowance', async () => {
    expect((await runProtocol(1e9, restart(LIMIT))).exitCode).toBe(1);
  });

  test('passes if its own allowance or that of the scenario is longer', async () => {
    const own = pattern('allowance: ({ readmitAfter }, { interval }) => readmitAfter + 3 * interval,');
    expect((await runProtocol(15_000, restart(LIMIT), own)).exitCode).toBe(0);
    expect(
      (
        await runProtocol(
          15_000,
          restart(`${LIMIT}\ntruth: { allowance: 20s }`),
          pattern('allowance: () => 10_000,'),
        )
      ).exitCode,
    ).toBe(0);
  });

  test('never is the headline, with the time that the node stayed suspected', async () => {
    const { text, result } = await runProtocol(1e9, restart());
    expect(formatRunHeadline(result())).toMatch(
      /^own.* kept a live, reachable peer suspected for up to (69|70)\.\d s in test\./,
    );
    expect(text).toContain(
      '4 false positives outlasted the time allowed for trusting a peer again, and they never ended.',
    );
  });

  test('never gets a warning if the trial ends within the allowance', async () => {
    const { scenario } = await runProtocol(1e9, restart('truth: { allowance: 5m }'));
    expect(scenario().warnings.map(({ id }) => id)).toContain('untested-readmission');
  });

  test('needs an allowance that is a time', async () => {
    const { exitCode, text } = await runProtocol(0, restart(), pattern('allowance: () => Infinity,'));
    expect(exitCode).toBe(64);
    expect(text).toContain('allowance() must return a positive time in milliseconds');
  });
});

describe('one endless suspicion against several short ones', () => {
  const scenario = (more = '') => `topology: { shape: star, senders: 4 }
duration: 60s
faults:
  - { fault: loss, from: n1, rate: 30% }
  - { fault: crash, node: senders, at: 55s }
${more}`;
  const both = (more?: string) =>
    run(
      { 'test.yaml': scenario(more), 'grudge.ts': GRUDGE },
      '-d',
      './grudge.ts:forgives=false|true',
      '--trials',
      '20',
    );

  test('has fewer false positives and faster detection, but is never the best', async () => {
    const { result, scenario, text } = await both();
    const [grudge, healthy] = scenario().rows.map(({ figures }) => figures);
    expect(grudge.falsePositives).toBeLessThan(healthy.falsePositives);
    expect(grudge.mean).toBeLessThan(healthy.mean);
    expect(result().findings[0].candidates).toEqual(['grudge forgives=true']);
    expect(text).toMatch(/grudge forgives=true .* grudge forgives=false .* a persistent suspicion/);
  });

  test('fails a limit on the rate that the short ones keep', async () => {
    const { exitCode, scenario, text } = await both(
      'thresholds: { false_positive_rate: < 4000/h per cluster }',
    );
    expect(exitCode).toBe(1);
    expect(text).toMatch(/FAIL test › grudge forgives=false: .* never ended/);
    expect(scenario().checks.map(({ verdict }) => verdict)).toEqual(['fail', 'pass']);
  });
});

test('a detector that always suspects fails, however long its allowance is', async () => {
  const always = `import { defineDetector } from ${api};
export default defineDetector({ params: {}, create: () => ({ heartbeat: (at) => at }) });`;
  const scenario = `duration: 60s
truth: { allowance: 5m }
faults: [{ fault: crash, node: senders, every: 15s, for: 3s }]
thresholds: { detection_time: p(50) < 1s, false_positives: <= 0 }`;
  const ran = await run({ 'test.yaml': scenario, 'always.ts': always }, '-d', './always.ts', '--trials', '3');
  expect(ran.scenario().checks.map(({ verdict }) => verdict)).toEqual(['fail', 'fail']);
});

test('a grudge that a long allowance hides gets a warning, although restarts clear it', async () => {
  const scenario = `duration: 20s
truth: { partitioned: suspect, allowance: 1m }
faults: [{ fault: partition, from: n1, for: 2s }, { fault: crash, node: n1, at: 10s, for: 2s }]`;
  const ran = await run({ 'test.yaml': scenario, 'grudge.ts': GRUDGE }, '-d', './grudge.ts', '--trials', '3');
  expect(ran.text).toContain('did not trust any of 3 peers again after a heal');
});

test.each([
  ['a long partition', '{ fault: partition, from: n1, to: all, at: 5s, for: 70s }'],
  ['a restart', '{ fault: crash, node: n1, at: 5s, for: 50s }'],
  ['a pause', '{ fault: pause, node: n1, at: 5s, for: 50s }'],
])('no built-in pattern has a persistent suspicion after %s', async (_, fault) => {
  const scenario = `topology: { shape: all-to-all, nodes: 5 }
heartbeat: { interval: 1s }
warmup: 20s
duration: 300s
truth: { partitioned: suspect, paused: suspect }
faults: [${fault}]`;
  const ran = await run({ 'test.yaml': scenario }, '--trials', '2', '-p', ...Object.keys(patterns));
  const { rows } = ran.scenario();
  expect(rows).toHaveLength(Object.keys(patterns).length);
  expect(rows.filter(({ persistent }) => persistent).map(({ label }) => label)).toEqual([]);
});

test('a fixed timeout gains no false positive from TCP backoff that outlasts the outage', async () => {
  const scenario = `heartbeat: { transport: stream }
duration: 60s
truth: { partitioned: suspect }
faults: [{ fault: tcp-outage, from: senders, at: 5s, down: 14s, for: 30s }]
thresholds: { false_positives: <= 0 }`;
  const { exitCode, scenario: scored } = await run({ 'test.yaml': scenario }, '-d', 'fixed:timeout=500ms');
  expect(exitCode).toBe(0);
  expect(scored().rows[0].metrics.excused_suspicions.value).toBeGreaterThan(0);
});
