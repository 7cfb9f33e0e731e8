/** A project with broken detectors and troubled scenarios, whose runs tests pass to `explain`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Result } from '../../base/result.ts';
import type { Explanation } from '../../judge/explain/explain.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder } from './projects.ts';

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

export function createProject(): string {
  const cwd = createTestFolder();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  return cwd;
}

export async function explain(cwd: string, ...flags: string[]): Promise<Explanation> {
  const { stdout, stderr } = await flatline(['explain', 'latest', ...flags, '--json'], { cwd });
  expect(stderr).toBe('');
  return JSON.parse(stdout) as Explanation;
}

/**
 * Runs flatline, and checks that `explain` counts the same false positives as the run's result. Returns the
 * number of false positives that were compared, by scenario.
 */
export async function expectSameCounts(...args: string[]): Promise<Map<string, number>> {
  const cwd = createProject();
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

const DETECTORS = [
  '-d',
  'fixed:timeout=150ms',
  'phi:threshold=3',
  'system:akka',
  './always.ts',
  './grudge.ts',
];

/** The scenarios share one run, because each run measures the overhead of the detector files again. */
export async function expectSameCountsOfDetectors(scenarios: readonly string[]): Promise<void> {
  const totals = await expectSameCounts(...scenarios, '--simulate', '--trials', '2', ...DETECTORS);
  expect(totals.size).toBe(scenarios.length);
  for (const [scenario, total] of totals) expect(total, scenario).toBeGreaterThan(0);
}
