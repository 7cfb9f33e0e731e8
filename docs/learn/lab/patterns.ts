/**
 * Simulates clusters whose nodes monitor each other. This is the entry point of patterns.js, which builds on
 * shared.js and is loaded on demand.
 */
import fixed from '../../../detectors/fixed.ts';
import type { Candidate, PatternConfiguration } from '../../../harness/base/model/candidate.ts';
import type { Ms } from '../../../harness/base/model/cluster.ts';
import type { Scenario } from '../../../harness/base/model/scenario.ts';
import { sumBy } from '../../../harness/base/stats/arrays.ts';
import { buildOpinionTimeline, createOpinionSource } from '../../../harness/candidates/replay/opinions.ts';
import { patterns } from '../../../harness/catalogue/patterns/index.ts';
import { withTrafficParams } from '../../../harness/catalogue/patterns/savings.ts';
import { buildObserverPeerPairs } from '../../../harness/judge/scoring/trial/pairs.ts';
import { simulatePatternTrial } from '../../../harness/run/cluster/simulated/pattern-trial.ts';
import { planTrials } from '../../../harness/run/scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from '../../../harness/run/scenario/schema.ts';

export type TutorialProtocolName = 'push' | 'star' | 'ring' | 'gossip' | 'swim';

export interface SimulatedClusterMessage {
  readonly from: number;
  readonly to: number;
  /** The message type, such as `heartbeat` or `ping`. */
  readonly kind: string;
  readonly sentAt: Ms;
  /** The arrival time, or undefined if the message was lost. */
  readonly at: Ms | undefined;
}

/** The messages and suspicions of a simulated cluster. Times are in ms relative to the fault. */
export interface SimulatedClusterHistory {
  readonly nodes: number;
  readonly messages: readonly SimulatedClusterMessage[];
  /** The periods in which node `by` suspects node `of`. */
  readonly suspicions: readonly {
    readonly by: number;
    readonly of: number;
    readonly from: Ms;
    readonly until: Ms;
  }[];
  /** The mean traffic that one node sends, in bytes per second. */
  readonly bytes: number;
}

/** How long the cluster runs before the fault, so that all nodes can learn about each other. */
const HEALTHY_MS = 20_000;
const AFTER_FAULT_MS = 30_000;
/** Messages sent up to this long before the fault are kept for the animation. */
const LEAD_IN_MS = 6000;

/**
 * The timeouts of protocols that do not use `DEFAULT_TIMEOUT_MS`. Gossip needs a longer timeout, because a
 * heartbeat spreads over several hops.
 */
const TIMEOUT_OVERRIDES: Readonly<Partial<Record<TutorialProtocolName, Ms>>> = { gossip: 12_000 };
const DEFAULT_TIMEOUT_MS = 5000;

/**
 * Simulates a cluster that runs a protocol and suffers one fault.
 * @param fault either the zero-based index of the node that crashes, or the nodes that a partition isolates
 */
export async function simulateClusterHistory(
  name: TutorialProtocolName,
  nodes: number,
  fault: { readonly crashed: number } | { readonly apart: readonly number[] },
): Promise<SimulatedClusterHistory> {
  const ids = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  const faults =
    'crashed' in fault
      ? [{ fault: 'crash', node: ids[fault.crashed]!, at: `${HEALTHY_MS}ms`, exact: true }]
      : [
          {
            fault: 'partition',
            from: ids.filter((_, i) => fault.apart.includes(i)),
            to: ids.filter((_, i) => !fault.apart.includes(i)),
            ways: 'both',
            at: `${HEALTHY_MS}ms`,
          },
        ];
  const input = {
    topology: { shape: 'all-to-all', nodes },
    heartbeat: { interval: '1s' },
    duration: `${HEALTHY_MS + AFTER_FAULT_MS}ms`,
    warmup: '1s',
    background: [{ fault: 'latency', delay: '100ms', jitter: '80ms', from: 'all', to: 'all' }],
    faults,
  } as ScenarioInput;
  const pattern = withTrafficParams(patterns[name]!);
  const { counts } = pattern;
  const use: PatternConfiguration = {
    kind: 'protocol',
    label: name,
    name,
    params: pattern.params.parse({}) as PatternConfiguration['params'],
    ...(counts && { counts }),
  };
  const scenario = { ...scenarioSchema.parse(input), name: 'cluster', file: 'cluster' } as Scenario;
  const { planOf, problems } = planTrials(scenario, 42, () => undefined, {}, [use]);
  if (problems.length > 0) throw new Error(problems.map(({ message }) => message).join('\n'));
  const plan = planOf(0);
  const faultAt = HEALTHY_MS + 1000;
  const messages: SimulatedClusterMessage[] = [];
  const trial = await simulatePatternTrial(plan, pattern, use.params, {
    stopped: () => false,
    reached: () => undefined,
    message: ({ from, to, kind, sentAt, at }) => {
      if (sentAt >= faultAt - LEAD_IN_MS)
        messages.push({
          from,
          to,
          kind,
          sentAt: sentAt - faultAt,
          at: at === undefined ? undefined : at - faultAt,
        });
    },
  });
  const params = fixed.params.parse({ timeout: `${TIMEOUT_OVERRIDES[name] ?? DEFAULT_TIMEOUT_MS}ms` });
  const candidate = { label: name, detector: 'fixed', params, pattern: use } as Candidate;
  const source = createOpinionSource(candidate, fixed as never, 0);
  const indexById = new Map(ids.map((id, i) => [id, i]));
  const suspicions = buildObserverPeerPairs(trial).flatMap(({ observation, fresh }) => {
    const { from, to } = observation.link;
    const changes = source.opinionsIn(trial, observation, fresh);
    return buildOpinionTimeline(changes, trial.end.end, source.counts)
      .spans('suspect', faultAt, trial.end.end)
      .map((span) => ({
        by: indexById.get(to)!,
        of: indexById.get(from)!,
        from: span.from - faultAt,
        until: span.until - faultAt,
      }));
  });
  const sent = sumBy(Object.values(trial.traffic), ({ bytes }) => bytes);
  return { nodes, messages, suspicions, bytes: sent / nodes / (trial.end.end / 1000) };
}
