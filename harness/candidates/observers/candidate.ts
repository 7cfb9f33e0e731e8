/** Decides whether a user's monitor or observer is replayed, or gets trials of its own. */
import { inspect } from 'node:util';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate, ObserverConfiguration } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import { DetectorRefusal, InexactReplayRefusal } from '../monitors/refusal.ts';
import { allowDeferredWork } from '../monitors/supply.ts';
import { findWrittenTime, getDetectionCeiling } from '../traits/timeout.ts';
import type { ObserverSubject } from './host.ts';
import { findHostingObstacle } from './replan.ts';
import { classifyReplay, type Replayability } from './replayability.ts';
import { type RehearsedObserver, rehearseObserver } from './traits.ts';
import { hostTurns } from './virtual-observer.ts';

/** A larger cluster would make the rehearsal slow. */
const MAX_REHEARSED_PEERS = 100;
/** A prober must trust a recovered peer after this many intervals, timeouts and gaps between probes. A judgement call. */
const PROBER_ALLOWANCE = { intervals: 10, timeouts: 2, probeGaps: 2 };

/** The run in which a configuration may get trials of its own. */
export interface ObserverHosting {
  /** Whether every monitor runs as an observer, and not only one that no replay can follow. */
  readonly isLive: boolean;
  /** The labels of the monitors whose replay has turned out to be inexact. */
  readonly inexactLabels: readonly string[];
  readonly peers: number;
}

type Configuration = Pick<ObserverSubject, 'params' | 'interval'> & {
  readonly definition: DetectorDefinition;
};

/** Every scenario of a run asks the same questions. */
const getCache = memoizeWeak((_: DetectorDefinition) => new Map<string, Promise<unknown>>());

function rehearseOnce<T>(
  { definition, params, interval }: Configuration,
  question: string,
  rehearse: (ceiling: Ms) => T,
): Promise<T> {
  const key = inspect([question, params, interval], { depth: null, maxArrayLength: null });
  return getCache(definition).getOrInsertComputed(key, () =>
    hostTurns(() => rehearse(findRehearsalCeiling({ definition, params, interval }))),
  ) as Promise<T>;
}

/** Returns how long a rehearsal waits for a suspicion. */
export function findRehearsalCeiling({ definition, params, interval }: Configuration): Ms {
  const longestParam = findWrittenTime(definition, params, () => true, interval);
  // A timeout may start at the end of another one.
  return 2 * getDetectionCeiling(interval, longestParam);
}

/** Also lets the replays of this thread accept deferred work that has proved harmless. */
export async function findReplayability(configuration: Configuration): Promise<Replayability> {
  const found = await rehearseOnce(configuration, 'replay', (ceiling) =>
    classifyReplay(configuration, ceiling),
  );
  if (found.kind === 'harmless') allowDeferredWork(configuration.definition, configuration.params);
  return found;
}

/**
 * Returns the candidate with trials of its own, or undefined if it is to be replayed.
 * @param hosting absent in a command that can only replay
 * @throws if it can do neither
 */
export async function hostIfNeeded(
  candidate: Candidate,
  definition: DetectorDefinition,
  interval: Ms,
  hosting: ObserverHosting | undefined,
): Promise<Candidate | undefined> {
  const { label, file, params } = candidate;
  const obstacle = hosting && findHostingObstacle(candidate);
  const host = (): Promise<Candidate> => withOwnTrials(candidate, definition, interval, hosting!.peers);
  if (hosting && definition.observer) {
    if (obstacle) throw obstacle.about(label, file);
    return host();
  }
  const canHost = hosting !== undefined && !obstacle;
  if (canHost && hosting.inexactLabels.includes(label)) return host();
  const replay = await findReplayability({ definition, params, interval });
  if (replay.kind === 'refused') throw replay.refusal.about(label, file);
  if (canHost && (replay.kind !== 'exact' || failsProbesOfReplay(definition, params, interval)))
    return host();
  if (canHost && hosting.isLive) {
    const hosted = await host();
    const pattern: ObserverConfiguration = {
      ...(hosted.pattern as ObserverConfiguration),
      isReplayable: true,
    };
    return { ...hosted, pattern };
  }
  if (replay.kind === 'inexact') throw new InexactReplayRefusal(replay.why, obstacle?.fix).about(label, file);
  return undefined;
}

/** Before its first heartbeat, a replay probes a monitor with more heartbeats than its rehearsal had. */
function failsProbesOfReplay(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
): boolean {
  try {
    definition.create(params, { interval });
    return false;
  } catch (error) {
    return error instanceof InexactReplayRefusal;
  }
}

export async function withOwnTrials(
  { isMonitor: _, ...candidate }: Candidate,
  definition: DetectorDefinition,
  interval: Ms,
  peers: number,
): Promise<Candidate> {
  const { label, detector: name, file, params } = candidate;
  const configuration = { definition, params, interval };
  const count = Math.min(Math.max(1, peers), MAX_REHEARSED_PEERS);
  const rehearsed = await rehearseOnce(configuration, `${count} peers`, (ceiling) =>
    rehearseObserver(configuration, count, ceiling),
  );
  const refusal = findRefusal(rehearsed);
  if (refusal) throw refusal.about(label, file);
  const { traits } = rehearsed;
  const pattern: ObserverConfiguration = {
    kind: 'observer',
    label,
    name,
    file: file!,
    params,
    counts: 'suspect',
    traits,
    ...(!traits.takesHeartbeats && {
      allowance: { duration: computeProberAllowance(rehearsed, interval), isEstimate: false },
    }),
  };
  return { ...candidate, pattern };
}

/** The trials report any error after the start as a failure of the row. */
function findRefusal({ traits, hasPinged, failure }: RehearsedObserver): DetectorRefusal | undefined {
  if (failure?.error instanceof DetectorRefusal) return failure.error;
  if (traits.takesHeartbeats || hasPinged) return undefined;
  return failure
    ? new DetectorRefusal(`the observer failed to start: ${messageWithSourceLocation(failure.error)}`)
    : new DetectorRefusal(
        'the observer neither takes heartbeats nor pings',
        'return { heartbeat(peer) { … } }, or call ping(peer)',
      );
}

function computeProberAllowance({ traits, probeGap }: RehearsedObserver, interval: Ms): Ms {
  const { intervals, timeouts, probeGaps } = PROBER_ALLOWANCE;
  const timeout = traits.timeout?.longest ?? 0;
  return Math.round((intervals + traits.probation) * interval + timeouts * timeout + probeGaps * probeGap);
}
