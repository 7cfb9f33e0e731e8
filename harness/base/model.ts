/** The vocabulary of flatline, from time and nodes up to planned scenarios. It imports nothing, so every file can import it. */

/** Milliseconds. A point in time is measured from the start of the trial or trace. */
export type Ms = number;

/** Time inside a cluster, which is virtual if the cluster is simulated. */
export interface Clock {
  now(): Ms;
  /** Calls back at that time or later, never before. Returns a function that cancels. */
  at(time: Ms, call: () => void): () => void;
}

/** A node is a process that sends heartbeats, observes others, or both. */
export type NodeId = string;

/** Carries heartbeats in one direction. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
}

export function linkName(link: Link): string {
  return `${link.from}-${link.to}`;
}

/** `oneshot` opens a connection for each heartbeat; `stream` keeps one open per link. */
export type Transport = 'oneshot' | 'stream';

/** What an observer should think of a peer. */
export type Opinion = 'trust' | 'suspect';

/** What an observer thinks of a peer. Detectors know two states; protocols such as SWIM suspect before they declare a peer dead. */
export type OpinionState = Opinion | 'dead';

/** What is judged: a detector with its settings. It is one row of every table. */
export interface Candidate {
  /** Unique within a scenario, for example `fixed timeout=500ms`. */
  readonly label: string;
  readonly detector: string;
  /** Absolute path of a user's detector, or `object:1` for one that code passed as an object; absent if it is built in. */
  readonly file?: string;
  readonly params: Record<string, unknown>;
  /** How the nodes that it judges exchange heartbeats (default: each node sends to its observers). */
  readonly pattern?: PatternUse;
  /** It is no setting to choose, but what flatline's model says of the product in the row with this label. */
  readonly modelOf?: string;
}

/** A heartbeat pattern with its settings. A real system is one that decides by itself. */
export interface PatternUse {
  /** Unique within a scenario, for example `swim helpers=1`. */
  readonly label: string;
  readonly name: string;
  /** Absolute path of a user's pattern; absent if it is built in. */
  readonly file?: string;
  readonly params: Record<string, unknown>;
  /** The opinion that counts, if the pattern decides by itself. Otherwise, detectors judge what nodes hear. */
  readonly counts?: 'suspect' | 'dead';
  /**
   * The longest time that it needs to trust, or to hear from, a peer that is up and reachable again. Absent if that is unknown, as in
   * traces of flatline 0.3 and earlier.
   */
  readonly allowance?: Ms;
  /** The pattern declares no allowance, so flatline estimated it from its timers. */
  readonly isAllowanceEstimate?: true;
  /** Set if these are the processes of a real system, which has this name. */
  readonly isProduct?: true;
  /** Set if its settings file yielded no value: the sentence that says so. */
  readonly defaultsNotice?: string;
  /** The real system has no client that writes. */
  readonly lacksClient?: true;
  /** The one to start, as `7.2` (default: what is there). */
  readonly version?: string;
  /** Its members notice the crash of their leader, and of no other one. */
  readonly judgesLeader?: true;
  /** Each crash is noticed by one of its members, as by a controller. */
  readonly oneJudges?: true;
  /** A member that shuts down gracefully tells the others, so they need not suspect it. */
  readonly announcesShutdown?: true;
  /** Real systems and their models have heartbeats of their own (default: as the scenario says). */
  readonly heartbeat?: Pick<ScenarioBody['heartbeat'], 'interval' | 'transport'>;
}

/**
 * A cluster is the nodes and links that faults act on: processes of flatline (live), a simulation in virtual time, or the processes of a
 * product (real).
 */
export type ClusterKind = 'live' | 'simulated' | 'real';

/** Where the trials of a pattern run. Beside real products, their models are simulated. */
export function clusterFor(cluster: ClusterKind, pattern: PatternUse | undefined): ClusterKind {
  return cluster === 'real' && !pattern?.isProduct ? 'simulated' : cluster;
}

/** The scenario as the nodes of a pattern see it. */
export function scenarioFor(scenario: Scenario, pattern: PatternUse | undefined): Scenario {
  if (!pattern?.heartbeat) return scenario;
  return { ...scenario, heartbeat: { ...scenario.heartbeat, ...pattern.heartbeat } };
}

/** Where heartbeats come from: a cluster, or a recorded trace that is replayed. */
export type Origin = ClusterKind | 'recorded';

/** What a fault may need from a cluster. Live clusters lack some of these. */
export type Capability =
  | 'kill'
  | 'pause'
  | 'process'
  | 'stall'
  | 'busy'
  | 'delay'
  | 'loss'
  | 'drop'
  | 'hold'
  | 'refuse'
  | 'bandwidth'
  | 'fine-bandwidth'
  | 'reset'
  | 'delay-law'
  | 'duplicate'
  | 'reorder'
  | 'slow'
  | 'clock';

/** What a link does to heartbeats besides its normal delay. Several impairments of one link add up. */
export interface Impairment {
  readonly delay?: Ms;
  /** Added to the delay: uniform between −jitter and +jitter. */
  readonly jitter?: Ms;
  /** Probability of losing a heartbeat, independent of all others. */
  readonly loss?: number;
  readonly cut?: Cut;
  /** Kilobytes (1000 bytes) per second. */
  readonly rate?: number;
  /** Resets every connection that carries a heartbeat. */
  readonly reset?: true;
  /** Drawn for each heartbeat, independent of one another. Their delays add up. */
  readonly draws?: readonly RandomImpairment[];
}

/** `drop` loses heartbeats, `hold` delivers them in a burst afterwards, `refuse` closes and refuses connections. */
type Cut = 'drop' | 'hold' | 'refuse';

export interface RandomImpairment {
  /** Delays the heartbeat, or delivers a copy of it later. */
  readonly adds: 'delay' | 'copy';
  /** Share of heartbeats that it affects, from 0 to 1. */
  readonly share: number;
  /** Distribution of that time, as `parseDistribution` reads it. */
  readonly law: string;
}

/** One thing that a fault does to a cluster. What it means to planning, scoring and reports is in effects.ts. */
export type Effect =
  | {
      readonly kind: 'impairment';
      readonly links: readonly Link[];
      readonly impairment: Impairment;
      /** It strikes each link by itself. Otherwise, all of them fail together. */
      readonly independent?: true;
    }
  /**
   * It begins up to one heartbeat interval later than planned, unless it is exact. Peers see closed sockets, unless it is silent: then the
   * whole machine is down. With `grace`, the node is asked to end, and is killed after that time.
   */
  | {
      readonly kind: 'down';
      readonly node: NodeId;
      readonly exact?: true;
      readonly silent?: true;
      readonly grace?: Ms;
    }
  | { readonly kind: 'paused'; readonly node: NodeId }
  /** One of its processes is killed, and the others go on. */
  | { readonly kind: 'process'; readonly node: NodeId; readonly process: string }
  | { readonly kind: 'stalled'; readonly node: NodeId }
  | { readonly kind: 'busy'; readonly cores: number }
  /** Each message and each timer of the node takes a time from that distribution. */
  | { readonly kind: 'slow'; readonly node: NodeId; readonly law: string }
  /** The clock is ahead by that much until the effect ends. It also gains `ppm`, and keeps what it gained. */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly ahead: Ms; readonly ppm: number };

/** An effect with its time. A fault is a list of fault events, fixed before the trial starts. */
export interface FaultEvent {
  readonly fault: string;
  readonly from: Ms;
  /** Infinity if it lasts until the trial ends. */
  readonly until: Ms;
  readonly effect: Effect;
  /** In a real system, it strikes whoever leads at that moment instead of this node, if anybody does. */
  readonly leaderInsteadOf?: NodeId;
}

/** The right opinion of a peer that is paused or cut off. A crashed peer must always be suspected. */
export interface TruthPolicy {
  readonly paused: Opinion;
  readonly partitioned: Opinion;
  /** How long a subject may go on suspecting a peer that is up and reachable (default: follows from the subject). */
  readonly allowance?: Ms | undefined;
}

/** A fault as a scenario describes it: its targets, its times, and its own parameters. */
export interface FaultSpec {
  readonly fault: string;
  readonly node?: string | string[];
  readonly from?: string | string[];
  readonly to?: string | string[];
  readonly ways?: 'one' | 'both';
  readonly at: Ms;
  readonly for?: Ms | { mean: Ms };
  readonly every?: Ms | { mean: Ms };
  readonly times?: number;
  readonly [param: string]: unknown;
}

/** The content of a scenario file, with all defaults filled in. */
export interface ScenarioBody {
  readonly $schema?: string | undefined;
  readonly name?: string | undefined;
  readonly description: string;
  readonly topology:
    | { readonly shape: 'star'; readonly senders: number }
    | { readonly shape: 'all-to-all'; readonly nodes: number }
    /** The members of a real system. The first one is `observer`, all others are `senders`. */
    | { readonly shape: 'members'; readonly nodes: number };
  readonly groups: Readonly<Record<string, string[]>>;
  readonly heartbeat: {
    readonly interval: Ms;
    /** Names or paths, with settings. Each is compared with the others. */
    readonly pattern: readonly string[];
    readonly transport: Transport;
    readonly bytes: number;
  };
  readonly truth: TruthPolicy;
  readonly detectors?:
    | readonly {
        readonly use: string;
        readonly with: Readonly<Record<string, unknown>>;
        readonly grid: Readonly<Record<string, readonly unknown[]>>;
      }[]
    | undefined;
  readonly warmup: Ms;
  readonly rewarm?: Ms | undefined;
  /** With a real system. */
  readonly stretch?: boolean | undefined;
  /** Of its clients. */
  readonly patience?: readonly Ms[] | undefined;
  readonly background: FaultSpec[];
  readonly phases: readonly {
    readonly name: string;
    readonly for: Ms;
    readonly score: boolean;
    readonly faults: FaultSpec[];
    readonly expect: {
      suspected?: ExpectedOpinion | undefined;
      trusted?: ExpectedOpinion | undefined;
      level: 'fail' | 'warn';
    }[];
  }[];
  readonly trials: number;
  readonly observe?: Ms | undefined;
  readonly thresholds: Readonly<Record<string, ThresholdBody | ThresholdBody[]>>;
  /** Distributions, as `parseDistribution` reads them. */
  readonly simulated: { readonly delay: string; readonly lag: string; readonly restart: string };
  readonly seed: number;
  readonly lateness: number;
  readonly delivery: { readonly tolerance: number };
}

interface ExpectedOpinion {
  nodes: string | string[];
  by: 'any' | 'majority' | 'all';
  within?: Ms | undefined;
}

type ThresholdBody = string | { limit: string; level: 'fail' | 'warn'; abortOnFail: boolean };

/** A valid scenario. */
export interface Scenario extends ScenarioBody {
  readonly name: string;
  /** Its path; `scenario "name"` if code passed it as an object. */
  readonly file: string;
  /** A hash of all fault events, if some come from fault files: the scenario does not contain those. */
  readonly faultEvents?: string;
  /**
   * Set if a limit on detection time stretched it further than its system needs. These times identify it in `compare`, so that a
   * baseline still fits after a threshold has changed.
   */
  readonly timesWithoutLimits?: ScenarioTimes;
  /** Set if `--interval` moved or lengthened its faults. These identify it in `compare`, at any interval. */
  readonly writtenFaults?: Pick<ScenarioBody, 'background' | 'phases'>;
}

/** The fields that are stretched for a real system. */
export type ScenarioTimes = Pick<ScenarioBody, 'warmup' | 'rewarm' | 'background' | 'phases'>;

/** The unit of a metric. A share is a number from 0 to 1. */
export type Unit = 'ms' | '1/h' | 'count' | 'share' | '1/s' | 'B/s' | 'us' | 'B' | 'MB' | 'h';

/** What a threshold needs to know of its metric. */
export interface LimitedMetric {
  /** How it is defined, in a sentence. */
  readonly definition: string;
  readonly unit: Unit;
  /** The threshold is an upper limit if lower is better, a lower limit if higher is better, and either if neither is. */
  readonly better: 'lower' | 'higher' | 'neither';
  /** Ways to combine many values into one: a quantile such as `p(99)`, or the mean. Empty if the metric is a single figure. */
  readonly aggregates: readonly ('p' | 'avg')[];
}

/** `p(99)` is the quantile 0.99. */
export type Aggregate = 'avg' | { readonly quantile: number };
export type Operator = '<' | '<=' | '>' | '>=';

/** The condition of a threshold, such as `p(99) < 1s`. */
export interface Expression {
  readonly aggregate?: Aggregate;
  readonly op: Operator;
  /** In the unit of the metric. */
  readonly value: number;
  readonly unit: Unit;
  /** One-sided confidence that a verdict needs; without it the check is inconclusive. */
  readonly confidence: number;
}

/** Restricts a threshold to some detectors, one phase or one cause. */
export interface Tags {
  /** The label of a row, or the name of a detector for all its rows. */
  readonly detector?: string;
  readonly phase?: string;
  readonly cause?: 'clean' | 'stall' | 'partition';
}

/** A limit on a metric that a run must keep. */
export interface Threshold extends Expression {
  /** Its id in the table of metrics. */
  readonly metric: string;
  readonly tags: Tags;
  /** As written: `false_positive_rate{detector:phi} < 0.5/h`. */
  readonly text: string;
  readonly level: 'fail' | 'warn';
  /** Ends the scenario as soon as the threshold has failed. */
  readonly abortOnFail: boolean;
  /** A configuration sets it for all its scenarios, so some of them may have nothing for it to judge. */
  readonly shared?: true;
  /** Its place in the file, starting with `thresholds`. */
  readonly path: readonly (string | number)[];
}

/** Nodes that must be suspected or trusted by some time. */
export interface Expectation {
  readonly phase: string;
  readonly opinion: 'suspect' | 'trust';
  readonly nodes: readonly NodeId[];
  readonly by: 'any' | 'majority' | 'all';
  /** The observers must hold this opinion from here … */
  readonly from: Ms;
  /** … to here, in the time of the trial. */
  readonly until: Ms;
  /** `n1 suspected by all within 2s`. */
  readonly text: string;
  readonly level: 'fail' | 'warn';
  /** Its place in the file. */
  readonly path: readonly (string | number)[];
}

export interface Placed {
  /** `file:line:column`; `file, key` in a module. */
  readonly where: string;
}

/** Everything that the result of a scenario is checked against. */
export interface Checks {
  readonly thresholds: readonly (Threshold & Placed)[];
  readonly expectations: readonly (Expectation & Placed)[];
}

/** A part of a trial with its own faults. */
export interface PlannedPhase {
  readonly name: string;
  readonly from: Ms;
  readonly until: Ms;
  /** Whether it counts towards the figures. */
  readonly score: boolean;
}

/** One repetition of a scenario. Time 0 is the start of the warm-up. */
export interface TrialPlan {
  readonly scenario: Scenario;
  /** From 0. */
  readonly trialIndex: number;
  readonly seed: number;
  /** Heartbeats of a node are due at `offset`, and every interval from there. */
  readonly nodes: readonly { readonly id: NodeId; readonly offset: Ms }[];
  readonly links: readonly Link[];
  readonly phases: readonly PlannedPhase[];
  readonly faultEvents: readonly FaultEvent[];
  readonly end: Ms;
  /** Absent if each node just sends to its observers. */
  readonly pattern?: PatternUse;
  /** Counts the trials of its pattern from 0. Those with the same number have the same faults and random numbers. */
  readonly repetition?: number;
}

/** Identifies a scenario within a run, which can run the same file in several projects and with several seeds. */
export interface ScenarioId {
  /** An ID that is unique within the run and valid as a file name: `crash`, `nightly.crash`, `nightly.crash.s43`. */
  readonly id: string;
  /** The display name, such as `nightly › crash, seed 43`. */
  readonly title: string;
  /** The project in `flatline.config.ts` to which the scenario belongs. */
  readonly project?: string;
  /** The scenario's name, which defaults to its file name. */
  readonly name: string;
  /** Where the heartbeats came from, such as a live or a simulated cluster. */
  readonly cluster: Origin;
  /** The seed for all random numbers. */
  readonly seed: number;
  /** The command that reproduces this scenario. */
  readonly again: string;
  /**
   * For a live cross-check: the ID of the simulated scenario that it repeats. The simulated results select the best
   * configuration.
   */
  readonly repeats?: string;
  /**
   * Set if the run tests this scenario at several heartbeat intervals. `written` is the interval in the scenario
   * file.
   */
  readonly sweep?: { readonly intervals: readonly Ms[]; readonly written: Ms };
  /**
   * Set if the run overrode the scenario's heartbeat interval. `minCrashLength` is set if crashes were lengthened
   * as a result.
   */
  readonly retimed?: { readonly minCrashLength?: Ms };
  /** The false-positive budget per link-hour, if the run set one. */
  readonly budget?: number;
}

/** The seed of scenarios that name none. */
export const DEFAULT_SEED = 42;

/** Drops all fields that do not belong to the identity. */
export function identityOf<C extends Origin>({
  id,
  title,
  project,
  name,
  cluster,
  seed,
  again,
  repeats,
  sweep,
  retimed,
  budget,
}: ScenarioId & { readonly cluster: C }): ScenarioId & { readonly cluster: C } {
  return {
    id,
    title,
    ...(project !== undefined && { project }),
    name,
    cluster,
    seed,
    again,
    ...(repeats !== undefined && { repeats }),
    ...(sweep && { sweep }),
    ...(retimed && { retimed }),
    ...(budget !== undefined && { budget }),
  };
}

/** Trials with their plans. Each plan is made when somebody asks for it, because all plans of a long run would take too much memory. */
export interface PlannedTrials {
  /** Their indexes, in order: those of all trials, or of a shard. */
  readonly trials: readonly number[];
  /** The same each time. */
  planOf(trialIndex: number): TrialPlan;
}

/** All at once, for few trials. */
export function plansOf({ trials, planOf }: PlannedTrials): TrialPlan[] {
  return trials.map(planOf);
}

/** Trials whose plans are in memory anyway. */
export function plannedBy(plans: readonly TrialPlan[]): PlannedTrials {
  const byIndex = new Map(plans.map((plan) => [plan.trialIndex, plan]));
  return { trials: [...byIndex.keys()], planOf: (trialIndex) => byIndex.get(trialIndex)! };
}

/** A scenario that is ready to run: trials planned, detectors resolved. `scenario.trials` counts the trials of all shards. */
export interface PlannedScenario extends ScenarioId, PlannedTrials {
  readonly cluster: ClusterKind;
  readonly scenario: Scenario;
  readonly candidates: readonly Candidate[];
  /** Why some heartbeat patterns do not run. */
  readonly leftOut?: readonly string[];
  /** About the settings file of its real systems. */
  readonly settingsWarnings?: readonly string[];
  /** How many times as long everything takes as the scenario says, so that a real system has time to notice (default: once). */
  readonly stretched?: number;
  /** Most trials to run at once (default: depends on the processor cores). */
  readonly jobs?: number;
  readonly checks: Checks;
}

/** One part of a run that several machines share. `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * Decides whether a scenario can end early.
 * @param completed number of trials that have run
 * @param look how often this was decided before, plus 1
 */
export type EarlyStopCheck = (completed: number, look: number) => Promise<boolean>;

/** A scenario ended early because a threshold with `abortOnFail` had failed. */
export interface EarlyStop {
  /** The threshold, as written. */
  readonly condition: string;
  /** The row that failed it. */
  readonly row: string;
  /** Number of trials that had run. */
  readonly trials: number;
}
