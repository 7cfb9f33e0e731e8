/**
 * Decides which suspicions of a connection system are its own decisions. Both ends report the loss of a
 * connection, but only the end that gave up first can be wrong, and neither is if a fault closed the
 * connection, or if its end was planned.
 */
import {
  getCalledNode,
  getCrashedNode,
  getMiddleboxTraits,
  listPageConditions,
  targetsLinks,
} from '../../../base/effects.ts';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import { mergeSpans, subtractSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { Observation, RecordedTrial } from '../../../trace/trace.ts';
import { getClient, listExcusedAbsences } from './excused-losses.ts';
import { listSpansWithoutAttemptsLeft } from './give-ups.ts';
import { listDropsOfStalledEnd } from './stalled-drops.ts';

/** A span in which an end had no connection. */
interface Disconnection extends TimeSpan {
  /** The time at which the lost connection had come up. */
  readonly connectedAt: Ms;
}

/** A span in which a fault closed the connections of a pair. */
interface Closing extends TimeSpan {
  /** The time by which an end must have reported the loss of a connection that came up during the span. */
  readonly seenBy: Ms;
}

/** The length of the span that represents the instant of a crash. */
const CRASH_INSTANT_MS: Ms = 0.001;

/**
 * Returns the spans in which an observer's opinion is scored: all but the disconnections that it did not
 * cause, and the time after a declared give-up.
 */
export function findAccountableSpans(trial: RecordedTrial, observation: Observation): TimeSpan[] {
  const { link } = observation;
  const ofPeer = trial.observations
    .filter((other) => other.link.from === link.to && other.link.to === link.from)
    .flatMap(listDisconnections);
  const closings = [
    ...findClosingFaultSpans(trial, link),
    ...listDropsOfStalledEnd(trial, link).map((at) => ({ from: at, until: at, seenBy: Infinity })),
  ];
  // If both ends give up at the same instant, as they can in virtual time, the client is accountable.
  const isEarlier = (ofOther: Ms, own: Ms): boolean =>
    ofOther < own || (ofOther === own && link.to === 'server');
  const imposed = listDisconnections(observation).filter(
    ({ connectedAt, from: lostAt }) =>
      ofPeer.some(({ from, until }) => isEarlier(from, lostAt) && (lostAt < until || connectedAt < from)) ||
      closings.some((closing) => isClosedBy(closing, connectedAt, lostAt)),
  );
  // Every crash is scored, because an observer can see the sockets close before the recorded time of the
  // crash.
  const crashes = getTrialLookups(trial)
    .node(link.from)
    .lives.filter(({ crashed }) => crashed)
    .map(({ until }) => ({ from: until, until: until + CRASH_INSTANT_MS }));
  const excused = mergeSpans([
    ...imposed,
    ...listExcusedAbsences(trial, observation),
    ...listSpansWithoutAttemptsLeft(trial, getClient(link)),
  ]);
  return mergeSpans([...subtractSpans([{ from: 0, until: trial.end.end }], excused), ...crashes]);
}

function isClosedBy({ from, until, seenBy }: Closing, connectedAt: Ms, lostAt: Ms): boolean {
  return from <= lostAt && (connectedAt <= from || (connectedAt <= until && lostAt <= seenBy));
}

function listDisconnections({ opinions: [changes = []], until: end }: Observation): Disconnection[] {
  return changes.flatMap(({ state, at }, i) =>
    state === 'trust'
      ? []
      : { connectedAt: changes[i - 1]?.at ?? 0, from: at, until: changes[i + 1]?.at ?? end },
  );
}

/**
 * Returns the spans in which a fault closed the connections of a pair: resets, refusals, middleboxes,
 * crashes of the peer, freezes of a page, and calls such as `reconnect()`.
 */
function findClosingFaultSpans({ plan, faultRecords }: RecordedTrial, link: Link): Closing[] {
  const ends = [link.from, link.to];
  return faultRecords.flatMap(({ faultEvent, began, ended }): Closing[] => {
    const { effect } = plan.faultEvents[faultEvent]!;
    if (getCrashedNode(effect) === link.from) return [{ from: began[0], until: ended[0], seenBy: Infinity }];
    if (ends.some((end) => listPageConditions(effect, end).includes('frozen')))
      return [{ from: began[0], until: ended[0], seenBy: Infinity }];
    if (ends.some((end) => end === getCalledNode(effect)))
      return [{ from: began[0], until: began[1], seenBy: Infinity }];
    if (!targetsLinks(effect)) return [];
    const { reset, cut, middlebox } = effect.impairment;
    const hitsPair = effect.links.some(({ from, to }) => ends.includes(from) && ends.includes(to));
    if (hitsPair && middlebox && !getMiddleboxTraits(middlebox).sparesBusy)
      return [{ from: began[0], until: ended[1], seenBy: Infinity }];
    if (!hitsPair || !(reset || cut === 'refuse')) return [];
    // A client can reconnect before flatline learns that the reset is complete. Such a connection survives.
    const seenBy = reset ? began[1] + requireConnectionSystem(plan.pattern).timeout : Infinity;
    return [{ from: began[0], until: began[1], seenBy }];
  });
}
