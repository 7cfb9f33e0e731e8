/** What `run --list` prints, and a shard at its end. */
import { type Candidate, clusterFor, type PlannedScenario, type Shard } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { commandLine } from '../../base/util/host.ts';
import { pluralize } from '../../base/util/text.ts';
import { clusters } from '../../run/cluster/cluster.ts';
import type { PlannedRecording } from '../../run/recorded.ts';
import { describeLengthenedCrashes } from '../../run/scenario/at-interval.ts';
import type { Selected } from '../config/select.ts';
import { heartbeatsOf } from '../config/shards.ts';

interface ListedScenario {
  readonly project: string | null;
  readonly scenario: string;
  readonly title: string;
  readonly cluster: string;
  readonly seed: number;
  /** In this shard. */
  readonly trials: number;
  /** In all shards. */
  readonly trialCount: number;
  /** Length of one trial, ms. */
  readonly length: number;
  /** Approximate, in all trials of this shard; 0 with heartbeat patterns, which say for themselves what they send. */
  readonly heartbeats: number;
  readonly candidates: number;
}

export function listAsJson(selected: Selected): string {
  return JSON.stringify(listAll(selected));
}

function loadOf(heartbeats: number): string {
  return heartbeats === 0 ? '' : `, about ${heartbeats} heartbeats`;
}

/** A line for each scenario, and one for each cluster. */
export function listAsText(selected: Selected): string {
  const all = listAll(selected);
  const width = Math.max(0, ...all.map(({ title }) => title.length));
  const lines = all.map(({ title, cluster, seed, trials, trialCount, length, heartbeats, candidates }) => {
    const settings = pluralize(candidates, 'configuration');
    if (cluster === 'recorded') {
      const content =
        trials > 0 ? `${formatDuration(length)} recorded, ${heartbeats} heartbeats` : 'in another shard';
      return `${title.padEnd(width)}  ${content}, ${settings}`;
    }
    const count = trials === trialCount ? `${trials}` : `${trials} of ${trialCount}`;
    const time = `${formatDuration(length)} of ${cluster === 'simulated' ? 'simulated' : 'real'} time`;
    return `${title.padEnd(width)}  ${count} × ${time}${loadOf(heartbeats)}, ${settings}, seed ${seed}`;
  });
  const totals = Object.keys(clusters).flatMap((cluster) => {
    const own = all.filter((one) => one.cluster === cluster && one.trials > 0);
    if (own.length === 0) return [];
    const trials = pluralize(sum(own.map((one) => one.trials)), 'trial');
    const time = formatDuration(sum(own.map((one) => one.trials * one.length)));
    return [`${cluster}: ${trials}, ${time} in total${loadOf(sum(own.map((one) => one.heartbeats)))}`];
  });
  const traces = all.filter(({ cluster, trials }) => cluster === 'recorded' && trials > 0);
  if (traces.length > 0)
    totals.push(
      `recorded: ${pluralize(traces.length, 'trace')}, ${sum(traces.map((one) => one.heartbeats))} heartbeats`,
    );
  const lengthened = describeLengthenedCrashes(selected.scenarios);
  if (lengthened !== undefined) totals.push(lengthened);
  return [...lines, '', ...(totals.length > 0 ? totals : ['no trials'])].join('\n');
}

function listAll({ scenarios, traces }: Selected): ListedScenario[] {
  return [...scenarios.map(listScenario), ...traces.map(listTrace)];
}

function listScenario(planned: PlannedScenario): ListedScenario {
  const { planOf, scenario, candidates, cluster } = planned;
  // models of real systems take moments
  const isListed = ({ pattern }: Pick<Candidate, 'pattern'>): boolean =>
    clusterFor(cluster, pattern) === cluster;
  const trials = cluster === 'real' ? planned.trials.filter((one) => isListed(planOf(one))) : planned.trials;
  const settings = candidates.filter(isListed);
  const first = trials.length > 0 ? planOf(trials[0]!) : undefined;
  return {
    ...nameOf(planned),
    trials: trials.length,
    trialCount: (scenario.trials * settings.length) / candidates.length,
    // a shard may have none of its trials
    length: sum([scenario.warmup, ...scenario.phases.map((phase) => phase.for)]),
    heartbeats: first && !first.pattern ? Math.round(trials.length * heartbeatsOf(first)) : 0,
    candidates: settings.length,
  };
}

/** A trace counts as one trial. */
function listTrace(planned: PlannedRecording): ListedScenario {
  const { mine, length, heartbeats, candidates } = planned;
  return {
    ...nameOf(planned),
    trials: mine ? 1 : 0,
    trialCount: 1,
    length,
    heartbeats: mine ? heartbeats : 0,
    candidates: candidates.length,
  };
}

function nameOf({ project, name, title, cluster, seed }: PlannedScenario | PlannedRecording) {
  return { project: project ?? null, scenario: name, title, cluster, seed };
}

/** What a shard tells when it is over. */
export function describeShard({ index, count }: Shard, { scenarios, traces }: Selected): string {
  const trials = sum(scenarios.map((one) => one.trials.length));
  const replays = traces.filter(({ mine }) => mine).length;
  const parts = [
    ...(trials === 0 ? [] : [pluralize(trials, 'trial')]),
    ...(replays === 0 ? [] : [pluralize(replays, 'trace')]),
  ];
  const content = parts.length === 0 ? 'no trials' : parts.join(' and ');
  return `finished shard ${index} of ${count} (${content}); when all shards are done, run: ${commandLine()} merge <directory…>`;
}
