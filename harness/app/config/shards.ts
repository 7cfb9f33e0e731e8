/**
 * Assigns trials to shards. The assignment is deterministic, so machines agree on it without communicating.
 */
import type { ClusterKind, HeartbeatOrigin } from '../../base/model/cluster.ts';
import type { Shard } from '../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type { PlannedTraceReplay } from '../../run/recorded.ts';
import type { SelectedRunPlan } from './select.ts';

/** Returns the plan with only the trials of the given shard. A trace is never split across shards. */
export function selectShard(plan: SelectedRunPlan, { index, count }: Shard): SelectedRunPlan {
  const { scenarios, traces } = plan;
  const trialJobs = scenarios.flatMap(({ id, cluster, trials, planOf }): ShardJob[] => {
    // All trials of a scenario have the same length, so the first trial gives the cost of each.
    const cost = estimateCost(planOf(trials[0]!), cluster);
    return trials.map((trialIndex) => ({ id, cluster, trialIndex, cost }));
  });
  const replays = traces.map(
    ({ id, cluster, heartbeats }): ShardJob => ({ id, cluster, trialIndex: 0, cost: heartbeats }),
  );
  const trialsById = new Map<string, Set<number>>();
  for (const { id, trialIndex } of assignJobsToShards([...trialJobs, ...replays], count)[index - 1]!)
    trialsById.getOrInsert(id, new Set()).add(trialIndex);
  return {
    ...plan,
    scenarios: scenarios.map((scenario) => ({
      ...scenario,
      trials: scenario.trials.filter((trialIndex) => trialsById.get(scenario.id)?.has(trialIndex)),
    })),
    traces: traces.map((trace): PlannedTraceReplay => ({ ...trace, mine: trialsById.has(trace.id) })),
  };
}

/** A unit of work to assign to a shard: one trial, or the replay of one trace. */
export interface ShardJob {
  readonly cluster: HeartbeatOrigin;
  /** The ID of the job's scenario or trace. */
  readonly id: string;
  readonly trialIndex: number;
  /**
   * The estimated cost of the job, as a relative weight. The unit depends on `cluster`, so the costs of
   * simulated and live jobs are not comparable.
   */
  readonly cost: number;
}

/**
 * Assigns jobs greedily, the most expensive first, each to the shard with the lowest total cost so far. The
 * totals of two shards therefore differ by at most the most expensive job. Each kind of cluster is balanced
 * separately, because their costs are not comparable.
 * @returns the jobs of each shard
 */
export function assignJobsToShards<T extends ShardJob>(jobs: readonly T[], count: number): T[][] {
  const shards = Array.from({ length: count }, (): T[] => []);
  for (const cluster of Map.groupBy(jobs, (job) => job.cluster).values()) {
    const costs = new Float64Array(count);
    for (const job of cluster.toSorted(byCost)) {
      const cheapestShard = costs.indexOf(Math.min(...costs));
      costs[cheapestShard]! += job.cost;
      shards[cheapestShard]!.push(job);
    }
  }
  return shards;
}

/** Orders jobs by descending cost, with tie-breakers that give the same total order on every machine. */
function byCost(a: ShardJob, b: ShardJob): number {
  return b.cost - a.cost || (a.id < b.id ? -1 : a.id > b.id ? 1 : a.trialIndex - b.trialIndex);
}

/**
 * Estimates the relative cost of a trial. For a simulated trial, the cost is the number of heartbeats. For
 * any other trial, it is the duration multiplied by the number of nodes.
 */
function estimateCost({ end, nodes, links, scenario }: TrialPlan, cluster: ClusterKind): number {
  return cluster === 'simulated' ? estimateTrialHeartbeats({ end, links, scenario }) : end * nodes.length;
}

/** Returns the approximate number of heartbeats in a trial. */
export function estimateTrialHeartbeats({
  end,
  links,
  scenario,
}: Pick<TrialPlan, 'end' | 'links' | 'scenario'>): number {
  return (end / scenario.heartbeat.interval) * links.length;
}
