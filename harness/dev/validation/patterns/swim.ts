/** Compares simulated SWIM with the formulas of its paper, and with the suspicion timeouts of memberlist. */

import { sum } from '../../../base/stats/arrays.ts';
import { listChangesToState } from '../../pattern-trials.ts';
import { estimateMeanWithError } from '../agreement.ts';
import {
  predictSwimFalsePositiveProbability,
  predictSwimTimeToFirstPing,
  predictSwimTimeToPingByGivenNode,
} from './formulas.ts';
import {
  type ExpectedValueComparison,
  type ProtocolExperimentOptions,
  simulateProtocolTrials,
} from './measure.ts';

const WITHOUT_LIFEGUARD = 'probeByHealth=false,suspicionByHealth=false,buddy=false';
/**
 * SWIM parameters under which each node detects a crash by itself, and declares the peer dead without a
 * suspicion period.
 */
const WITHOUT_DISSEMINATION = `${WITHOUT_LIFEGUARD},suspicion=0,repeats=0`;

const buildCrashScenario = (at: string, length: string) => ({
  warmup: '5s',
  phases: [{ name: 'all', for: length, faults: [{ fault: 'crash' as const, node: 'n1', at }] }],
});

export async function measureSwimTimeToFirstSuspicion(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const rows: ExpectedValueComparison[] = [];
  for (const { nodes, trials } of [
    { nodes: 10, trials: 1000 },
    { nodes: 50, trials: 600 },
    { nodes: 200, trials: 100 },
  ]) {
    const times: number[] = [];
    const setup = {
      name: `first-${nodes}`,
      nodes,
      pattern: `swim:${WITHOUT_LIFEGUARD}`,
      trials,
      scenario: buildCrashScenario('0s', '12s'),
    };
    for await (const trial of simulateProtocolTrials(setup, options))
      times.push(listChangesToState('suspect', trial)[0]!.after / 1000);
    const metric = 'crash to first suspicion, intervals';
    rows.push({
      setting: `${nodes} nodes`,
      metric,
      published: predictSwimTimeToFirstPing(nodes) + 1,
      ...estimateMeanWithError(times),
    });
  }
  return rows;
}

/**
 * Measures how long each node takes to ping a crashed node. A SWIM node pings all peers in rounds, and all
 * nodes begin their first round together. The crash is therefore repeated at every second of a round.
 */
export async function measureSwimDetectionWithoutDissemination(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const nodes = 10;
  const means: number[] = [];
  let longest = 0;
  for (let second = 0; second < nodes - 1; second++) {
    const setup = {
      name: `own-${second}`,
      nodes,
      pattern: `swim:${WITHOUT_DISSEMINATION},helpers=0`,
      trials: 50,
    };
    for await (const trial of simulateProtocolTrials(
      { ...setup, scenario: buildCrashScenario(`${10 + second}s`, '50s') },
      options,
    )) {
      const times = listChangesToState('dead', trial).map(({ after }) => after / 1000 - 1);
      means.push(sum(times) / times.length);
      longest = Math.max(longest, ...times);
    }
  }
  const setting = `${nodes} nodes`;
  return [
    {
      setting,
      metric: 'crash to ping by a given node, intervals',
      published: predictSwimTimeToPingByGivenNode(nodes),
      ...estimateMeanWithError(means),
    },
    {
      setting,
      metric: 'max of the same (upper bound)',
      published: 2 * (nodes - 1) - 1,
      measured: longest,
      error: 0,
      limit: true,
    },
  ];
}

export async function measureSwimFalsePositives(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const rows: ExpectedValueComparison[] = [];
  for (const { nodes, loss, helpers, seconds, trials } of [
    { nodes: 50, loss: 5, helpers: 1, seconds: 60, trials: 50 },
    { nodes: 50, loss: 5, helpers: 3, seconds: 300, trials: 40 },
    { nodes: 100, loss: 10, helpers: 3, seconds: 20, trials: 60 },
    { nodes: 56, loss: 15, helpers: 0, seconds: 8, trials: 60 },
  ]) {
    const setup = {
      name: `loss-${nodes}-${loss}-${helpers}`,
      nodes,
      pattern: `swim:${WITHOUT_DISSEMINATION},helpers=${helpers}`,
      trials,
      scenario: {
        background: [{ fault: 'loss' as const, rate: `${loss}%` }],
        warmup: '2s',
        phases: [{ name: 'all', for: `${seconds}s` }],
      },
    };
    const rates: number[] = [];
    for await (const trial of simulateProtocolTrials(setup, options)) {
      const scored = listChangesToState('dead', trial).filter(({ at }) => at >= 2000);
      // Several nodes may declare the same peer dead in one interval, which counts as one false positive.
      const hit = new Set(scored.map(({ at, peer }) => `${peer} ${Math.floor(at / 1000)}`));
      rates.push(hit.size / (nodes * seconds));
    }
    const setting = `${nodes} nodes, ${loss}% loss, ${helpers} helpers`;
    const published = predictSwimFalsePositiveProbability(nodes, 1 - loss / 100, helpers);
    rows.push({
      setting,
      metric: 'false positives per node per interval',
      published,
      ...estimateMeanWithError(rates),
    });
  }
  return rows;
}

/**
 * The suspicion timeouts in seconds that memberlist computes. `alone` applies with Lifeguard if no other node
 * confirms the suspicion, and `shared` applies without Lifeguard. memberlist truncates the logarithm of the
 * cluster size to three decimals.
 */
const MEMBERLIST_TIMEOUTS = [
  { nodes: 10, settings: 'suspicion=4', alone: 24, shared: 4 },
  { nodes: 100, settings: 'suspicion=4', alone: 48, shared: 8 },
  { nodes: 128, settings: 'suspicion=5', alone: 63.21, shared: 10.535 },
  { nodes: 1000, settings: 'suspicion=4', alone: 72, shared: 12 },
];

export async function measureSwimSuspicionTimeouts(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const rows: ExpectedValueComparison[] = [];
  for (const { nodes, settings, alone, shared } of MEMBERLIST_TIMEOUTS) {
    for (const { extra, metric, published } of [
      { extra: 'repeats=0', metric: 'unconfirmed suspicion, s', published: alone },
      { extra: 'suspicionByHealth=false', metric: 'suspicion without Lifeguard, s', published: shared },
    ]) {
      const pattern = `swim:${settings},${extra}`;
      const name = `timeout-${nodes}-${extra}`;
      const scenario = buildCrashScenario('0s', `${Math.ceil(published) + 10}s`);
      for await (const trial of simulateProtocolTrials(
        { name, nodes, pattern, trials: 1, scenario },
        options,
      )) {
        const [first] = listChangesToState('suspect', trial);
        const death = listChangesToState('dead', trial).find(({ observer }) => observer === first!.observer)!;
        const measured = (death.at - first!.at) / 1000;
        rows.push({
          setting: `${nodes} nodes, ${settings}`,
          metric,
          published,
          measured,
          error: 0,
          precision: 0.001,
        });
      }
    }
  }
  return rows;
}
