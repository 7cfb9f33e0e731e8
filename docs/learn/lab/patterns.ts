/** Clusters whose nodes watch one another. They are a script that builds on shared.js, and that a page loads when somebody needs it. */
import fixed from '../../../detectors/fixed.ts';
import type { Candidate, Ms, PatternUse, Scenario } from '../../../harness/base/model.ts';
import { sumBy } from '../../../harness/base/stats/arrays.ts';
import { patterns } from '../../../harness/catalogue/patterns/index.ts';
import { withSavings } from '../../../harness/catalogue/patterns/savings.ts';
import { opinionsOf, opinionTimeline } from '../../../harness/judge/candidates/opinions.ts';
import { pairsOf } from '../../../harness/judge/scoring/pairs.ts';
import { simulatePattern } from '../../../harness/run/cluster/simulated/pattern-trial.ts';
import { planTrials } from '../../../harness/run/scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from '../../../harness/run/scenario/schema.ts';

export type PatternName = 'push' | 'star' | 'ring' | 'gossip' | 'swim';

export interface Message {
  readonly from: number;
  readonly to: number;
  /** Such as `heartbeat` or `ping`. */
  readonly kind: string;
  readonly sentAt: Ms;
  /** undefined if it was lost. */
  readonly at: Ms | undefined;
}

/** What happened in a cluster, from the moment of the fault. */
export interface Film {
  readonly nodes: number;
  readonly messages: readonly Message[];
  /** When one node suspects another. */
  readonly suspicions: readonly {
    readonly by: number;
    readonly of: number;
    readonly from: Ms;
    readonly until: Ms;
  }[];
  /** Bytes a second that a node sends, on average. */
  readonly bytes: number;
}

/** Before the fault, so that all nodes have heard of one another. */
const CALM = 20_000;
const FILM = 30_000;
/** Films have the messages of so long before the fault. */
const BEFORE = 6000;

/** How long detectors wait: a rumour needs longer than a heartbeat. */
const TIMEOUTS: Readonly<Partial<Record<PatternName, Ms>>> = { gossip: 12_000 };
const TIMEOUT = 5000;

/**
 * @param crashed its number, from 0
 * @param apart the nodes that a partition separates from the others
 */
export async function film(
  name: PatternName,
  nodes: number,
  fault: { readonly crashed: number } | { readonly apart: readonly number[] },
): Promise<Film> {
  const ids = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
  const faults =
    'crashed' in fault
      ? [{ fault: 'crash', node: ids[fault.crashed]!, at: `${CALM}ms`, exact: true }]
      : [
          {
            fault: 'partition',
            from: ids.filter((_, i) => fault.apart.includes(i)),
            to: ids.filter((_, i) => !fault.apart.includes(i)),
            ways: 'both',
            at: `${CALM}ms`,
          },
        ];
  const input = {
    topology: { shape: 'all-to-all', nodes },
    heartbeat: { interval: '1s' },
    duration: `${CALM + FILM}ms`,
    warmup: '1s',
    background: [{ fault: 'latency', delay: '100ms', jitter: '80ms', from: 'all', to: 'all' }],
    faults,
  } as ScenarioInput;
  const pattern = withSavings(patterns[name]!);
  const { counts } = pattern;
  const use: PatternUse = {
    label: name,
    name,
    params: pattern.params.parse({}) as PatternUse['params'],
    ...(counts && { counts }),
  };
  const scenario = { ...scenarioSchema.parse(input), name: 'cluster', file: 'cluster' } as Scenario;
  const { planOf, problems } = planTrials(scenario, 42, () => undefined, {}, [use]);
  if (problems.length > 0) throw new Error(problems.map(({ message }) => message).join('\n'));
  const plan = planOf(0);
  const began = CALM + 1000;
  const messages: Message[] = [];
  const trial = await simulatePattern(plan, pattern, use.params, {
    stopped: () => false,
    reached: () => undefined,
    message: ({ from, to, kind, sentAt, at }) => {
      if (sentAt >= began - BEFORE)
        messages.push({
          from,
          to,
          kind,
          sentAt: sentAt - began,
          at: at === undefined ? undefined : at - began,
        });
    },
  });
  const params = fixed.params.parse({ timeout: `${TIMEOUTS[name] ?? TIMEOUT}ms` });
  const candidate = { label: name, detector: 'fixed', params, pattern: use } as Candidate;
  const source = opinionsOf(candidate, fixed as never, 0);
  const numberOf = new Map(ids.map((id, i) => [id, i]));
  const suspicions = pairsOf(trial).flatMap(({ observation, fresh }) => {
    const { from, to } = observation.link;
    const changes = source.opinionsIn(trial, observation, fresh);
    return opinionTimeline(changes, trial.end.end, source.counts)
      .spans('suspect', began, trial.end.end)
      .map((span) => ({
        by: numberOf.get(to)!,
        of: numberOf.get(from)!,
        from: span.from - began,
        until: span.until - began,
      }));
  });
  const sent = sumBy(Object.values(trial.traffic), ({ bytes }) => bytes);
  return { nodes, messages, suspicions, bytes: sent / nodes / (trial.end.end / 1000) };
}
