import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { Explanation } from '../../judge/explain/explain.ts';

const DEFINE = new URL('../../index.ts', import.meta.url).href;

const FILES = {
  'always.ts': `import { defineDetector } from '${DEFINE}';
    export default defineDetector({ params: {}, create: () => ({ heartbeat: (at) => at }) });`,
  'grudge.ts': `import { defineDetector } from '${DEFINE}';
    export default defineDetector({
      params: {},
      create() {
        let deadline = Infinity;
        let isDead = false;
        return {
          heartbeat(at) {
            isDead ||= at > deadline;
            deadline = at + 250;
            return isDead ? at : deadline;
          },
        };
      },
    });`,
  'unforgiving.ts': `import { definePattern } from '${DEFINE}';
    export default definePattern({
      counts: 'suspect',
      params: {},
      create(_, node) {
        const dead = new Set();
        const peers = Array.from({ length: node.size }, (_, peer) => peer);
        const timers = peers.map((peer) => node.timer(() => (dead.add(peer), node.think(peer, 'suspect'))));
        node.every(node.interval, () => {
          for (const peer of peers) if (peer !== node.self) node.send(peer, 'beat');
        });
        return {
          beat(from) {
            if (dead.has(from)) return;
            timers[from].set(5 * node.interval);
            node.think(from, 'trust');
          },
        };
      },
    });`,
  'cut.yaml': 'duration: 10s\nfaults: [{ fault: partition, at: 1s, for: 2s }]',
  'excused.yaml':
    'duration: 20s\ntruth: { partitioned: suspect }\nfaults: [{ fault: partition, at: 1s, for: 2s }]\nthresholds: { false_positives: <= 0 }',
  'rules.yaml':
    'chaos: { kinds: [], detection: 5s, recovery: 5s }\nwarmup: 5s\nduration: 20s\ntrials: 1\nfaults: [{ fault: pause, node: n1, at: 4s, for: 1s }]',
  'lossy.yaml': 'duration: 60s\nfaults: [{ fault: loss, rate: 20% }]\nthresholds: { false_positives: <= 10 }',
  'restart.yaml':
    'duration: 60s\ntopology: { shape: all-to-all, nodes: 4 }\nfaults: [{ fault: crash, node: n1, at: 2s, for: 3s }]\nthresholds: { false_positives: <= 0 }',
  'troubles.yaml': `duration: 30s
topology: { shape: all-to-all, nodes: 5 }
faults:
  - { fault: loss, rate: 10% }
  - { fault: partition, from: n2, at: 2s, for: 6s }
  - { fault: pause, node: n3, at: 10s, for: 5s }
  - { fault: crash, node: n1, at: 18s, for: 3s }`,
};

function project(): string {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  return cwd;
}

async function explain(cwd: string, ...flags: string[]): Promise<Explanation> {
  const { stdout, stderr } = await flatline(['explain', 'latest', ...flags, '--json'], { cwd });
  expect(stderr).toBe('');
  return JSON.parse(stdout) as Explanation;
}

/**
 * Runs flatline, and checks that `explain` counts the same false positives as the run's result. Returns the
 * number of false positives that were compared, by scenario.
 */
async function expectSameCounts(...args: string[]): Promise<Map<string, number>> {
  const cwd = project();
  const flags = ['--seed', '5', '--json', ...JSON_REPORTER_ONLY_FLAGS, ...SINGLE_JOB_FLAGS];
  const { stdout } = await flatline(['run', ...args, ...flags], { cwd });
  const totals = new Map<string, number>();
  for (const { name, rows } of (JSON.parse(stdout) as Result).scenarios) {
    for (const { label, figures } of rows) {
      const { counts, outcomes, mismatches } = await explain(cwd, '--scenario', name, '-d', label);
      expect(mismatches).toBeUndefined();
      const inTable = outcomes.find(({ isToday }) => isToday)?.falsePositives ?? counts!.falsePositives;
      const expected = figures.falsePositives;
      expect([name, label, counts!.falsePositives, inTable]).toEqual([name, label, expected, expected]);
      totals.set(name, (totals.get(name) ?? 0) + expected);
    }
  }
  return totals;
}

describe('explain counts the false positives of the run', () => {
  const DETECTORS = [
    '-d',
    'fixed:timeout=150ms',
    'phi:threshold=3',
    'system:akka',
    './always.ts',
    './grudge.ts',
  ];

  const SCENARIOS = [
    'lossy-link',
    'bursty-loss',
    'gc-pause',
    'sick-observer',
    'slow-observer',
    'clock-jump',
    'restart-storm',
    'flapping',
    'partition-drop',
    'partition-hold',
    'crash-after-heal',
    'systems-outage',
    './troubles.yaml',
  ];

  // The scenarios share one run, because each run measures the overhead of the detector files again.
  test('of detectors in each scenario', async () => {
    const totals = await expectSameCounts(...SCENARIOS, '--simulate', '--trials', '2', ...DETECTORS);
    expect(totals.size).toBe(SCENARIOS.length);
    for (const [scenario, total] of totals) expect(total, scenario).toBeGreaterThan(0);
  });

  test('of all patterns', async () => {
    const names = [...Object.keys(patterns), './unforgiving.ts'];
    const flags = ['--simulate', '--trials', '2', '-d', 'fixed:timeout=250ms', '-p', ...names];
    const totals = await expectSameCounts('./troubles.yaml', ...flags);
    expect(totals.get('troubles')).toBeGreaterThan(100);
  });
});

test('a false positive behind a partition is explained by it', async () => {
  const cwd = project();
  await flatline(['run', './cut.yaml', '--simulate', '-d', 'fixed:timeout=500ms'], { cwd });
  expect(await explain(cwd)).toMatchObject({
    counts: { falsePositives: 3 },
    incident: { kind: 'false positive', allowed: 500, cause: { what: 'link cut', from: 6000, until: 8000 } },
  });
});

/**
 * Runs a simulation that must fail, and then runs the `flatline explain` command that its summary suggests.
 */
async function followHint(...args: string[]) {
  const cwd = project();
  const { stdout: summary, exitCode } = await flatline(['run', ...args, '--simulate'], { cwd });
  expect(exitCode).toBe(1);
  const [, command] = /^ {2}explain {2,}.*? explain (.*)$/m.exec(summary)!;
  const words = command!.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ''));
  const { stdout } = await flatline(['explain', ...words], { cwd });
  const oneLine = (text: string): string => text.replace(/\s+/g, ' ');
  return { summary: oneLine(summary), command, explanation: oneLine(stdout) };
}

describe('the command after a failed check', () => {
  test('names the detector that failed and its scenario, not one that passed with false positives', async () => {
    const detectors = ['-d', 'fixed:timeout=550ms', 'fixed:timeout=150ms'];
    const { command, explanation } = await followHint('./lossy.yaml', './cut.yaml', ...detectors);
    expect(command).toContain('-d "fixed timeout=150ms" --scenario lossy ');
    expect(explanation).toMatch(
      /^False positive: .* suspected n\d .* Scenario: lossy Cause: .* lost, which left/,
    );
  });

  test.each([
    // The first detector has one persistent suspicion per link after the warm-up, and another after the
    // partition heals.
    ['./always.ts', 6],
    ['./grudge.ts', 3],
  ])('says that %s did not trust a peer again', async (detector, count) => {
    const { summary, explanation } = await followHint('./excused.yaml', '-d', detector);
    expect(summary).toContain(
      `in ${count} of ${count} false positives, a reachable peer stayed suspected past the allowance`,
    );
    expect(summary).not.toMatch(/occurred (within|because)/);
    expect(explanation).toMatch(/n\d was up and reachable .* kept suspecting it.* \d+ heartbeats arrived/);
  });

  test('says the same of a protocol that never readmits a restarted node', async () => {
    const { explanation } = await followHint('./restart.yaml', '-p', './unforgiving.ts');
    expect(explanation).toMatch(/n1 was up and reachable .* kept suspecting it/);
    expect(explanation).toContain('This configuration has 3 false positives in this scenario.');
  });
});

test('a suspicion that begins with a loss and never ends has both in its explanation', async () => {
  const { explanation } = await followHint('./lossy.yaml', '--trials', '5', '-d', './grudge.ts');
  expect(explanation).toMatch(/lost, which left.* The peer was not trusted again within the allowance/);
});

test('missed crashes are not reported as noticed in time', async () => {
  const cwd = project();
  await flatline(['run', './restart.yaml', '--simulate', '-d', 'fixed:timeout=10s'], { cwd });
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  expect(stdout.replace(/\s+/g, ' ')).toContain('Missed crashes (not detected before the restart): 3.');
});

test('a failed rule of a chaos search comes first, and both kinds of time have their origin', async () => {
  const cwd = project();
  await flatline(['run', './rules.yaml', '--simulate', '-d', './grudge.ts', 'fixed:timeout=2s'], { cwd });
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  const text = stdout.replace(/\s+/g, ' ');
  expect(text).toMatch(/^Failed rule: in rules, grudge violated "recovery: .* the faults ended at 5s, but/);
  expect(text).toMatch(/count from the end of the warm-up.* again at 10\.00 s.* warm-up of 5 s\./);
  expect((await explain(cwd, '-d', 'fixed')).failedRules).toBeUndefined();
  expect((await explain(cwd, '--peer', 'n1')).failedRules).toBeUndefined();
});
