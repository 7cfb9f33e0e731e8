/** A detector that has watched its peer for long, and then hears the links of trials as if they followed. */

import { collectDeadlines, type Detector } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import {
  forwardAnnouncements,
  listRows,
  UNREAD,
  type UpcomingHeartbeats,
} from '../../../base/upcoming-heartbeats.ts';
import { requireNumbers } from './breakage.ts';

interface Heartbeat {
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
}

interface Shift {
  readonly time: Ms;
  readonly seq: number;
}

export class OldDetector {
  readonly #inner: Detector;
  readonly #interval: Ms;
  readonly #getPast: () => UpcomingHeartbeats;
  #last: Heartbeat | undefined;

  /** @param getPast is called only if the detector gets a heartbeat */
  constructor(inner: Detector, interval: Ms, getPast: () => UpcomingHeartbeats) {
    this.#inner = inner;
    this.#interval = interval;
    this.#getPast = getPast;
  }

  /** Returns a detector for one life of a sender, whose first heartbeat follows the last one so far. */
  resume(): Detector {
    const inner = this.#inner;
    let shift: Shift | undefined;
    return {
      heartbeat: (at, seq, sentAt) => {
        shift ??= this.#findShift({ at, seq, sentAt });
        const last = { at: at + shift.time, seq: seq + shift.seq, sentAt: sentAt + shift.time };
        this.#last = last;
        const deadline = inner.heartbeat(last.at, last.seq, last.sentAt);
        // Rounding must not turn a deadline at the arrival into a moment of trust.
        return deadline === last.at ? at : deadline - shift.time;
      },
      ...forwardAnnouncements(inner, (upcoming) => {
        const { at, seq, sentAt, from } = upcoming;
        shift ??= this.#findShift({ at: at[from]!, seq: seq[from]!, sentAt: sentAt[from]! });
        return shiftHeartbeats(upcoming, shift);
      }),
      ...(inner.overtaken && {
        overtaken: (at, seq, sentAt) =>
          shift && inner.overtaken!(at + shift.time, seq + shift.seq, sentAt + shift.time),
      }),
      ...(inner.stalled && {
        stalled: (from, until) => inner.stalled!(from + shift!.time, until + shift!.time) - shift!.time,
      }),
    };
  }

  #findShift(first: Heartbeat): Shift {
    const last = this.#last ?? this.#age();
    const time = Math.max(last.sentAt + this.#interval - first.sentAt, last.at - first.at);
    return { time, seq: last.seq + 1 - first.seq };
  }

  #age(): Heartbeat {
    const past = this.#getPast();
    requireNumbers(collectDeadlines(this.#inner, { ...past, horizonOf: () => UNREAD }));
    const row = past.to - 1;
    return { at: past.at[row]!, seq: past.seq[row]!, sentAt: past.sentAt[row]! };
  }
}

function shiftHeartbeats(upcoming: UpcomingHeartbeats, { time, seq: seqShift }: Shift): UpcomingHeartbeats {
  const { at, seq, sentAt, horizonOf, stalls, onLateTrust } = upcoming;
  const rows = listRows(upcoming);
  return {
    at: rows.map((row) => at[row]! + time),
    seq: rows.map((row) => seq[row]! + seqShift),
    sentAt: rows.map((row) => sentAt[row]! + time),
    from: 0,
    to: rows.length,
    horizonOf: horizonOf && ((row) => horizonOf(rows[row]!) + time),
    stalls: stalls?.map(({ from, until }) => ({ from: from + time, until: until + time })),
    onLateTrust: onLateTrust && ((trustedAt) => onLateTrust(trustedAt - time)),
  };
}
