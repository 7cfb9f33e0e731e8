/** What happened in a trial: when nodes lived, when faults were in force, and how a trace file describes that. */
import {
  changesClock,
  linksCutBy,
  nodeCrashedBy,
  nodeStalledBy,
  strikesHost,
  strikesLinks,
} from '../base/effects.ts';
import {
  type ClusterKind,
  clusterFor,
  type Effect,
  type FaultEvent,
  linkName,
  type Ms,
  type NodeId,
  type PlannedTrials,
  scenarioFor,
  type TrialPlan,
} from '../base/model.ts';
import type { Span } from './timeline.ts';
import type {
  About,
  FaultChange,
  FaultRecord,
  Life,
  LinkMessages,
  Mark,
  NodeHistory,
  Observation,
  RecordedTrial,
  TracedRun,
  Trial,
  Truth,
} from './trace.ts';

/** A fault event without a recorded end lasted to the end of the trial. */
export function recordFaults(
  changes: readonly FaultChange[],
  faultEvents: readonly FaultEvent[],
  end: Ms,
): FaultRecord[] {
  const ends = new Map(
    changes.filter(({ change }) => change === 'ended').map((change) => [change.faultEvent, change]),
  );
  return changes
    .filter(({ change }) => change === 'began')
    .map(({ faultEvent, before, after }) => {
      const { from, until } = faultEvents[faultEvent]!;
      const ended = ends.get(faultEvent);
      return {
        faultEvent,
        began: [before, after],
        ended: ended ? [ended.before, ended.after] : [end, end],
        faultLateness: { began: after - from, ended: ended && ended.after - until },
      };
    });
}

/**
 * In so many simulated trials, flatline also checks itself: whether faults had their effect, and whether scoring works. A bug would show in
 * the first ones, because all trials run the same code.
 */
const CHECKED_TRIALS = 3;

export function checksItself(
  { trialIndex, repetition = trialIndex }: TrialPlan,
  cluster: ClusterKind,
): boolean {
  return cluster === 'live' || repetition < CHECKED_TRIALS;
}

interface CrashInstant {
  /** The kill signal was surely sent by then. */
  readonly at: Ms;
  /** It may have been sent up to this long before. */
  readonly bracket: Ms;
}

/** Crashes of each node in order: the k-th crash ends its k-th life. */
export function crashInstants(
  { plan }: Pick<RecordedTrial, 'plan'>,
  records: readonly FaultRecord[],
): Map<NodeId, CrashInstant[]> {
  const crashes = new Map<NodeId, CrashInstant[]>();
  for (const { faultEvent, began } of records) {
    const node = nodeCrashedBy(plan.faultEvents[faultEvent]!.effect);
    if (node === undefined) continue;
    crashes.set(
      node,
      [...(crashes.get(node) ?? []), { at: began[1], bracket: began[1] - began[0] }].sort(
        (a, b) => a.at - b.at,
      ),
    );
  }
  return crashes;
}

/** When faults paused a node or blocked its event loop, including faults that were cut short. */
export function standstillsOf(
  { plan }: Pick<RecordedTrial, 'plan'>,
  records: readonly FaultRecord[],
  node: NodeId,
): Span[] {
  return records
    .filter(({ faultEvent }) => nodeStalledBy(plan.faultEvents[faultEvent]!.effect) === node)
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] }));
}

/** Histories of simulated nodes. They start at 0, restart exactly when a crash ends, and are never late. */
export function simulatedNodes(
  header: Pick<RecordedTrial, 'plan'>,
  records: readonly FaultRecord[],
  end: Ms,
): NodeHistory[] {
  const crashes = crashInstants(header, records);
  const restarts = new Map<string, Ms[]>();
  for (const { faultEvent, ended, faultLateness } of records) {
    const node = nodeCrashedBy(header.plan.faultEvents[faultEvent]!.effect);
    if (node === undefined || faultLateness.ended === undefined) continue;
    restarts.set(
      node,
      [...(restarts.get(node) ?? []), ended[1]].sort((a, b) => a - b),
    );
  }
  // once for all nodes: a large cluster has many records
  const standstills = records.filter(
    ({ faultEvent }) => nodeStalledBy(header.plan.faultEvents[faultEvent]!.effect) !== undefined,
  );
  return header.plan.nodes.map(({ id }) => {
    const lives = [0, ...(restarts.get(id) ?? [])].map((from, incarnation): Life => {
      const crash = crashes.get(id)?.[incarnation];
      return { incarnation, from, until: crash?.at ?? end, crashed: crash !== undefined, bracket: 0 };
    });
    return { id, lives, stalls: standstillsOf(header, standstills, id), lags: [], usage: [] };
  });
}

/** A fault that changes clocks does so in one of them, if it ever does. */
const MOST_SEARCHED = 1000;

/** What the trace of a scenario says about itself. */
export function aboutRun({ cluster, scenario, engine }: TracedRun, { trials, planOf }: PlannedTrials): About {
  const { seed } = planOf(trials[0]!);
  const what = `scenario ${scenario.name}, seed ${seed}`;
  const live = cluster !== 'simulated';
  const clocksOff = trials
    .slice(0, MOST_SEARCHED)
    .some((index) => planOf(index).faultEvents.some(({ effect }) => changesClock(effect)));
  return {
    name: scenario.name,
    interval: scenario.heartbeat.interval,
    sendTimes: 'stamped',
    clock: live
      ? 'monotonic clock of one host, shared by senders and observers; 0 is the start of the warm-up'
      : `simulated time${clocksOff ? ', without the clock faults of individual nodes' : ''}; 0 is the start of the warm-up`,
    ...(clocksOff && { clocksOff }),
    origin: live ? `recorded by flatline: ${what}, through ${engine.name}` : `simulated by flatline: ${what}`,
    seed,
  };
}

// How a trace file describes a trial, besides its heartbeats.

/** Only what differs from trial to trial, and only nodes to which something happened. */
export interface TrialDescription {
  readonly trial?: Pick<
    RecordedTrial,
    | 'end'
    | 'faultRecords'
    | 'nodes'
    | 'harnessLags'
    | 'traffic'
    | 'opened'
    | 'quietPairs'
    | 'silentPairs'
    | 'undeclaredBytes'
    | 'peakMessages'
    | 'product'
  > & {
    readonly plan: Pick<
      TrialPlan,
      'trialIndex' | 'seed' | 'nodes' | 'faultEvents' | 'pattern' | 'repetition'
    >;
  };
  /** What happened, for whole trials from elsewhere. Otherwise the trace has it in sections of its own. */
  readonly events?: Pick<Trial, 'truth' | 'marks'>;
  /** By observation, when the observer did not run. Absent if it always ran. */
  readonly stalls?: readonly (readonly Span[])[];
}

export function describeTrial(trial: Trial): TrialDescription {
  const { observations, truth, marks } = trial;
  return {
    ...(isRecorded(trial) ? { trial: describeRecorded(trial) } : { events: { truth, marks } }),
    ...(observations.some(({ stalls }) => stalls.length > 0) && {
      stalls: observations.map(({ stalls }) => stalls),
    }),
  };
}

function describeRecorded(trial: RecordedTrial): Required<TrialDescription>['trial'] {
  const { plan, end, faultRecords, nodes, harnessLags, traffic, opened, ...others } = trial;
  const { quietPairs, silentPairs, undeclaredBytes, peakMessages, product } = others;
  const { trialIndex, seed, nodes: schedule, faultEvents, pattern, repetition } = plan;
  return {
    plan: {
      trialIndex,
      seed,
      nodes: schedule,
      faultEvents,
      ...(pattern && { pattern }),
      ...(repetition !== undefined && { repetition }),
    },
    end,
    faultRecords,
    nodes: nodes.filter((node) => !isUneventful(node, end.end)),
    harnessLags,
    traffic,
    opened,
    ...(quietPairs !== undefined && { quietPairs }),
    ...(silentPairs && { silentPairs }),
    ...(undeclaredBytes !== undefined && { undeclaredBytes }),
    ...(peakMessages !== undefined && { peakMessages }),
    ...(product && { product }),
  };
}

export function restoreTrial(
  { trial, events }: TrialDescription,
  run: TracedRun | undefined,
  observations: readonly Observation[],
  others: readonly LinkMessages[],
): Trial | RecordedTrial {
  if (!trial || !run)
    return { observations, truth: restoreTruth(events?.truth ?? []), marks: events?.marks ?? [] };
  const { plan, nodes, end, ...rest } = trial;
  const known = new Map(nodes.map((node) => [node.id, node]));
  // JSON turns Infinity, the end of a fault that lasts as long as the trial, into null
  const faultEvents = plan.faultEvents.map((event) => ({
    ...event,
    until: event.until ?? Number.POSITIVE_INFINITY,
  }));
  const { links, phases, length } = run;
  const scenario = scenarioFor(run.scenario, plan.pattern);
  const recorded: RecordedTrial = {
    ...rest,
    cluster: clusterFor(run.cluster, plan.pattern),
    plan: { ...plan, faultEvents, scenario, links, phases, end: length },
    end,
    nodes: plan.nodes.map(({ id }) => known.get(id) ?? uneventful(id, end.end)),
    observations,
    ...(plan.pattern && others.length > 0 && { messages: others }),
    unheard: plan.pattern ? [] : others.map(({ link, lost }) => ({ link, ...lost })),
    truth: [],
    marks: [],
  };
  return recorded;
}

/** JSON turns Infinity into null. */
export function restoreTruth(truth: readonly Truth[]): Truth[] {
  return truth.map((one) => ({ ...one, until: one.until ?? Number.POSITIVE_INFINITY }));
}

function uneventful(id: NodeId, end: Ms): NodeHistory {
  const life: Life = { incarnation: 0, from: 0, until: end, crashed: false, bracket: 0 };
  return { id, lives: [life], stalls: [], lags: [], usage: [] };
}

function isUneventful({ lives, stalls, lags, usage }: NodeHistory, end: Ms): boolean {
  const [life] = lives;
  return (
    lives.length === 1 &&
    stalls.length + lags.length + usage.length === 0 &&
    life!.from === 0 &&
    life!.until === end &&
    !life!.crashed
  );
}

// The same facts for people and other programs.

export function isRecorded(trial: Trial): trial is RecordedTrial {
  return 'plan' in trial;
}

/** What really happened to nodes and links, in order. */
export function truthIn(trial: Trial): readonly Truth[] {
  if (!isRecorded(trial)) return trial.truth;
  const { plan, faultRecords, nodes, end } = trial;
  const ofNodes = nodes.flatMap(({ id: node, lives, stalls }) => [
    ...lives.flatMap(({ crashed, until }, i): Truth[] =>
      crashed ? [{ cause: 'crash', node, from: until, until: lives[i + 1]?.from ?? end.end }] : [],
    ),
    ...stalls.map((stall): Truth => ({ cause: 'stall', node, ...stall })),
  ]);
  const partitions = faultRecords.flatMap(({ faultEvent, began, ended }) =>
    linksCutBy(plan.faultEvents[faultEvent]!.effect).map(
      (link): Truth => ({ cause: 'partition', link, from: began[0], until: ended[0] }),
    ),
  );
  return [...ofNodes, ...partitions].sort((a, b) => a.from - b.from);
}

/** Phases and faults on the time axis, in order. */
export function marksIn(trial: Trial): readonly Mark[] {
  if (!isRecorded(trial)) return trial.marks;
  const { plan, faultRecords, end } = trial;
  const phases = plan.phases.map(({ name, from }) => ({ at: from, text: `phase ${name}` }));
  const faults = faultRecords.flatMap(({ faultEvent, began, ended, faultLateness }) => {
    const { fault, effect } = plan.faultEvents[faultEvent]!;
    const text = `${fault}, ${formatTarget(effect)}`;
    const over = faultLateness.ended !== undefined;
    return [{ at: began[0], text }, ...(over ? [{ at: ended[1], text: `end of ${text}` }] : [])];
  });
  return [...phases, ...faults].filter(({ at }) => at <= end.end).sort((a, b) => a.at - b.at);
}

const MAX_NAMED_LINKS = 3;

function formatTarget(effect: Effect): string {
  if (strikesHost(effect)) return 'the whole host';
  if (!strikesLinks(effect)) return effect.node;
  const names = effect.links.map(linkName);
  const more = names.length - MAX_NAMED_LINKS;
  return `${names.slice(0, MAX_NAMED_LINKS).join(' ')}${more > 0 ? ` and ${more} more` : ''}`;
}
