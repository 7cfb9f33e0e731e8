/** Simulates heartbeat protocols, and lets tests check which nodes trust or suspect which peers. */

import type { PatternConfiguration } from '../../base/model/candidate.ts';
import type { Link, Ms, NodeId, Opinion } from '../../base/model/cluster.ts';
import { combinePatternsWithDetectors } from '../../candidates/loading/patterns.ts';
import { buildOpinionTimeline } from '../../candidates/replay/opinions.ts';
import { patterns } from '../../catalogue/patterns/index.ts';
import type { FaultInput } from '../../run/scenario/schema.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { planFirstTestTrial } from './scenarios.ts';
import { replayCandidateOpinions, simulateTestTrial } from './simulated.ts';

export const TEST_HEARTBEAT_INTERVAL_MS: Ms = 1000;
/**
 * The fixed timeout, in intervals, for protocols that leave suspicion to a detector. Even gossip is rarely
 * silent for that long.
 */
export const SUSPICION_TIMEOUT_INTERVALS = 25;

interface PatternTestOptions {
  readonly nodes: number;
  /** The length of the trial, in heartbeat intervals. */
  readonly length: number;
  readonly seed?: number;
  readonly delay?: string;
  readonly faults?: FaultInput[];
  readonly params?: Readonly<Record<string, unknown>>;
}

interface PatternTrial {
  readonly trial: RecordedTrial;
  /**
   * Returns the observer–peer pairs in which the observer did not hold `opinion` for the whole time from
   * `from` to `until`. A pair is written as "n2 on n1", with the observer first. Only running observers and
   * monitored peers count.
   * @param peer the only peer to check (default: all)
   */
  disagreeing(opinion: Opinion, from: Ms, until: Ms, peer?: NodeId): string[];
}

export async function runPatternTestTrial(
  name: string,
  { nodes, length, seed = 1, delay = '0ms', faults = [], params = {} }: PatternTestOptions,
): Promise<PatternTrial> {
  const { counts, ...pattern } = patterns[name]!;
  const parsed = pattern.params.parse(params) as PatternConfiguration['params'];
  const use: PatternConfiguration = {
    kind: 'protocol',
    label: name,
    name,
    params: parsed,
    ...(counts && { counts }),
  };
  const scenario = planFirstTestTrial(
    {
      topology: { shape: 'all-to-all', nodes },
      heartbeat: { interval: `${TEST_HEARTBEAT_INTERVAL_MS}ms` },
      simulated: { delay, lag: '0ms' },
      warmup: `${TEST_HEARTBEAT_INTERVAL_MS}ms`,
      phases: [{ name: 'only', for: `${(length - 1) * TEST_HEARTBEAT_INTERVAL_MS}ms`, faults }],
    },
    seed,
  );
  const fixed = {
    label: 'fixed',
    detector: 'fixed',
    params: { timeout: SUSPICION_TIMEOUT_INTERVALS * TEST_HEARTBEAT_INTERVAL_MS },
  };
  const trial = await simulateTestTrial({ ...scenario, pattern: use });
  const opinions = await replayCandidateOpinions(trial, combinePatternsWithDetectors([use], [fixed]));
  const agrees = (link: Link, opinion: Opinion, from: Ms, until: Ms): boolean => {
    const i = trial.observations.findIndex(
      (observation) =>
        observation.link.from === link.from &&
        observation.link.to === link.to &&
        observation.from <= from &&
        until <= observation.until,
    );
    // The trial has no record of this pair. For a protocol with its own timeouts, that means that the
    // observer always trusted the peer. For other protocols, it means that no heartbeat arrived.
    if (i < 0) return opinion === (counts ? 'trust' : 'suspect');
    // Any suspicion ends trust. To count as suspecting, however, a protocol may have to reach a later state,
    // such as SWIM's "dead".
    const timeline = buildOpinionTimeline(opinions[i]![0]!, until, opinion === 'trust' ? 'suspect' : counts);
    return timeline.spans(opinion === 'trust' ? 'suspect' : 'trust', from, until).length === 0;
  };
  return {
    trial,
    disagreeing: (opinion, from, until, peer) =>
      trial.nodes.flatMap(({ id: observer, lives }, node) =>
        trial.nodes
          .filter(
            ({ id }, i) =>
              i !== node &&
              id === (peer ?? id) &&
              lives.some((life) => life.from <= from && until <= life.until) &&
              pattern.watches(node, i, nodes, parsed) &&
              !agrees({ from: id, to: observer }, opinion, from, until),
          )
          .map(({ id }) => `${observer} on ${id}`),
      ),
  };
}
