/**
 * Wrappers for systems that a steady delay hurts. They act only on round trips, which one clock measures. A ping
 * never waits for its reply, so they move each deadline by the margin that the real system would lose.
 */

import * as z from 'zod';
import {
  type Detector,
  type DetectorContext,
  defineWrapper,
  withAdjustedDeadline,
} from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { forwardAnnouncements, withoutHorizons } from '../../harness/base/upcoming-heartbeats.ts';
import { positiveDuration } from '../../harness/base/util/unit-schemas.ts';
import { parseDuration } from '../../harness/base/util/units.ts';

/** Multiples of this step spread evenly over [0, 1), and apart from those of `randomDelay`. */
const SHARE_STEP = Math.sqrt(3) - 1;

/**
 * Like `withAdjustedDeadline`, but `move` also receives the steady round trip. That is the shorter of the last
 * two that did not overlap, so the replies that one pause or outage has held up do not count.
 */
function withSteadyRoundTrip(
  inner: Detector,
  context: DetectorContext,
  move: (deadline: Ms, roundTrip: Ms, at: Ms, previous: Ms) => Ms,
): Detector {
  if (!context.roundTrip) return inner;
  let measuredAt = Number.NEGATIVE_INFINITY;
  let latest: Ms = 0;
  let steady: Ms = 0;
  const adjusted = withAdjustedDeadline(inner, (deadline, at, previous, sentAt) => {
    if (sentAt >= measuredAt) {
      steady = Math.max(0, Math.min(latest, at - sentAt));
      latest = at - sentAt;
      measuredAt = at;
    }
    return move(deadline, steady, at, previous);
  });
  // A deadline beyond the horizon may be moved before it.
  return { ...adjusted, ...forwardAnnouncements(inner, withoutHorizons) };
}

/** Returns the time by which a steady round trip lengthens the gap between two heartbeats that count. */
type AddedGap = (roundTrip: Ms) => Ms;

/**
 * The last heartbeat that counts can be older than the last ping, by up to the added gap. Successive deadlines
 * therefore come earlier by an even spread of that time.
 */
function withAddedGap(inner: Detector, context: DetectorContext, getAddedGap: AddedGap): Detector {
  let share = context.phase ?? 0;
  let skipsUntil = Number.NEGATIVE_INFINITY;
  return withSteadyRoundTrip(inner, context, (deadline, roundTrip, at, previous) => {
    if (at < skipsUntil) return previous;
    const added = getAddedGap(roundTrip);
    share = (share + SHARE_STEP) % 1;
    if (added === 0 || at + context.interval + added < deadline) return deadline - share * added;
    // Every gap outlasts the timeout, so the heartbeats within this one are skipped.
    skipsUntil = at + context.interval + added;
    return deadline;
  });
}

export function parseReplyWait(text: string, interval: Ms): AddedGap {
  const [percent, requests = 1] = text.split(':').map(Number.parseFloat);
  const unslept = (1 - percent! / 100) * interval;
  return (roundTrip) => Math.max(0, requests * roundTrip - unslept);
}

export const replyWaitWrapper = defineWrapper<string>({
  name: 'replyWait',
  cite: 'Kafka BrokerLifecycleManager.scala; Temporal internal_task_handlers.go',
  value: z
    .string()
    .regex(
      /^(?:100|\d{1,2}(?:\.\d+)?)%(?::[1-9]\d*(?:\.5)?)?$/,
      'expected a share of the interval, as in "100%" or "0%:3"',
    )
    .meta({ examples: ['100%', '0%:3'] })
    .describe(
      'With round trips: the sender awaits each reply, then sleeps at least this share of its interval. `100%:3` awaits three in a row. With `missed:mode=ping`, it also sleeps after each `answerTimeout`.',
    ),
  wrap: (inner, text, context) => withAddedGap(inner, context, parseReplyWait(text, context.interval)),
});

export function parseFirstProbes(text: string): AddedGap {
  const [written, count = 1] = text.split(':');
  const timeout = parseDuration(written!)!;
  return (roundTrip) => (roundTrip < timeout ? 0 : Number(count) * timeout);
}

export const firstProbesWrapper = defineWrapper<string>({
  name: 'firstProbes',
  cite: 'memberlist state.go; Orleans SiloHealthMonitor.cs',
  value: z
    .string()
    .refine(
      (text) => parseDuration(text.replace(/:\d+$/, '')) !== undefined,
      'expected a timeout and a number of probes, as in "1s:2"',
    )
    .meta({ examples: ['1s:2'] })
    .describe(
      'With round trips: `1s:2` starts the timeout with two probes of 1 s, which a slower link always fails.',
    ),
  wrap: (inner, text, context) => withAddedGap(inner, context, parseFirstProbes(text)),
});

export const backdateWrapper = defineWrapper<number>({
  name: 'backdate',
  cite: 'CockroachDB storeliveness/requester_state.go; memberlist state.go',
  value: z
    .number()
    .describe('With round trips: the timeout starts this many before a reply arrives. 1 is the ping.'),
  wrap: (inner, count, context) =>
    withSteadyRoundTrip(inner, context, (deadline, roundTrip, at) => {
      // A deadline before each arrival would count as a single false positive, however long the link stays slow.
      const earliest = Math.min(deadline, at + context.interval / 2);
      return Math.max(earliest, deadline - count * roundTrip);
    }),
});

/** As with `answerTimeout`, a suspected peer starts afresh, and is suspected again. */
export const maxRoundTripWrapper = defineWrapper<Ms>({
  name: 'maxRoundTrip',
  cite: 'Redis sentinel.c; Hazelcast ClusterHeartbeatManager.java',
  value: positiveDuration.describe(
    'With round trips: replies count as lost while all take longer. Unlike `answerTimeout`, it forgives a single one.',
  ),
  wrap: (inner, limit, context) => {
    let lastArrival = Number.NEGATIVE_INFINITY;
    return withSteadyRoundTrip(inner, context, (deadline, roundTrip, at, previous) => {
      const startsAfresh = lastArrival >= previous;
      lastArrival = at;
      return startsAfresh || roundTrip <= limit ? deadline : previous;
    });
  },
});
