/**
 * Compares the gossip protocol, with a fixed timeout as T_fail, with an independent simulation of the paper’s
 * protocol.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { dropStaleHeartbeats } from '../../../candidates/replay/fresh.ts';
import { buildOpinionTimeline, createOpinionSource } from '../../../candidates/replay/opinions.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { Observation, RecordedTrial } from '../../../trace/trace.ts';
import { estimateMeanWithError } from '../agreement.ts';
import {
  type ExpectedValueComparison,
  type ProtocolExperimentOptions,
  simulateProtocolTrials,
} from './measure.ts';
import { simulateMeanGossipDelay } from './naive-gossip.ts';

/**
 * The results of an independent simulation of gossip. `rates` gives false positives per second and pair of
 * nodes, keyed by the timeout T_fail in seconds. `accuracy` is the query accuracy with T_fail = 8 s. The
 * rates are too high by a factor of n / (n − 1) for n nodes, which `correctToPerPair` undoes.
 */
const EXPECTED_FALSE_POSITIVES = [
  { nodes: 8, trials: 200, rates: { 4: 0.04272, 6: 0.00544, 8: 6.352e-4 }, accuracy: 0.999461 },
  { nodes: 16, trials: 100, rates: { 4: 0.05856, 6: 0.009028, 8: 1.182e-3 }, accuracy: 0.998889 },
  { nodes: 32, trials: 60, rates: { 4: 0.06747, 6: 0.01211, 8: 1.69e-3 }, accuracy: 0.99835 },
];
const correctToPerPair = (rate: number, nodes: number): number => (rate * (nodes - 1)) / nodes;

const DETECTION_EXPERIMENTS = [
  { nodes: 8, trials: 300 },
  { nodes: 16, trials: 200 },
  { nodes: 32, trials: 150 },
];

const WARMUP_MS: Ms = 30_000;

/**
 * Returns a function that lists the periods in which the `fixed` detector suspects the peer of an
 * observation, using the same code as `flatline run`.
 */
async function loadFixedTimeoutDetector(
  seconds: number,
): Promise<(trial: RecordedTrial, observation: Observation) => readonly TimeSpan[]> {
  const use = { use: 'fixed', with: { timeout: `${seconds}s` }, grid: {} };
  const [candidate] = (await resolveCandidates([use], 1000, '.')).candidates;
  const source = createOpinionSource(candidate!, (await loadDetector(candidate!))!, 0);
  return (trial, observation) => {
    const { end } = trial.end;
    const opinions = buildOpinionTimeline(
      source.opinionsIn(trial, observation, dropStaleHeartbeats(observation)),
      end,
    );
    return opinions.spans('suspect', WARMUP_MS, end);
  };
}

export async function measureGossipFalsePositives(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const rows: ExpectedValueComparison[] = [];
  const seconds = 200;
  for (const { nodes, trials, rates, accuracy } of EXPECTED_FALSE_POSITIVES) {
    const detectors = await Promise.all(
      Object.entries(rates).map(async ([timeout, rate]) => {
        const suspicions = await loadFixedTimeoutDetector(Number(timeout));
        return { timeout, rate, suspicions, counted: [] as number[], trusted: [] as number[] };
      }),
    );
    const observed = nodes * (nodes - 1) * seconds;
    const scenario = { warmup: `${WARMUP_MS}ms`, phases: [{ name: 'all', for: `${seconds}s` }] };
    const setup = { name: `gossip-${nodes}`, nodes, pattern: 'gossip', trials, scenario };
    for await (const trial of simulateProtocolTrials(setup, options)) {
      for (const { suspicions, counted, trusted } of detectors) {
        const spans = trial.observations.flatMap((observation) => suspicions(trial, observation));
        const suspected = spans.reduce((sum, { from, until }) => sum + until - from, 0) / 1000;
        counted.push(spans.filter(({ from }) => from > WARMUP_MS).length / observed);
        trusted.push(1 - suspected / observed);
      }
    }
    for (const { timeout, rate, counted } of detectors) {
      const setting = `${nodes} nodes, T_fail = ${timeout} s`;
      const metric = 'false positives per second and pair';
      rows.push({
        setting,
        metric,
        published: correctToPerPair(rate, nodes),
        ...estimateMeanWithError(counted),
        precision: 0.01,
      });
    }
    const setting = `${nodes} nodes, T_fail = 8 s`;
    rows.push({
      setting,
      metric: 'query accuracy P_A',
      published: accuracy,
      ...estimateMeanWithError(detectors.at(-1)!.trusted),
    });
  }
  return rows;
}

export async function measureGossipDetectionTimes(
  options: ProtocolExperimentOptions,
): Promise<ExpectedValueComparison[]> {
  const timeout = 12;
  const suspicions = await loadFixedTimeoutDetector(timeout);
  const rows: ExpectedValueComparison[] = [];
  for (const { nodes, trials } of DETECTION_EXPERIMENTS) {
    const times: number[] = [];
    const scenario = {
      warmup: `${WARMUP_MS}ms`,
      phases: [{ name: 'all', for: '40s', faults: [{ fault: 'crash' as const, node: 'n1', at: '0s' }] }],
    };
    const name = `gossip-crash-${nodes}`;
    for await (const trial of simulateProtocolTrials(
      { name, nodes, pattern: 'gossip', trials, scenario },
      options,
    )) {
      const observationsOfCrashed = trial.observations.filter(({ link }) => link.from === 'n1');
      const crash = trial.faultRecords[0]!.began[0];
      const detectionTimes = observationsOfCrashed.map(
        (observation) => suspicions(trial, observation).at(-1)!.from - crash,
      );
      times.push(sum(detectionTimes) / detectionTimes.length / 1000 - timeout);
    }
    rows.push({
      setting: `${nodes} nodes`,
      metric: 'E(T_D) − T_fail, s',
      published: simulateMeanGossipDelay(nodes),
      ...estimateMeanWithError(times),
      precision: 0.005,
    });
  }
  return rows;
}
