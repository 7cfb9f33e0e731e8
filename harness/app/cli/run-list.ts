/** Formats the output of `flatline run --list`, and the message that a shard prints when it finishes. */
import { type Candidate, selectClusterForPattern } from '../../base/model/candidate.ts';
import type { HeartbeatOrigin } from '../../base/model/cluster.ts';
import type { PlannedScenario, Shard } from '../../base/model/planned-scenario.ts';
import {
  getReportedOrigin,
  type ScenarioIdentity,
  type SenderSample,
} from '../../base/model/scenario-identity.ts';
import type { SkippedScenario } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../base/util/host.ts';
import { pluralize } from '../../base/util/text.ts';
import { formatSenderSample } from '../../judge/scoring/totals/prose.ts';
import { CAPABILITIES_BY_CLUSTER } from '../../run/cluster/capabilities.ts';
import type { PlannedTraceReplay } from '../../run/recorded.ts';
import { describeLengthenedTimes } from '../../run/scenario/at-interval.ts';
import type { SelectedRunPlan } from '../config/select.ts';
import { estimateTrialHeartbeats } from '../config/shards.ts';

interface ListedScenario {
  readonly project: string | null;
  readonly scenario: string;
  readonly title: string;
  readonly cluster: HeartbeatOrigin;
  /** Set if the programs of a real system are simulated. */
  readonly virtualTime?: true;
  readonly seed: number;
  /** The number of trials in this shard. */
  readonly trials: number;
  /** The number of trials in all shards together. */
  readonly trialCount: number;
  /** The duration of one trial, in ms. It is the mean if the configurations of a sweep have their own. */
  readonly length: number;
  /**
   * The approximate number of heartbeats in all trials of this shard. Zero for protocols, which decide for
   * themselves what to send.
   */
  readonly heartbeats: number;
  readonly candidates: number;
  readonly sample?: SenderSample;
  /** The time of a search with `--search-for`, in ms. Its numbers of trials are upper limits. */
  readonly searchFor?: number;
}

/** A skipped scenario is not planned, so it has no trials and no seed. */
interface ListedSkippedScenario extends Omit<ListedScenario, 'seed'> {
  readonly seed: null;
  /** The reason why a run skips the scenario. */
  readonly skipped: string;
}

export function formatRunListJson(selected: SelectedRunPlan): string {
  return JSON.stringify([...listAll(selected), ...(selected.skipped ?? []).map(listSkippedScenario)]);
}

function listSkippedScenario({
  project,
  name,
  title,
  virtualTime,
  reason,
}: SkippedScenario): ListedSkippedScenario {
  return {
    project: project ?? null,
    scenario: name,
    title,
    cluster: 'real',
    ...(virtualTime && { virtualTime }),
    seed: null,
    trials: 0,
    trialCount: 0,
    length: 0,
    heartbeats: 0,
    candidates: 0,
    skipped: reason,
  };
}

function formatHeartbeatCount(heartbeats: number): string {
  return heartbeats === 0 ? '' : `, about ${heartbeats} heartbeats`;
}

/** Formats one line per scenario, followed by the totals for each kind of cluster. */
export function formatRunListText(selected: SelectedRunPlan): string {
  const entries = listAll(selected).map((entry) => ({ ...entry, cluster: getReportedOrigin(entry) }));
  const width = Math.max(0, ...[...entries, ...(selected.skipped ?? [])].map(({ title }) => title.length));
  const lines = entries.map(
    ({ title, cluster, seed, trials, trialCount, length, heartbeats, candidates, searchFor, sample }) => {
      const configurations = pluralize(candidates, 'configuration');
      if (cluster === 'recorded') {
        const content =
          trials > 0 ? `${formatDuration(length)} recorded, ${heartbeats} heartbeats` : 'in another shard';
        return `${title.padEnd(width)}  ${content}, ${configurations}`;
      }
      const count = trials === trialCount ? `${trials}` : `${trials} of ${trialCount}`;
      const time = `${formatDuration(length)} of ${cluster === 'simulated' ? 'simulated' : 'real'} time`;
      if (searchFor !== undefined)
        return `${title.padEnd(width)}  trials of ${time} for ${formatDuration(searchFor)}, ${configurations}, seed ${seed}`;
      const senders = sample ? `, ${formatSenderSample(sample)}` : '';
      return `${title.padEnd(width)}  ${count} × ${time}${senders}${formatHeartbeatCount(heartbeats)}, ${configurations}, seed ${seed}`;
    },
  );
  const totals = Object.keys(CAPABILITIES_BY_CLUSTER).flatMap((cluster) => {
    const clusterEntries = entries.filter(
      (entry) => entry.cluster === cluster && entry.trials > 0 && entry.searchFor === undefined,
    );
    if (clusterEntries.length === 0) return [];
    const trials = pluralize(sum(clusterEntries.map((entry) => entry.trials)), 'trial');
    const time = formatDuration(sum(clusterEntries.map((entry) => entry.trials * entry.length)));
    return [
      `${cluster}: ${trials}, ${time} in total${formatHeartbeatCount(sum(clusterEntries.map((entry) => entry.heartbeats)))}`,
    ];
  });
  const searchTime = sum(entries.map(({ searchFor = 0 }) => searchFor));
  if (searchTime > 0) totals.push(`searches: as many trials as fit into ${formatDuration(searchTime)}`);
  const traces = entries.filter(({ cluster, trials }) => cluster === 'recorded' && trials > 0);
  if (traces.length > 0)
    totals.push(
      `recorded: ${pluralize(traces.length, 'trace')}, ${sum(traces.map((entry) => entry.heartbeats))} heartbeats`,
    );
  const lengthened = describeLengthenedTimes(selected.scenarios);
  if (lengthened !== undefined) totals.push(lengthened);
  if (selected.scenarios.some(({ fitting }) => fitting))
    totals.push('the detectors are fitted first, on simulated trials that these totals leave out');
  const skipped = (selected.skipped ?? []).map(
    ({ title, reason }) => `${title.padEnd(width)}  skipped: ${reason}`,
  );
  return [...lines, ...skipped, '', ...(totals.length > 0 ? totals : ['no trials'])].join('\n');
}

function listAll({ scenarios, traces }: SelectedRunPlan): ListedScenario[] {
  return [...scenarios.map(listScenario), ...traces.map(listTrace)];
}

function listScenario(planned: PlannedScenario): ListedScenario {
  const { planOf, scenario, candidates, cluster, timed } = planned;
  // Trials of a system's model are simulated and finish almost at once, so they are not listed.
  const isListed = ({ pattern }: Pick<Candidate, 'pattern'>): boolean =>
    selectClusterForPattern(cluster, pattern) === cluster;
  // A timed search has too many trials to draw them all, so its first repetition stands for the others.
  const sample = planned.trials.slice(0, timed?.trialsPerRepetition);
  const trials = cluster === 'real' ? sample.filter((trialIndex) => isListed(planOf(trialIndex))) : sample;
  const count = timed ? (trials.length * planned.trials.length) / timed.trialsPerRepetition : trials.length;
  const listedCandidates = candidates.filter(isListed);
  const first = trials.length > 0 ? planOf(trials[0]!) : undefined;
  return {
    ...identifyScenario(planned),
    trials: count,
    trialCount: (scenario.trials * listedCandidates.length) / candidates.length,
    // Unless the trials have their own lengths, use the scenario's, because this shard may have no trial.
    length: first?.hasOwnTimes
      ? sum(trials.map((trialIndex) => planOf(trialIndex).end)) / trials.length
      : sum([scenario.warmup, ...scenario.phases.map((phase) => phase.for)]),
    heartbeats: first && !first.pattern ? Math.round(count * estimateTrialHeartbeats(first)) : 0,
    candidates: listedCandidates.length,
    ...(planned.sample && { sample: planned.sample }),
    ...(timed && { searchFor: timed.time }),
  };
}

/** Builds the list entry for a trace, which counts as one trial. */
function listTrace(planned: PlannedTraceReplay): ListedScenario {
  const { mine, length, heartbeats, candidates } = planned;
  return {
    ...identifyScenario(planned),
    trials: mine ? 1 : 0,
    trialCount: 1,
    length,
    heartbeats: mine ? heartbeats : 0,
    candidates: candidates.length,
  };
}

function identifyScenario({ project, name, title, cluster, virtualTime, seed }: ScenarioIdentity) {
  return {
    project: project ?? null,
    scenario: name,
    title,
    cluster,
    ...(virtualTime && { virtualTime }),
    seed,
  };
}

/** Returns the message that a shard prints when it finishes: what it ran, and how to merge the shards. */
export function describeFinishedShard(
  { index, count }: Shard,
  { scenarios, traces }: SelectedRunPlan,
): string {
  const trials = sum(scenarios.map((planned) => planned.trials.length));
  const replays = traces.filter(({ mine }) => mine).length;
  const parts = [
    ...(trials === 0 ? [] : [pluralize(trials, 'trial')]),
    ...(replays === 0 ? [] : [pluralize(replays, 'trace')]),
  ];
  const content = parts.length === 0 ? 'no trials' : parts.join(' and ');
  return `finished shard ${index} of ${count} (${content}); when all shards are done, run: ${flatlineCommandPrefix()} merge <directory…>`;
}
