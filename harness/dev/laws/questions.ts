/** Draws the questions on which the laws are tested: a scenario, and healthy and broken subjects for it. */

import { join } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import type { Rng } from '../../base/stats/random.ts';
import { obtainBundleFolder } from '../../base/util/loading/loading-scope.ts';
import type { FaultInput, ScenarioInput } from '../../run/scenario/schema.ts';
import { writeTestFiles } from '../testing/projects.ts';

export type SubjectKind = 'detector' | 'connection' | 'cluster';

export interface Question {
  readonly kind: SubjectKind;
  readonly scenario: string | ScenarioInput;
  /** The subjects, as arguments of `-d` or `--system`. */
  readonly subjects: readonly string[];
  readonly seed: number;
  readonly trials?: number;
}

/** A subject, described independently of its heartbeat interval. */
export interface Subject {
  readonly kind: SubjectKind;
  readonly bug: string;
  /** The timeout, in heartbeat intervals. */
  readonly timeout: number;
}

const TESTING = join(import.meta.dirname, '..', 'testing');
export const PAGE_WITHOUT_HEARTBEAT: string = join(TESTING, 'subjects', 'page-without-heartbeat.js');
export const PRODUCTION_INTERVALS: readonly Ms[] = [1000, 5000, 30_000];

const BUGS: Readonly<Record<SubjectKind, readonly string[]>> = {
  detector: ['hasty', 'blind'],
  connection: ['watches-once', 'stale-login', 'uncleared-login', 'leaks-heartbeat', 'gives-up'],
  cluster: ['all-lead', 'gives-up', 'no-reelection', 'never-yields'],
};

export function pick<Item>(random: Rng, items: readonly Item[]): Item {
  return items[random.below(items.length)]!;
}

/** The timeouts lie between two heartbeats, so that no verdict depends on a tie. */
export function drawSubject(random: Rng, kind: SubjectKind, health?: 'healthy' | 'broken'): Subject {
  const isBroken = (health ?? pick(random, ['healthy', 'broken'])) === 'broken';
  return { kind, bug: isBroken ? pick(random, BUGS[kind]) : 'none', timeout: pick(random, [2.5, 3.5, 4.5]) };
}

export function writeSubject({ kind, bug, timeout }: Subject, interval: Ms): string {
  const settings = `timeout=${Math.round(timeout * interval)}ms`;
  switch (kind) {
    case 'detector': {
      // A hasty detector suspects before every heartbeat, but for far less than half of the time.
      const intervals = { hasty: 0.7 + timeout / 50, blind: 100 * timeout }[bug] ?? timeout;
      return `fixed:timeout=${Math.round(intervals * interval)}ms`;
    }
    case 'connection':
      return `${join(TESTING, 'subjects', 'login-client.js')}:interval=${interval}ms,${settings},bug=${bug}`;
    case 'cluster':
      return `${writeCluster(bug, interval)}:${settings}`;
  }
}

/** Writes the definition of a cluster to a file, which is deleted when the loading scope ends. */
function writeCluster(bug: string, interval: Ms): string {
  const elects = bug !== 'gives-up';
  // Simulating a model starts a thread, so only one of the clusters has one.
  const model = "model: ({ interval, timeout }) => ({ interval, use: 'fixed', with: { timeout } }),";
  const program = join(TESTING, 'virtual-cluster', elects ? 'electing-member.js' : 'udp-member.js');
  const folder = join(obtainBundleFolder()!, `every-${interval}ms`);
  writeTestFiles(folder, {
    [`${bug}.mjs`]: `import { defineSystem, logLines, setting } from 'flatline';
export default defineSystem({
  settings: {
    interval: setting.duration('${interval}ms', 'Time between heartbeats.'),
    timeout: setting.duration('1h', 'Silence after which a peer is suspected.'),
  },
  ${elects ? '' : model}
  log: logLines({ suspicion: 'suspects', suspect: [/^suspects (?<peer>.+)/], trust: [/^trusts (?<peer>.+)/] }),
  run: {
    members: 3,
    settle: ${10 * interval},
    ${elects ? 'leads: [/^leading/], stepsDown: [/^following/],' : ''}
    start: (me, all, { timeout }) => [{
      command: ['node', ${JSON.stringify(program)}, me.name],
      environment: { BUG: '${bug}', INTERVAL_MS: '${interval}', TIMEOUT_MS: String(timeout) },
      files: { 'peers.json': JSON.stringify(all.filter((other) => other !== me).map(({ name }) => name)) },
      ready: /^ready/,
    }],
  },
});
`,
  });
  return join(folder, `${bug}.mjs`);
}

type TimeWriter = (intervals: number) => string;

/**
 * Draws a scenario with one to three disturbances, a recovery and a silent crash. Its limits are far from
 * what the subjects achieve. Returns a function that builds the scenario for a heartbeat interval.
 * @param lengths the possible lengths of a disturbance, in heartbeat intervals
 */
export function drawScenario(
  random: Rng,
  kind: SubjectKind,
  lengths: readonly number[] = [0.4, 3.1, 12.1],
): (interval: Ms) => ScenarioInput {
  const node = kind === 'connection' ? 'server' : pick(random, ['n1', 'n2']);
  const disturbances = Array.from({ length: 1 + random.below(3) }, () =>
    drawDisturbance(random, kind, node, lengths),
  );
  const isRelative = pick(random, [true, false]);
  return (interval) => {
    const time: TimeWriter = (count) =>
      isRelative ? `${count} interval` : `${Math.round(count * interval)}ms`;
    return {
      name: 'drawn',
      heartbeat: { interval: `${interval}ms` },
      stretch: false,
      simulated: { delay: `${interval / 1000}ms`, lag: '0ms' },
      warmup: time(8.2),
      phases: [
        ...disturbances.map((write, i) => ({ name: `fault-${i + 1}`, for: time(30), faults: [write(time)] })),
        { name: 'recovery', for: time(40), expect: [{ trusted: { nodes: node } }] },
        {
          name: 'crash',
          for: time(25),
          faults: [{ fault: 'crash', node, ...(kind !== 'detector' && { sockets: 'silent' as const }) }],
          expect: [{ suspected: { nodes: node, within: time(15) } }],
        },
      ],
      thresholds: { false_positives: '<= 0', undetected: '<= 0' },
    };
  };
}

/** Draws one fault. A connection gets a reset in place of loss, because TCP retransmits on its own timers. */
function drawDisturbance(
  random: Rng,
  kind: SubjectKind,
  node: string,
  lengths: readonly number[],
): (time: TimeWriter) => FaultInput {
  const start = 1.13 + random.below(4);
  const length = pick(random, lengths);
  const fault = pick(random, ['latency', 'pause', 'crash', 'partition', 'loss'] as const);
  const isConnection = kind === 'connection';
  return (time) => {
    const span = { at: time(start), for: time(length) };
    switch (fault) {
      case 'latency':
        return { fault, delay: time(0.02), ...span };
      case 'pause':
        return { fault, node, ...span };
      case 'crash':
        return { fault, node, ...span, for: time(12.1) };
      case 'partition':
        return isConnection ? { fault, kind: 'refuse', ...span } : { fault, from: node, to: 'all', ...span };
      case 'loss':
        return isConnection ? { fault: 'reset', ...span } : { fault, rate: '30%', ...span };
    }
  };
}
