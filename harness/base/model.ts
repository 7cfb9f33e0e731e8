/**
 * The vocabulary of flatline, as types. Each section builds on the earlier ones:
 *
 * 1. A cluster has nodes, and links that carry heartbeats.
 * 2. A candidate is a configuration under test, which forms an opinion of each peer.
 * 3. A fault is a list of timed effects on nodes and links.
 * 4. A scenario describes a cluster and its faults, and checks say what its results must satisfy.
 * 5. Planning turns a scenario into trials, in which the time of every fault is fixed.
 *
 * This file imports nothing, so every other file can import it. docs/concepts.md defines the terms for users.
 */
import type { MilderNetworks, ScenarioFit } from './fit.ts';
import type { WriteLossMitigations } from './loss-causes.ts';
import type { ScenarioAdaptation, ScenarioNeed } from './scenario-traits.ts';
import type { RateUnit } from './util/rate.ts';

// Section 1: time, nodes and links.

/** Milliseconds. A point in time is measured from the start of the trial or trace. */
export type Ms = number;

/** The source of time inside a cluster: real time in a live cluster, and virtual time in a simulated one. */
export interface Clock {
  now(): Ms;
  /**
   * Schedules `call` for `time`. It may run late, but never early. Returns a function that cancels the call.
   */
  at(time: Ms, call: () => void): () => void;
}

/** The name of a node, such as `n1`. A node is a process that sends heartbeats, observes others, or both. */
export type NodeId = string;

/** The one-way path that carries heartbeats from a peer to an observer. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
}

/** Returns the name of a link, as in `n1-n2`. */
export function linkName(link: Link): string {
  return `${link.from}-${link.to}`;
}

/** How heartbeats travel: `oneshot` opens a connection for each, and `stream` keeps one open per link. */
export type Transport = 'oneshot' | 'stream';

// Section 2: opinions and candidates, the configurations under test.

/** An observer's opinion of a peer: it either trusts the peer or suspects that the peer is down. */
export type Opinion = 'trust' | 'suspect';

/**
 * An opinion, or `dead`. Detectors have two states, but protocols such as SWIM first suspect a peer and later
 * declare it dead.
 */
export type OpinionState = Opinion | 'dead';

/** Parameters in the syntax of a flag, such as `{ timeout: '500ms' }`, in the order of the label. */
export type WrittenParams = Readonly<Record<string, string>>;

/**
 * A configuration under test: a detector, protocol or system with its parameter values. Each candidate is one
 * row of a report.
 */
export interface Candidate {
  /** The name of the candidate's row, such as `fixed timeout=500ms`. Unique within a scenario. */
  readonly label: string;
  readonly detector: string;
  /**
   * The absolute path of a user's detector, or an ID such as `object:1` if code passed it as an object.
   * Absent for built-in detectors.
   */
  readonly file?: string;
  readonly params: Record<string, unknown>;
  /** The protocol with which the nodes exchange heartbeats (default: each node sends to its observers). */
  readonly pattern?: PatternConfiguration;
  /**
   * The parameters that select this detector or model in a flag (default: none). A trace keeps them only for
   * a model.
   */
  readonly writtenParams?: WrittenParams;
  /** For the model of a system: the system's name or path, such as `akka` for `system:akka`. */
  readonly modelledSystem?: string;
  /** For the model of a real system: the label of that system's row. A model is never chosen as the best. */
  readonly modelOf?: string;
  /**
   * For a model whose times flatline scaled to the scenario's heartbeat interval: the system's own interval.
   */
  readonly scaledFrom?: Ms;
  /**
   * The heartbeat interval of the trials in which the candidate takes part. Set for all candidates of a
   * scenario in which a model runs at an interval of its own.
   */
  readonly interval?: Ms;
  /** For a model: the heartbeat interval that the user's settings give it, if it runs at another one. */
  readonly overriddenInterval?: Ms;
  /** For a model at its own interval: its label before 0.6.0 unscaled it, which a threshold may still name. */
  readonly scaledLabel?: string;
  /** For a fitted detector: its label before fitting, which a threshold may name. */
  readonly writtenLabel?: string;
}

/**
 * The models of systems that run at their own heartbeat interval, instead of being scaled to the scenario's:
 * those whose interval the user set, or also the other models of the same system, as their rivals.
 */
export type UnscaledModels = 'with-set-interval' | 'of-same-system';

/**
 * What the nodes of a trial run: a protocol, a real system, or the model of one. `subject.ts` answers
 * questions about it, and `trace/stored-pattern.ts` converts it to and from its stored form.
 */
export type PatternConfiguration = ProtocolConfiguration | ModelConfiguration | RealSystemConfiguration;

export type RealSystemConfiguration = ClusterSystemConfiguration | ConnectionSystemConfiguration;

interface PatternProperties {
  /** The name with its parameters, such as `swim helpers=1`. Unique within a scenario. */
  readonly label: string;
  readonly name: string;
  /** The absolute path of a user's protocol or system. Absent for built-in ones. */
  readonly file?: string;
  readonly params: Record<string, unknown>;
  /**
   * The parameters that select this protocol or system in a flag (default: none). Traces do not keep them.
   */
  readonly writtenParams?: WrittenParams;
  /**
   * If the nodes have their own failure detection, as in SWIM: whether scoring counts a peer as suspected
   * from the state `suspect`, or only from `dead`. Absent if they only deliver heartbeats to a detector.
   */
  readonly counts?: 'suspect' | 'dead';
  /** Absent if unknown, as in traces from flatline 0.3 and earlier. */
  readonly allowance?: PatternAllowance;
}

/**
 * The longest time that nodes need to trust a peer again once the peer is up and reachable. If they only
 * deliver heartbeats, this is the time until the first heartbeat arrives.
 */
export interface PatternAllowance {
  readonly duration: Ms;
  /** Whether the subject declares no allowance, so that flatline estimated it from the subject's timers. */
  readonly isEstimate: boolean;
}

/** A protocol with its parameter values. */
export interface ProtocolConfiguration extends PatternProperties {
  readonly kind: 'protocol';
}

/** The protocol that carries the simulated heartbeats of a system's model, in a run of real systems. */
export interface ModelConfiguration extends PatternProperties {
  readonly kind: 'model';
  readonly heartbeat: SystemHeartbeat;
}

/** The heartbeat interval and transport of a real system. They replace those of the scenario. */
export type SystemHeartbeat = Pick<ScenarioBody['heartbeat'], 'interval' | 'transport'>;

/**
 * Whether the programs of a real system run as processes, or unchanged in virtual time on a simulated
 * network.
 */
type SystemMode = 'live' | 'virtual';

interface RealSystemProperties extends PatternProperties {
  readonly counts: 'suspect';
  readonly heartbeat: SystemHeartbeat;
}

/**
 * A role that limits which nodes monitor which. All other nodes monitor the `leader`, and the `controller`
 * monitors all other nodes.
 */
export type MonitoringRole = 'leader' | 'controller';

/** A real system whose nodes form a cluster, such as etcd, or a user's system from `defineSystem`. */
export interface ClusterSystemConfiguration extends RealSystemProperties {
  readonly kind: 'cluster';
  readonly mode: SystemMode;
  /** Whether a client writes to the system in this run. */
  readonly hasClient: boolean;
  /** Empty if the system's definition declares none. */
  readonly roles: readonly MonitoringRole[];
  /** Whether a node that shuts down gracefully tells the others, so that they need not suspect it. */
  readonly announcesShutdown: boolean;
  /** The nodes that hand out the system's lease or lock, and have no vote. Absent if there are none. */
  readonly stores?: readonly NodeId[];
  /** The only node that runs another program than the rest, if a user's definition names no store. */
  readonly likelyStore?: NodeId;
  /** Set if the definition has `leads` but no `log`, so that no node has an opinion of another. */
  readonly lacksLog?: true;
  /** The version to start, such as `7.2` (default: the installed version). */
  readonly version?: string;
  /** The settings that prevent or limit lost writes. Absent if none are known. */
  readonly lossMitigations?: WriteLossMitigations;
  /**
   * The message that tells the user that the system runs with its defaults. Set only if the settings file
   * contained no setting that flatline knows.
   */
  readonly defaultsNotice?: string;
}

export type ConnectionEndName = 'server' | 'client';

/** A connection system runs `live` through Toxiproxy, or on the `kernel` network that clusters always use. */
export type ConnectionMode = SystemMode | 'kernel';

/** How a built-in peer answers a ping if the file exports no `answer`. */
export type GuessedAnswer = 'text-pong' | 'binary-pong' | 'empty-object';

/** How the built-in end of a connection system behaves. */
export interface PeerProtocol {
  readonly answer: 'exported' | GuessedAnswer;
  readonly greeting: 'exported' | 'none' | 'empty-object';
  /** False if no ping was seen. The peer then keeps a quiet connection, unless `serverTimeout` is set. */
  readonly expectsHeartbeats: boolean;
  /** Set if no heartbeat was seen, and the built-in server had no answer to the client's first message. */
  readonly ignoresFirstMessage?: true;
  /** Set if the file exports a `path` for the built-in peer. It may hold a token, so it is not stored. */
  readonly hasPath?: true;
  /** The silence after which a built-in server drops a client. Set only if the file states it. */
  readonly serverTimeout?: Ms;
  /** The interval of the `heartbeat` that the file gives a built-in server to send. */
  readonly heartbeatInterval?: Ms;
  /** Set if a page gets no event for the built-in server's heartbeat: a ping frame or an SSE comment. */
  readonly hasHiddenHeartbeat?: true;
  /** Set if the file exports the sample `message` of a built-in server. */
  readonly hasMessage?: true;
}

/** The heartbeat that one end waits for, and the time from the first lost one until that end gives up. */
export interface MeasuredWatcher {
  readonly watcher: ConnectionEndName;
  readonly sender: ConnectionEndName;
  readonly interval: Ms;
  readonly timeout: Ms;
}

/** What the calibration has found out about the heartbeat of a file without `settings`. */
export type MeasuredHeartbeat =
  | { readonly kind: 'no-ping'; readonly watchedFor: Ms; readonly lastMessageAt?: Ms }
  | {
      readonly kind: 'never-gives-up';
      readonly sender: ConnectionEndName;
      readonly interval: Ms;
      readonly watchedFor: Ms;
      /** Set if the kernel, and not the program, ended the connection after this much silence. */
      readonly kernelTimeout?: Ms;
    }
  | {
      readonly kind: 'gives-up';
      readonly sender: ConnectionEndName;
      readonly interval: Ms;
      readonly timeout: Ms;
      /** The silence after which it gives up. Set only if that is longer than the interval plus the timeout. */
      readonly silence?: Ms;
      /** The shorter timeout by which faults are timed. Set if a slow link with other traffic needs one. */
      readonly faultTimeout?: Ms;
      /** The end that has this timeout. Set if it only listens, or if the two ends differ. */
      readonly watcher?: ConnectionEndName;
      /** The other watcher, if it differs. Its timeout is no shorter. */
      readonly other?: MeasuredWatcher;
    }
  /** A watcher gives up, but its heartbeat cannot be told from other traffic. */
  | {
      readonly kind: 'ambiguous';
      /** The longest silence that a watcher bore. */
      readonly silence: Ms;
      /** A cautious value by which faults are timed, and no measurement. */
      readonly timeout: Ms;
    };

/** What only a trial in virtual time can tell about a file. No trial of a run starts with open questions. */
export interface OpenQuestions {
  readonly lacksSettings: boolean;
  /** The ends whose source does not show whether they call `up()`. */
  readonly mayNotReport: readonly ConnectionEndName[];
  /** Set if the server is a watcher only because the file exports no `watchers`, and may never call `up()`. */
  readonly serverMayNotWatch?: true;
}

/** What flatline supplies to the file of a connection system. */
export interface ConnectionSetup {
  /** Set if the client runs in a page. The server is always a Node.js program. */
  readonly environment?: 'browser';
  /** Set if the calibration has found that the ends connect by an event stream, and not by a WebSocket. */
  readonly transport?: 'event-stream';
  /** The end that the file leaves out. */
  readonly builtInPeer?: ConnectionEndName;
  /** The ends that take no port from flatline, and whose addresses are redirected. */
  readonly hardCoded?: readonly ConnectionEndName[];
  /** Set with `builtInPeer`. */
  readonly protocol?: PeerProtocol;
  /** The ends whose connections are observed at their sockets, because they never call `up()`. */
  readonly observed?: readonly ConnectionEndName[];
  /** Set if the observed client reconnects only once the closing handshake that it began has ended. */
  readonly waitsForClose?: true;
  /** Set if the file has no `settings`. */
  readonly measured?: MeasuredHeartbeat;
  /** Set until the calibration has answered them. */
  readonly questions?: OpenQuestions;
}

/** The source of a client `mentions` `offer`, or passes its context on, so that its use is `unknown`. */
export type OfferingHint = 'mentions' | 'unknown';

/** A user's server and its clients. */
export interface ConnectionSystemConfiguration extends RealSystemProperties {
  readonly kind: 'connection';
  readonly mode: ConnectionMode;
  readonly file: string;
  readonly timeout: Ms;
  /** The ends that must detect a dead peer. */
  readonly watchers: readonly ConnectionEndName[];
  readonly clients: number;
  /** How long a client may take to come back. Set only if the file declares it. */
  readonly recoveryLimit?: Ms;
  /** Absent if the source of the client shows that it never calls `offer()`. */
  readonly offering?: OfferingHint;
  /** The ends that are commands instead of functions. */
  readonly commands: readonly ConnectionEndName[];
  /** Set if a command reports a lost connection by its exit. */
  readonly exitsWhenDown?: true;
  /** Absent if flatline supplies nothing. */
  readonly setup?: ConnectionSetup;
}

// The kinds of cluster on which trials run: live, simulated or a real system.

/**
 * What the nodes of a cluster are: flatline's own processes (`live`), a simulation in virtual time
 * (`simulated`), or the processes of a real system (`real`).
 */
export type ClusterKind = 'live' | 'simulated' | 'real';

/**
 * Returns the kind of cluster on which a protocol's trials run. That is the run's own kind, with one
 * exception: in a run of real systems, the model of each system is simulated.
 */
export function selectClusterForPattern(
  cluster: ClusterKind,
  pattern: PatternConfiguration | undefined,
): ClusterKind {
  return pattern?.kind === 'model' ? 'simulated' : cluster;
}

/**
 * Returns the scenario with the protocol's own heartbeat interval and transport, if the protocol has them.
 */
export function applyPatternHeartbeat(
  scenario: Scenario,
  pattern: PatternConfiguration | undefined,
): Scenario {
  if (!pattern || pattern.kind === 'protocol') return scenario;
  return { ...scenario, heartbeat: { ...scenario.heartbeat, ...pattern.heartbeat } };
}

/** Where heartbeats come from: a cluster, or a recorded trace that is replayed. */
export type HeartbeatOrigin = ClusterKind | 'recorded';

/**
 * A feature that a cluster must support to run a fault, such as killing a node or reordering heartbeats. Live
 * clusters lack some of these features.
 */
export type ClusterCapability =
  | 'kill'
  | 'pause'
  | 'sleep'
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
  | 'clock'
  | 'wall-clock'
  | 'traffic'
  | 'middlebox'
  | 'while-up'
  | 'close-call'
  | 'call'
  | 'page';

// Section 3: faults, and their effects on nodes and links.

/**
 * What a fault does to the heartbeats on a link, beyond the link's normal delay. Several impairments of one
 * link add up.
 */
export interface LinkImpairment {
  readonly delay?: Ms;
  /** A random addition to the delay, drawn uniformly between −jitter and +jitter. */
  readonly jitter?: Ms;
  /** The probability that a heartbeat is lost, independently of all others. */
  readonly loss?: number;
  readonly cut?: PartitionMode;
  /** The bandwidth limit, in kilobytes (1000 bytes) per second. */
  readonly rate?: number;
  /** Set if the link resets every connection that carries a heartbeat. */
  readonly reset?: true;
  /** Random delays and duplicates, drawn independently for each heartbeat. The delays add up. */
  readonly draws?: readonly RandomImpairment[];
  readonly middlebox?: MiddleboxAction;
  /** Set if the impairment applies only while the client of the link has reported a connection as up. */
  readonly whileUp?: true;
}

/** What a load balancer, a proxy or a NAT does to TCP connections. None that it has touched works again. */
export type MiddleboxAction =
  /** Takes over open and new connections. `close` sends a FIN, and `hang` only acknowledges data. */
  | { readonly does: 'close' | 'hang' }
  /** Answers new connections with 502, or refuses them if the link has carried no plain HTTP. */
  | { readonly does: 'bad-gateway' }
  /** Drops all further packets of the connections that are open. */
  | { readonly does: 'forget' }
  /** Forgets each connection that has carried no packet for `idle`. */
  | { readonly does: 'expire'; readonly idle: Ms }
  /** Sends a FIN to both ends of each connection that has carried no data for `idle`. */
  | { readonly does: 'close-idle'; readonly idle: Ms }
  /** Lets `skip` messages pass, delivers half of the next one, and then ends the open connections. */
  | { readonly does: 'truncate'; readonly ending: ConnectionEnding; readonly skip?: number };

export type ConnectionEnding = 'reset' | 'close' | 'forget';

/** What a middlebox has done to a connection. After any of these, it carries nothing more. */
export type ConnectionFate = ConnectionEnding | 'hang';

/**
 * How a partition treats heartbeats: `drop` loses them, `hold` delivers them in a burst after the heal, and
 * `refuse` closes and refuses connections.
 */
type PartitionMode = 'drop' | 'hold' | 'refuse';

/** A delay or a duplicate that hits a random fraction of the heartbeats on a link. */
export interface RandomImpairment {
  /** Whether the heartbeat itself is delayed, or a copy of it is delivered later. */
  readonly adds: 'delay' | 'copy';
  /** The fraction of heartbeats that are affected, from 0 to 1. */
  readonly share: number;
  /** The distribution of the delay, in the syntax of `parseDistribution`. */
  readonly law: string;
}

/**
 * One thing that a fault does to a cluster. `effects.ts` interprets effects for planning, scoring and
 * reports.
 */
export type FaultEffect =
  | {
      readonly kind: 'impairment';
      readonly links: readonly Link[];
      readonly impairment: LinkImpairment;
      /** Set if each link is impaired independently. By default, all of the links fail together. */
      readonly independent?: true;
    }
  /**
   * The node crashes. The crash comes up to one heartbeat interval later than planned, unless `exact` is set.
   * Peers see the node's sockets close, unless `silent` makes the crash a host failure. If `grace` is set,
   * the node is first asked to shut down, and is killed after that much time. It is asked with SIGTERM, or
   * with `callsClose`, by a call of the function that its `client` or `server` has returned.
   */
  | {
      readonly kind: 'down';
      readonly node: NodeId;
      readonly exact?: true;
      readonly silent?: true;
      readonly grace?: Ms;
      /** With `if-returned`, a node without that function gets SIGTERM, and close() itself is not under test. */
      readonly callsClose?: true | 'if-returned';
      /** Set if the node's directory is emptied before the restart. */
      readonly losesState?: true;
    }
  /** With `asleep`, the node's monotonic clock and its network stop too. */
  | { readonly kind: 'paused'; readonly node: NodeId; readonly asleep?: true }
  /** One of the node's processes is killed, while its other processes keep running. */
  | { readonly kind: 'process'; readonly node: NodeId; readonly process: string }
  | { readonly kind: 'stalled'; readonly node: NodeId }
  | { readonly kind: 'busy'; readonly cores: number }
  /** The node handles each message and timer after a delay drawn from the distribution `law`. */
  | { readonly kind: 'slow'; readonly node: NodeId; readonly law: string }
  /**
   * The node's clock is wrong. It jumps forward by `ahead` milliseconds until the effect ends. It also drifts
   * by `ppm` parts per million, and keeps the accumulated drift afterwards.
   */
  | { readonly kind: 'clock'; readonly node: NodeId; readonly ahead: Ms; readonly ppm: number }
  /** The node's wall clock is `by` milliseconds ahead, or behind if negative. Its timers are not affected. */
  | { readonly kind: 'wall-clock'; readonly node: NodeId; readonly by: Ms }
  | ({ readonly kind: 'traffic'; readonly node: NodeId } & ApplicationTraffic)
  /** The application calls a function of its client. */
  | { readonly kind: 'call'; readonly node: NodeId; readonly callee: Callee }
  | ({ readonly kind: 'page'; readonly node: NodeId } & PageFault);

/**
 * The name of an offered function, or its position from 1, counted round. The name `close` means the function
 * that the client has returned.
 */
export type Callee = string | number;

/** What a browser does to a client that runs in a page. */
export interface PageFault {
  /** A frozen page is also hidden. `offline` only tells the page, and leaves its link to another effect. */
  readonly condition: 'hidden' | 'frozen' | 'offline';
  /** For a hidden page: the time from hiding to one of the wake-ups of its throttled timers (default: 0). */
  readonly wakeUp?: Ms | undefined;
}

/** The application messages that a node sends on its connections, besides its heartbeats. */
export interface ApplicationTraffic {
  /** The size of each message. */
  readonly bytes: number;
  /** The steady rate, in messages per second. 0 if the node sends only the burst. */
  readonly perSecond: number;
  /** The number of messages that are sent at once when the traffic starts. */
  readonly burst: number;
}

/**
 * An effect with its start and end time. Planning turns each fault into fault events before the trial starts.
 */
export interface FaultEvent {
  readonly fault: string;
  readonly from: Ms;
  /** The time at which the effect ends; Infinity if it lasts until the end of the trial. */
  readonly until: Ms;
  readonly effect: FaultEffect;
  /**
   * Set if the fault targets the leader of a real system, which is unknown during planning. The plan names
   * this node as a placeholder, and the effect moves to the current leader if there is a leader.
   */
  readonly leaderInsteadOf?: NodeId;
  /** Set if the fault targets a follower of a real system, which is unknown during planning too. */
  readonly follower?: FollowerTarget;
}

/** How a follower is chosen when a fault starts. */
export interface FollowerTarget {
  /** The placeholder that the plan names. In a recorded trial, it is the node that was struck. */
  readonly insteadOf: NodeId;
  /** The nodes that are no stores. The last counts as the leader while none is known. */
  readonly among: readonly NodeId[];
  /** The position of the fault's entry among those that target a follower. */
  readonly turn: number;
}

/**
 * Says whether an observer should trust or suspect a peer that is paused or partitioned. This is the
 * scenario's `truth` key. A crashed peer must always be suspected.
 */
export interface TruthPolicy {
  readonly paused: Opinion;
  readonly partitioned: Opinion;
  /**
   * How long a subject may keep suspecting a peer that is up and reachable again (default: derived from the
   * subject).
   */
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

// Section 4: scenarios, as users write them.

/**
 * The content of a scenario file, with all defaults filled in. docs/reference/scenario-keys.md describes each
 * key.
 */
export interface ScenarioBody {
  readonly $schema?: string | undefined;
  readonly name?: string | undefined;
  readonly description: string;
  readonly hint?: string | undefined;
  readonly topology:
    | { readonly shape: 'star'; readonly senders: number }
    | { readonly shape: 'all-to-all'; readonly nodes: number }
    /**
     * The nodes of a real system. In a fault's target, `observer` means the first node, and `senders` all
     * other nodes. `watchers` is set for a connection system, whose nodes are `server` and its clients.
     */
    | {
        readonly shape: 'members';
        readonly nodes: number;
        readonly watchers?: readonly NodeId[];
        /** Set for a system with stores. They are then `observers`, and all other nodes are `senders`. */
        readonly stores?: readonly NodeId[];
      };
  readonly groups: Readonly<Record<string, string[]>>;
  readonly heartbeat: {
    readonly interval: Ms;
    /** The protocols to compare, as names or paths with optional parameters. */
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
  /**
   * If false, flatline never lengthens the scenario's phases and faults to suit a slow real system or a
   * longer heartbeat interval.
   */
  readonly stretch?: boolean | undefined;
  /** The request timeouts of the clients that write to a real system. */
  readonly patience?: readonly Ms[] | undefined;
  /** The interval between the writes of each of these clients, unless it is the default. */
  readonly pace?: Ms | undefined;
  /** The number of clients of a connection system, in place of its own. Only the clients then watch. */
  readonly clients?: number | undefined;
  readonly simulatedOnly?: boolean | undefined;
  readonly needs?: readonly ScenarioNeed[] | undefined;
  readonly adapt?: readonly ScenarioAdaptation[] | undefined;
  readonly advice?: boolean | undefined;
  readonly buildsOn?: readonly string[] | undefined;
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
  /** Set if the chaos rules apply. Each trial then draws its own faults, unless `kinds` is empty. */
  readonly chaos?:
    | {
        readonly detection?: Ms | undefined;
        readonly recovery?: Ms | undefined;
        readonly kinds?: readonly string[] | undefined;
        readonly trial?: number | undefined;
        readonly search?: string | undefined;
        readonly aim?: AimTarget | undefined;
      }
    | undefined;
  readonly trials: number;
  readonly observe?: Ms | undefined;
  readonly thresholds: Readonly<Record<string, ThresholdBody | ThresholdBody[]>>;
  /** The delay distributions of a simulated cluster, in the syntax of `parseDistribution`. */
  readonly simulated: { readonly delay: string; readonly lag: string; readonly restart: string };
  readonly seed: number;
  readonly lateness: number;
  readonly delivery: { readonly tolerance: number };
}

/**
 * The exchange at whose steps a search aims its faults. For `close`, the fault is the client's own close().
 * `call` and `give-up` call its offered functions, and `event` fires the events of its page.
 */
export type AimTarget = 'handshake' | 'heartbeat' | 'reconnect' | 'close' | 'call' | 'give-up' | 'event';

interface ExpectedOpinion {
  nodes: string | string[];
  by: 'any' | 'majority' | 'all';
  within?: Ms | undefined;
}

type ThresholdBody = string | { limit: string; level: 'fail' | 'warn'; abortOnFail: boolean };

/** A validated scenario, with its name and the file that it came from. */
export interface Scenario extends ScenarioBody {
  readonly name: string;
  /** The path of the scenario file, or `scenario "name"` if code passed the scenario as an object. */
  readonly file: string;
  /**
   * A hash of all fault events. Set if the scenario uses faults from the user's files, whose code is not part
   * of the scenario.
   */
  readonly faultEvents?: string;
  /**
   * The durations of the scenario's phases and faults after flatline lengthened them for a slow real system.
   * Set only if a threshold or a rule then lengthened them further. `compare` identifies the scenario
   * by these durations, so that a baseline still applies after a threshold changes.
   */
  readonly timesWithoutLimits?: ScenarioTimes;
  /**
   * The faults as the scenario file gives them, or gave them when it was released. Set only if `--interval`
   * or a later release changed them. `compare` uses this field to recognise the same scenario.
   */
  readonly writtenFaults?: Pick<ScenarioBody, 'background' | 'phases'>;
  /** Set if the scenario gives a connection system its recovery limit, in place of its allowance. */
  readonly recoveryLimit?: Ms;
  /** The parts of a trial that the recovery limit has added. Absent if there are none. */
  readonly addedForRecovery?: readonly { readonly from: Ms; readonly until: Ms }[];
  /** Set if a real system runs a built-in scenario, which advice must not ask the user to edit. */
  readonly isBuiltIn?: true;
  /** Set if the scenario also runs for an end that cannot send its traffic. */
  readonly hasOptionalTraffic?: true;
  /** Set if `--network` replays a trace. */
  readonly replaysTrace?: true;
  /** How much of that trace the trials replay. Absent before 0.7.0. */
  readonly recording?: RecordingCoverage;
}

/** How the trials of a scenario cover the trace of `--network`. */
export interface RecordingCoverage {
  /** Identifies the recorded delays. */
  readonly hash: string;
  /** The recorded time, summed over all links. */
  readonly length: Ms;
  /** The recorded time for which there are too few trials. */
  readonly unreached: Ms;
  /** The gaps that are too long for a trial. */
  readonly skippedGaps: { readonly count: number; readonly longest: Ms };
  /** The trials of each configuration that replay the recording once. */
  readonly trialsPerPass: number;
  /** How many times the trials have room for the recording. At least 1. */
  readonly passes: number;
  /** When false positives count: in all passes only if the scenario's own faults can cause some. */
  readonly counts: 'first pass' | 'all passes';
}

/**
 * The fields of a scenario that contain durations. flatline lengthens these durations if a real system needs
 * more time to detect a crash.
 */
export type ScenarioTimes = Pick<ScenarioBody, 'warmup' | 'rewarm' | 'background' | 'phases'>;

// Checks: the thresholds and expectations that the results of a scenario must satisfy.

/** The unit of a metric. `share` is a fraction from 0 to 1. */
export type MetricUnit = 'ms' | '1/h' | 'count' | 'share' | '1/s' | 'B/s' | 'us' | 'B' | 'MB' | 'h';

/** The properties of a metric that are needed to parse a threshold on it. */
export interface ThresholdMetricInfo {
  /** A one-sentence definition of the metric. */
  readonly definition: string;
  readonly unit: MetricUnit;
  /**
   * Whether lower or higher values of the metric are better. A threshold must be an upper limit for `lower`
   * and a lower limit for `higher`. For `neither`, both are allowed.
   */
  readonly better: 'lower' | 'higher' | 'neither';
  /**
   * The aggregates that a threshold can apply: a quantile such as `p(99)`, or the mean. Empty if the metric
   * is a single value.
   */
  readonly aggregates: readonly ('p' | 'avg')[];
}

/** How a threshold reduces many values to one: by their mean, or by a quantile (0.99 for `p(99)`). */
export type ThresholdAggregate = 'avg' | { readonly quantile: number };
export type ThresholdOperator = '<' | '<=' | '>' | '>=';

/** The condition of a threshold, such as `p(99) < 1s`. */
export interface ThresholdCondition {
  readonly aggregate?: ThresholdAggregate;
  readonly op: ThresholdOperator;
  /** The limit, in the unit of the metric. */
  readonly value: number;
  readonly unit: MetricUnit;
  /** The unit in which a limit on an hourly rate was written, unless it is an hour. */
  readonly rateUnit?: RateUnit;
  /** The one-sided confidence needed to pass or fail. With less, the check is inconclusive. */
  readonly confidence: number;
}

/**
 * The tags that restrict a threshold to some detectors, one phase or one cause of false positives, as in
 * `false_positive_rate{detector:phi}`.
 */
export interface ThresholdTags {
  /** The label of one row, or the name of a detector to select all of its rows. */
  readonly detector?: string;
  readonly phase?: string;
  readonly cause?: 'clean' | 'stall' | 'partition';
}

/** A limit on a metric, such as `false_positive_rate: < 5/h`. */
export interface Threshold extends ThresholdCondition {
  /** The ID of the metric, such as `false_positive_rate`. */
  readonly metric: string;
  readonly tags: ThresholdTags;
  /** The threshold as written, such as `false_positive_rate{detector:phi} < 0.5/h`. */
  readonly text: string;
  readonly level: 'fail' | 'warn';
  /** Whether the scenario ends as soon as the threshold has failed. */
  readonly abortOnFail: boolean;
  /**
   * Set if the threshold comes from the config file and applies to many scenarios. Some of those scenarios
   * may not measure the threshold's metric.
   */
  readonly shared?: true;
  /** Set if the limit is timed for one configuration of a sweep: the label of that configuration. */
  readonly configuration?: string;
  /** The key path of the threshold in its file, starting with `thresholds`. */
  readonly path: readonly (string | number)[];
}

/** A rule that specific nodes must be suspected or trusted by a certain time in a phase. */
export interface Expectation {
  readonly phase: string;
  readonly opinion: 'suspect' | 'trust';
  readonly nodes: readonly NodeId[];
  readonly by: 'any' | 'majority' | 'all';
  /** The time in the trial from which the observers must hold the opinion. */
  readonly from: Ms;
  /** The time in the trial until which the observers must hold the opinion. */
  readonly until: Ms;
  /** The expectation in words, such as `n1 suspected by all within 2s`. */
  readonly text: string;
  readonly level: 'fail' | 'warn';
  /** Set if the times are those of one configuration of a sweep: the label of that configuration. */
  readonly configuration?: string;
  /** Set if `nodes` holds a placeholder for the node that a fault on this target strikes in each trial. */
  readonly movingTarget?: 'leader' | 'follower' | 'coordinator';
  /** Set for a rule, which takes its nodes and times from the faults of each trial. */
  readonly rule?: TrialRule;
  /** The key path of the expectation in the scenario file. */
  readonly path: readonly (string | number)[];
}

/** How long a subject may trust a dead peer, and how long after the last fault it may suspect a live one. */
export interface ChaosBounds {
  readonly detection: Ms;
  readonly recovery: Ms;
}

const CHAOS_RULE_NAMES = ['detection', 'recovery', 'stability'] as const;

/** A rule of a chaos search, with the bounds of the configuration to which it applies. */
export interface ChaosRule {
  readonly name: (typeof CHAOS_RULE_NAMES)[number];
  readonly bounds: ChaosBounds;
}

export const CONNECTION_RULE_NAMES = [
  'no-crash',
  'no-collateral-damage',
  'no-dead-connection',
  'heartbeats-continue',
  'one-connection',
  'no-leak',
  'no-storm',
  'stays-closed',
  'clean-shutdown',
  'send-settles',
  'session-restored',
  'steady-calls',
  'idle-traffic',
  'retry-jitter',
  'backoff-capped',
  'backoff-resets',
  'connect-deadline',
] as const;

/** A rule on what the programs of a connection system do. It holds in every scenario. */
export interface ConnectionRule {
  readonly name: (typeof CONNECTION_RULE_NAMES)[number];
}

const LEADERSHIP_RULE_NAMES = [
  'leader-elected',
  'single-leader',
  'single-owner',
  'one-leader-per-term',
  'majority-elected',
  'leader-agreed',
  'leader-steps-down',
] as const;

/** A rule on the leaders of a cluster that declares `leads`. It holds in every scenario. */
export interface LeadershipRule {
  readonly name: (typeof LEADERSHIP_RULE_NAMES)[number];
  /** How long the cluster may have no leader, or several. `single-owner` permits no such time. */
  readonly within: Ms;
  /** Set if a step of a wall clock is no excuse. Otherwise it counts as a fault for as long as it is large. */
  readonly holdsDuringClockSteps?: true;
}

const TRUST_RULE_NAMES = ['suspicion-ends'] as const;

/** A rule on the suspicions of a cluster. It holds in every scenario. */
export interface TrustRule {
  readonly name: (typeof TRUST_RULE_NAMES)[number];
  /** How long a node may go on suspecting a peer that is up and reachable. */
  readonly allowance: Ms;
  readonly lacksTrustPattern?: true;
}

/** A rule that holds in every scenario, and that is among the checks only if it was violated. */
export type Invariant = ConnectionRule | LeadershipRule | TrustRule;

export const INVARIANT_NAMES: readonly Invariant['name'][] = [
  ...CONNECTION_RULE_NAMES,
  ...LEADERSHIP_RULE_NAMES,
  ...TRUST_RULE_NAMES,
];

export type TrialRule = ChaosRule | Invariant;

/** In the order of a scenario's checks. */
export const RULE_NAMES: readonly TrialRule['name'][] = [...CHAOS_RULE_NAMES, ...INVARIANT_NAMES];

export function isChaosRule<Rule extends TrialRule>(rule: Rule | undefined): rule is Rule & ChaosRule {
  return rule !== undefined && 'bounds' in rule;
}

export function isConnectionRule<Rule extends TrialRule>(
  rule: Rule | undefined,
): rule is Rule & ConnectionRule {
  return CONNECTION_RULE_NAMES.some((name) => name === rule?.name);
}

export function isTrustRule<Rule extends TrialRule>(rule: Rule | undefined): rule is Rule & TrustRule {
  return TRUST_RULE_NAMES.some((name) => name === rule?.name);
}

export function isLeadershipRule<Rule extends TrialRule>(
  rule: Rule | undefined,
): rule is Rule & LeadershipRule {
  return rule !== undefined && 'within' in rule;
}

export function isInvariant<Rule extends TrialRule>(rule: Rule | undefined): rule is Rule & Invariant {
  return rule !== undefined && !isChaosRule(rule);
}

/**
 * A fault that a chaos search drew. `at` counts from the end of the warm-up. All other keys besides `for` are
 * written as in a scenario file.
 */
export interface ChaosFault {
  readonly fault: string;
  readonly at: Ms;
  /** Absent if the fault lasts until the trial ends. */
  readonly for?: Ms;
  readonly [setting: string]: unknown;
}

/** The place where the user wrote a threshold or an expectation, for messages about it. */
export interface WithSourceLocation {
  /** The source location: `file:line:column`, or `file, key` for a JavaScript or TypeScript module. */
  readonly where: string;
}

/** The thresholds and expectations against which the results of a scenario are checked. */
export interface ScenarioChecks {
  readonly thresholds: readonly (Threshold & WithSourceLocation)[];
  readonly expectations: readonly (Expectation & WithSourceLocation)[];
  /** The names of the checks, and the IDs of the other warnings, that fail instead of warning. */
  readonly failingWarnings?: readonly string[];
}

// Section 5: the plans of trials, and the scenarios of a run.

/** The name of the implicit phase of a scenario that has no `phases`. */
export const IMPLICIT_PHASE_NAME = 'main';

/** A named part of a trial with its own faults. Its times are measured from the start of the trial. */
export interface PlannedPhase {
  readonly name: string;
  readonly from: Ms;
  readonly until: Ms;
  /** Whether the phase counts towards the results. */
  readonly score: boolean;
}

/** Everything that will happen in one trial, fixed in advance. Time 0 is the start of the warm-up. */
export interface TrialPlan {
  readonly scenario: Scenario;
  /** The position of the trial in its scenario, counted from 0. */
  readonly trialIndex: number;
  readonly seed: number;
  /**
   * The nodes of the cluster. Each node's first heartbeat is due at its `offset`, and further heartbeats
   * follow every interval.
   */
  readonly nodes: readonly { readonly id: NodeId; readonly offset: Ms }[];
  readonly links: readonly Link[];
  readonly phases: readonly PlannedPhase[];
  readonly faultEvents: readonly FaultEvent[];
  readonly end: Ms;
  /** The protocol of this trial. Absent if each node simply sends to its observers. */
  readonly pattern?: PatternConfiguration;
  /**
   * The position of the trial among those of its protocol or `interval`, counted from 0. Trials with the same
   * number have the same faults and random numbers.
   */
  readonly repetition?: number;
  /** Set if only the candidates with this `interval` take part. It is also the interval of `scenario`. */
  readonly interval?: Ms;
  /** Set if `scenario`, `phases`, `end` and the faults are timed for this trial's configuration alone. */
  readonly hasOwnTimes?: true;
  /** Set if the links replay a recording: the spans that add nothing of it, and count no false positives. */
  readonly uncounted?: readonly { readonly from: Ms; readonly until: Ms }[];
  /** How long programs run between being ready and time 0, so that faults meet another phase of their heartbeat. */
  readonly headStart?: Ms | undefined;
  /** The faults that a chaos search drew for this trial, and the longest bounds among its subjects. */
  readonly chaos?: { readonly faults: readonly ChaosFault[]; readonly bounds: ChaosBounds };
}

/** How flatline changed the times of a user's scenario. */
export interface ScenarioStretch {
  /** `withheld` means that the times apply as written, although flatline 0.6.0 stretched them. */
  readonly kind: 'all' | 'crashes' | 'withheld';
  /** For `crashes`, the factor of the shortest crash. */
  readonly factor: number;
}

/**
 * Identifies a scenario within a run, which can run the same file in several projects and with several seeds.
 */
export interface ScenarioIdentity {
  /**
   * An ID that is unique within the run and valid as a file name: `crash`, `nightly.crash`,
   * `nightly.crash.s43`.
   */
  readonly id: string;
  /** The display name, such as `nightly › crash, seed 43`. */
  readonly title: string;
  /** The project in `flatline.config.ts` to which the scenario belongs. */
  readonly project?: string;
  /** The scenario's name, which defaults to its file name. */
  readonly name: string;
  /** Where the heartbeats came from, such as a live or a simulated cluster. */
  readonly cluster: HeartbeatOrigin;
  /** Set if the programs of a real system were simulated. `cluster` is then `real`. */
  readonly virtualTime?: true;
  /** The seed for all random numbers. */
  readonly seed: number;
  /** The command that reproduces this scenario. */
  readonly again: string;
  /**
   * Set if this scenario reruns a simulated scenario on real processes, as a cross-check: the ID of that
   * simulated scenario. Only the simulated results decide which configuration is the best. If a suite runs
   * shorter scenarios live, those and their simulations all have the ID of the suite's first scenario.
   */
  readonly repeats?: string;
  /** Set for a cross-check whose faults are deliberately worse than those to which the budget applies. */
  readonly isHarsher?: true;
  /**
   * Set if the run tests this scenario at several heartbeat intervals. `written` is the interval in the
   * scenario file.
   */
  readonly sweep?: { readonly intervals: readonly Ms[]; readonly written: Ms };
  /**
   * Set if the run or a model overrode the scenario's heartbeat interval. If crashes had to last longer to be
   * detectable at the new interval, `minCrashLength` is their new minimum duration.
   */
  readonly retimed?: { readonly minCrashLength?: Ms };
  /** Set only for a user's scenario. */
  readonly stretch?: ScenarioStretch;
  /** The false-positive budget per link-hour, if the run set one. */
  readonly budget?: number;
  /** The unit in which reports show false-positive rates, unless it is an hour. Stored rates are per hour. */
  readonly rateUnit?: RateUnit;
  /** Set if the run fitted its detectors to the budget. */
  readonly fit?: ScenarioFit;
  /** Set if the detectors have the values of a preset, such as `standard`, and could have been fitted. */
  readonly usesPreset?: true;
  /** Set if the scenario has durations in allowances, as those of the suite `cluster` do. */
  readonly isTimedForCluster?: true;
}

/**
 * Returns the kind of cluster as the user chose it and as reports name it: programs in virtual time are
 * `simulated`.
 */
export function getReportedOrigin({
  cluster,
  virtualTime,
}: Pick<ScenarioIdentity, 'cluster' | 'virtualTime'>): HeartbeatOrigin {
  return virtualTime ? 'simulated' : cluster;
}

/** The seed of a scenario that does not set one. The value is arbitrary. */
export const DEFAULT_SEED = 42;

/** Returns a copy of a scenario with only the fields of `ScenarioIdentity`. */
export function pickScenarioIdentity<C extends HeartbeatOrigin>({
  id,
  title,
  project,
  name,
  cluster,
  virtualTime,
  seed,
  again,
  repeats,
  isHarsher,
  sweep,
  retimed,
  stretch,
  budget,
  rateUnit,
  fit,
  usesPreset,
  isTimedForCluster,
}: ScenarioIdentity & { readonly cluster: C }): ScenarioIdentity & { readonly cluster: C } {
  return {
    id,
    title,
    ...(project !== undefined && { project }),
    name,
    cluster,
    ...(virtualTime && { virtualTime }),
    ...(isTimedForCluster && { isTimedForCluster }),
    seed,
    again,
    ...(repeats !== undefined && { repeats }),
    ...(isHarsher && { isHarsher }),
    ...(sweep && { sweep }),
    ...(retimed && { retimed }),
    ...(stretch && { stretch }),
    ...(budget !== undefined && { budget }),
    ...(rateUnit && { rateUnit }),
    ...(fit && { fit }),
    ...(usesPreset && { usesPreset }),
  };
}

/**
 * The trials of a scenario. Plans are built on demand, because all plans of a long run would take too much
 * memory.
 */
export interface PlannedTrials {
  /** The indexes of the trials to run, in order: all of them, or those of one shard. */
  readonly trials: readonly number[];
  /** Builds the plan of a trial. Every call with the same index returns an equal plan. */
  planOf(trialIndex: number): TrialPlan;
}

/** Builds the plans of all trials at once. Suitable only for a small number of trials. */
export function buildAllTrialPlans({ trials, planOf }: PlannedTrials): TrialPlan[] {
  return trials.map(planOf);
}

/** Wraps plans that are already in memory as `PlannedTrials`. */
export function toPlannedTrials(plans: readonly TrialPlan[]): PlannedTrials {
  const byIndex = new Map(plans.map((plan) => [plan.trialIndex, plan]));
  return { trials: [...byIndex.keys()], planOf: (trialIndex) => byIndex.get(trialIndex)! };
}

/** A system to which a scenario cannot apply, while it does apply to another system of the run. */
export interface SkippedRow {
  /** The label of the system's configuration. */
  readonly row: string;
  /** Why the scenario cannot apply. */
  readonly reason: string;
  /** Set if the system was skipped during planning, and not because of what a trial showed. */
  readonly hasNoTrials?: true;
}

/**
 * A scenario that is ready to run: its trials are planned and its candidates are resolved. `scenario.trials`
 * counts the trials of all shards.
 */
export interface PlannedScenario extends ScenarioIdentity, PlannedTrials {
  readonly cluster: ClusterKind;
  readonly scenario: Scenario;
  readonly candidates: readonly Candidate[];
  /** The models that were not scaled. Absent if there are none, or if the scenario was read from a trace. */
  readonly unscaledModels?: UnscaledModels;
  /** The reasons why some of the requested protocols do not run. */
  readonly leftOut?: readonly string[];
  /** The systems to which the scenario turned out not to apply. `candidates` has only the others. */
  readonly skippedRows?: readonly SkippedRow[];
  /** Warnings about the settings file of the real systems. */
  readonly settingsWarnings?: readonly string[];
  /**
   * The factor by which the scenario's times were stretched, so that a real system has time to detect a crash
   * (default: 1).
   */
  readonly stretched?: number;
  /** The maximum number of trials that run at the same time (default: depends on the number of CPU cores). */
  readonly jobs?: number;
  readonly checks: ScenarioChecks;
  /** Set if the scenario draws its faults. Absent if the scenario was read back from a trace. */
  readonly chaos?: ChaosPlanner;
  /** Set if a search runs for a time. `trials` is then only the most that it may run. */
  readonly timed?: TimedSearchPlan;
  /** Set until the detectors have been fitted. Until then, `candidates` have only what the user wrote. */
  readonly fitting?: PendingFit;
}

/** What fitting needs from the loader of a scenario. */
export interface PendingFit {
  /** Settings that run unchanged beside the fitted ones, such as a detector's defaults. */
  readonly references: readonly Candidate[];
  readonly milder: MilderNetworks;
  readonly hasRecurringFaults: boolean;
  /** Whether the user has set the scenario's trials or its observed time. */
  readonly hasGivenLength: boolean;
  /** The scenario as a command names it. */
  readonly argument: string;
  /** Plans simulated trials for tuning. They share no random numbers with the trials for ranking. */
  planTuning(request: TuningRequest): Promise<PlannedScenario>;
  /** Plans the scenario itself with more trials. */
  planRanking(trials: number): Promise<PlannedScenario>;
  describeCommand(changes: FitCommandChanges): string;
}

export interface TuningRequest {
  readonly purpose: 'tuning' | 'held out';
  readonly trials: number;
  readonly hasRarerFaults?: true;
}

/** How a suggested command differs from the command that fits the scenario. */
export interface FitCommandChanges {
  /** Further scenarios to name. */
  readonly others?: readonly PendingFit[];
  /** The detectors to run without fitting, as arguments of `-d`. */
  readonly detectors?: readonly string[] | undefined;
  /** The time to simulate. */
  readonly simulate?: Ms;
}

export interface TimedSearchPlan {
  /** The real time in which trials may start. */
  readonly time: Ms;
  /** The number of trials that share their faults, one for each configuration that needs its own. */
  readonly trialsPerRepetition: number;
  /** Plans the same search as `--trials` would. */
  withRepetitions(count: number): Promise<PlannedScenario>;
}

/** Plans variants of the trials of a chaos search. */
export interface ChaosPlanner {
  /** Returns the time after the warm-up by which all drawn faults of a trial have ended. */
  getWindow(trialIndex: number): Ms;
  /** Draws one more fault for a trial. `at` must lie within its window. */
  drawFault(trialIndex: number, at: Ms): ChaosFault;
  /** Plans a trial with other faults and the same random numbers. Leaves out faults that conflict. */
  planWith(trialIndex: number, faults: readonly ChaosFault[]): TrialPlan;
}

/** One part of a run that is split across several machines. `index` counts from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/**
 * Decides whether a scenario should end early, because a threshold with `abortOnFail` has failed.
 * @param completed the number of trials that have run
 * @param look how many times this function has been called for the scenario, including this call
 */
export type EarlyStopCheck = (completed: number, look: number) => Promise<boolean>;

/** The record of a scenario that ended early, because a threshold with `abortOnFail` had failed. */
export interface EarlyStop {
  /** The threshold, as written. */
  readonly condition: string;
  /** The label of the row that failed the threshold. */
  readonly row: string;
  /** The number of trials that had run when the scenario ended. */
  readonly trials: number;
}
