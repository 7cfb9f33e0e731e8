/** What must happen to one message. */
import type { Ms } from '../../base/model/cluster.ts';
import type { TracedMessage } from './evidence.ts';
import type { DelayExcuse, LossExcuse } from './judgement.ts';
import type { TimeBounds } from './link-timeline.ts';
import { type NodeTimeline, overlapsAny, postponeByPauses } from './node-timeline.ts';
import type { LinkUnderTest, MessageDelivery } from './passage.ts';

/** A link with the nodes at its ends. */
export interface JudgedRoute extends LinkUnderTest {
  readonly sender: NodeTimeline;
  readonly receiver: NodeTimeline;
  readonly end: Ms;
  readonly isProxied: boolean;
}

export interface ExpectedMessage {
  readonly message: TracedMessage;
  /** Absent if the message must not arrive. */
  readonly arrival?: ExpectedArrival | undefined;
}

export interface ExpectedArrival {
  readonly window: TimeBounds;
  readonly delivery: MessageDelivery;
  /** The probability of a partial loss, or `uncertain` if it changes just as the message is sent. */
  readonly loss: number | 'uncertain';
  /** Whether the message may have to wait for an earlier one on its connection. */
  readonly mayQueue: boolean;
  readonly lossExcuse?: LossExcuse | undefined;
  readonly delayExcuse?: DelayExcuse | undefined;
}

/** Adds the receiver's faults and the end of the trial to what the link does. */
export function applyReceiverFaults(
  { receiver, tolerances, end }: JudgedRoute,
  sentAt: Ms,
  arrival: ExpectedArrival,
): ExpectedArrival | undefined {
  const { rounding, lateness } = tolerances;
  const earliest = postponeByPauses(receiver, arrival.window.earliest - rounding);
  const latest = postponeByPauses(receiver, arrival.window.latest + lateness + rounding) + rounding;
  if (receiver.crashes.some(({ from, until }) => from < earliest && latest < until)) return undefined;

  const isOverloaded = overlapsAny(receiver.overloads, earliest, latest);
  const handledBy = isOverloaded ? Math.max(latest, ...receiver.overloads.map(({ until }) => until)) : latest;
  let { lossExcuse } = arrival;
  if (overlapsAny(receiver.crashes, sentAt - rounding, handledBy)) lossExcuse ??= 'receiver crashed';
  if (handledBy >= end) lossExcuse ??= 'due after the trial';
  return {
    ...arrival,
    window: { earliest, latest: handledBy },
    lossExcuse,
    delayExcuse: isOverloaded ? 'receiver overloaded' : arrival.delayExcuse,
  };
}
