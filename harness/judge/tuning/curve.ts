/**
 * Computes a detector's whole trade-off curve in one pass over the heartbeats. The detector's deadline must
 * have the form centre + margin · spread, like a mean plus some standard deviations. The configurations on
 * the curve differ only in the margin. The arithmetic matches the detector's own, so each point equals a
 * separate replay of that configuration.
 */

import type { FamilyState } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import type { InFlightCrashes, InFlightHeartbeat } from '../../candidates/replay/in-flight.ts';
import { findInFlightDetection } from '../../candidates/replay/in-flight.ts';
import type { ReorderedHeartbeatFeed } from '../../candidates/replay/reordered.ts';
import { type IncarnationHeartbeats, meanOfClampedUniform } from '../../candidates/replay/replay.ts';
import { getDeparture } from '../../trace/ping-delays.ts';
import { TIME_EPSILON_MS } from '../../trace/timeline.ts';
import { DetectionTimeDistribution, type MixturePart } from './detection-times.ts';

/**
 * Accumulates false positives and detection times for many configurations of a detector at once. The
 * configurations differ only in the margin that they add to the deadline.
 */
export class TradeoffCurveAccumulator {
  /**
   * The margin of each configuration, in ascending order. A configuration's deadline is centre + margin ·
   * spread.
   */
  readonly margins: Float64Array;
  /** The number of false positives, indexed by `block * margins.length + margin`. */
  readonly falsePositives: Uint32Array;
  readonly suspected: Float64Array;
  /**
   * The number of heartbeats in the current batch, indexed by how many configurations had reached their
   * deadline before the next heartbeat arrived.
   */
  readonly #missedDeadlines: Float64Array;
  /**
   * The sum of the times from the expected arrival (the centre) to the next heartbeat, indexed like
   * `#missedDeadlines`.
   */
  readonly #gaps: Float64Array;
  /** The sum of the detector's spreads, indexed like `#missedDeadlines`. */
  readonly #spreads: Float64Array;
  /**
   * The distributions of detection times. Index i holds the crashes whose last heartbeat left configuration i
   * and all slower configurations trusting the peer.
   */
  readonly #times: DetectionTimeDistribution[] = [new DetectionTimeDistribution()];
  /**
   * For each configuration, the detection times of crashes whose last heartbeat arrived too late to end a
   * suspicion.
   */
  readonly #late: DetectionTimeDistribution[] = [];
  /**
   * The part of the summed detection times that is equal for all configurations. A configuration's sum is
   * `#constant + margin * #slope`, plus its entry in `#corrections`.
   */
  #constant = 0;
  #slope = 0;
  readonly #corrections: Float64Array;
  #crashTime = 0;
  /**
   * The sum of the times from sending a heartbeat to the centre of the next deadline. It gives the detection
   * time in the worst case, a crash right after a heartbeat is sent.
   */
  #ends = 0;
  #endSpreads = 0;
  #sendings = 0;
  /** For each configuration below `#restoredFrom`, the time at which its latest suspicion began. */
  readonly #suspectedSince: Float64Array;
  /** The previous heartbeat: the fastest configuration that it left trusting, and its centre and spread. */
  #restoredFrom = 0;
  #centre: Ms = Number.NaN;
  #spread: Ms = Number.NaN;
  /** For each configuration that the last heartbeat before a crash left suspecting: when it began to. */
  readonly #detectedAt: Float64Array;
  /**
   * The index of the fastest configuration that currently trusts the peer. All slower configurations trust it
   * too.
   */
  #trustedFrom = 0;
  #overtaken: ReorderedHeartbeatFeed | undefined;
  #inFlight: InFlightCrashes | undefined;

  constructor(margins: Float64Array, blocks: number) {
    const marginCount = margins.length;
    this.margins = margins;
    this.falsePositives = new Uint32Array(blocks * marginCount);
    this.suspected = new Float64Array(blocks * marginCount);
    this.#missedDeadlines = new Float64Array(marginCount + 1);
    this.#gaps = new Float64Array(marginCount + 1);
    this.#spreads = new Float64Array(marginCount + 1);
    this.#corrections = new Float64Array(marginCount);
    this.#suspectedSince = new Float64Array(marginCount);
    this.#detectedAt = new Float64Array(marginCount);
  }

  /** Resets the suspicion state for the next incarnation of a sender. */
  begin(overtaken?: ReorderedHeartbeatFeed, inFlight?: InFlightCrashes): void {
    this.#inFlight = inFlight;
    this.#overtaken = overtaken;
    this.#suspectedSince.fill(Number.NEGATIVE_INFINITY);
    this.#trustedFrom = this.margins.length;
    this.#restoredFrom = this.margins.length;
  }

  /**
   * Replays heartbeats `from` to `to` (exclusive), each up to the arrival of the next. If `block` is
   * undefined, the heartbeats are not scored. Throws if a deadline is NaN.
   */
  replay(
    state: FamilyState,
    life: IncarnationHeartbeats,
    from: number,
    to: number,
    block: number | undefined,
  ): void {
    const { at, seq, sentAt, until, first = 0 } = life;
    const overtaken = this.#overtaken;
    const margins = this.margins;
    const last = block === undefined ? -1 : at.length - 1;
    const lowest = margins[0]!;
    let next = from < to ? at[from]! : 0;
    for (let k = from; k < to; k++) {
      const arrival = next;
      next = k + 1 < at.length ? at[k + 1]! : until;
      const due = next - TIME_EPSILON_MS;
      if (overtaken && overtaken.next <= first + k) overtaken.upTo(first + k, arrival, sentAt[k]!);
      state.heartbeat(arrival, seq[k]!, sentAt[k]!);
      const { centre, spread } = state;
      const early = centre + lowest * spread;
      const restored = early > arrival ? 0 : this.#firstRestoredMargin(centre, spread, arrival, seq[k]!);
      if (k < last) {
        const sent = getDeparture(life, k);
        const late = this.#inFlight?.isBase[first + k] ? this.#inFlight.byBase.get(first + k) : undefined;
        if (restored > 0) this.#findUnrestoredDetections(arrival, restored);
        this.#addCrashes(
          centre,
          spread,
          sent,
          late ? late[0]!.sentAfter : getDeparture(life, k + 1) - sent,
          restored,
        );
        if (late) this.#addInFlightCrashes(late, state, arrival, sent);
      }
      // If several heartbeats arrive at the same instant, only the last of them counts.
      if (next === arrival) continue;
      if (restored > 0) this.#addUnrestored(restored, centre, spread, arrival, block);
      const margin = early > due ? 0 : Math.max(restored, this.#countExpired(centre, spread, due));
      this.#trustedFrom = margin;
      this.#restoredFrom = restored;
      this.#centre = centre;
      this.#spread = spread;
      if (margin === 0) continue;
      this.#missedDeadlines[margin]! += 1;
      this.#gaps[margin]! += next - centre;
      this.#spreads[margin]! += spread;
    }
    this.#flushSegment(block);
  }

  /**
   * Adds the false positives and the suspected time of the replayed heartbeats to a block of time, and resets
   * the running sums. A heartbeat that missed the deadline of one configuration also missed the deadlines of
   * all faster configurations.
   */
  #flushSegment(block: number | undefined): void {
    const marginCount = this.margins.length;
    let broken = 0;
    let gaps = 0;
    let spreads = 0;
    for (let margin = marginCount - 1; margin >= 0 && block !== undefined; margin--) {
      broken += this.#missedDeadlines[margin + 1]!;
      gaps += this.#gaps[margin + 1]!;
      spreads += this.#spreads[margin + 1]!;
      const at = block * marginCount + margin;
      this.falsePositives[at]! += broken;
      // Rounding errors can make the difference negative.
      this.suspected[at]! += Math.max(0, gaps - this.margins[margin]! * spreads);
    }
    for (const segmentSums of [this.#missedDeadlines, this.#gaps, this.#spreads]) segmentSums.fill(0);
  }

  /**
   * Returns the index of the fastest configuration that trusts the peer after this heartbeat, because its new
   * deadline is after the arrival.
   */
  #firstRestoredMargin(centre: Ms, spread: Ms, arrival: Ms, seq: number): number {
    if (Number.isNaN(centre + spread))
      throw new RangeError(`the deadline after heartbeat ${seq} is not a number`);
    return this.#countExpired(centre, spread, arrival);
  }

  /** Returns the number of configurations whose deadline is at or before a time. */
  #countExpired(centre: Ms, spread: Ms, time: Ms): number {
    const margins = this.margins;
    return partitionPoint(margins.length, (i) => centre + margins[i]! * spread <= time);
  }

  /**
   * Corrects the counts of the configurations that suspect the peer even after this heartbeat: those with an
   * index below `restored`. Their suspicion began when the heartbeat arrived, or earlier.
   */
  #addUnrestored(restored: number, centre: Ms, spread: Ms, arrival: Ms, block: number | undefined): void {
    const base = (block ?? 0) * this.margins.length;
    for (let margin = 0; margin < restored; margin++) {
      const begins = margin >= this.#trustedFrom;
      this.#suspectedSince[margin] = this.#findSuspicionStart(margin, arrival);
      if (block === undefined) continue;
      if (!begins) this.falsePositives[base + margin]! -= 1;
      this.suspected[base + margin]! += centre + this.margins[margin]! * spread - arrival;
    }
  }

  /**
   * Adds the detection times of crashes at every instant within `length` ms after this heartbeat was sent.
   */
  #addCrashes(centre: Ms, spread: Ms, sent: Ms, length: Ms, restored: number): void {
    const end = centre - sent;
    this.#ends += end;
    this.#endSpreads += spread;
    this.#sendings++;
    if (!(length > 0)) return;
    this.#crashTime += length;
    this.#constant += (end - length / 2) * length;
    this.#slope += spread * length;
    if (restored > 0) this.#crashUnrestored(end, spread, sent, length, restored);
    // If the deadline passes before the next heartbeat is sent, a later crash finds the peer already
    // suspected.
    if (end + this.margins[0]! * spread < length) this.#crashSuspected(end, spread, length, restored);
    if (restored === 0) this.#times[0]!.add(end, spread, length);
  }

  #findUnrestoredDetections(arrival: Ms, restored: number): void {
    for (let margin = 0; margin < restored; margin++)
      this.#detectedAt[margin] = this.#findSuspicionStart(margin, arrival);
  }

  #findSuspicionStart(margin: number, arrival: Ms): Ms {
    if (margin >= this.#trustedFrom) return arrival;
    if (margin < this.#restoredFrom) return this.#suspectedSince[margin]!;
    return this.#centre + this.margins[margin]! * this.#spread;
  }

  /** Adds the crashes that follow overtaken heartbeats. The other arguments describe their base. */
  #addInFlightCrashes(late: readonly InFlightHeartbeat[], state: FamilyState, arrival: Ms, sent: Ms): void {
    const { shifts } = this.#inFlight!;
    for (const heartbeat of late) {
      const { sentAfter, arrivedAfter, length, seq, sample } = heartbeat;
      const centre = state.centre + sentAfter + shifts[sample]!.centre;
      const spread = Math.max(0, state.spread + shifts[sample]!.spread);
      const restored = this.#firstRestoredMargin(centre, spread, arrival + arrivedAfter, seq);
      for (let index = 0; index < restored; index++) {
        const margin = this.margins[index]!;
        const deadline = state.centre + margin * state.spread;
        const detectedAt = deadline > arrival ? deadline : this.#findSuspicionStart(index, arrival);
        this.#detectedAt[index] = findInFlightDetection(
          heartbeat,
          { arrival, deadline, detectedAt },
          shifts,
          margin,
        );
      }
      this.#addCrashes(centre, spread, sent + sentAfter, length, restored);
    }
  }

  #crashSuspected(end: Ms, spread: Ms, length: Ms, restored: number): void {
    for (let margin = restored; margin < this.margins.length; margin++) {
      const deadline = end + this.margins[margin]! * spread;
      if (deadline >= length) break;
      this.#corrections[margin]! +=
        (meanOfClampedUniform(deadline, length) - (deadline - length / 2)) * length;
    }
  }

  /**
   * Adds crashes for the configurations that still suspect the peer after its last heartbeat. For them, the
   * start of that suspicion counts as the detection.
   */
  #crashUnrestored(end: Ms, spread: Ms, sent: Ms, length: Ms, restored: number): void {
    for (let margin = 0; margin < restored; margin++) {
      const detectedAfter = this.#detectedAt[margin]! - sent;
      const line = end + this.margins[margin]! * spread - length / 2;
      this.#corrections[margin]! += (meanOfClampedUniform(detectedAfter, length) - line) * length;
      this.#late[margin] ??= new DetectionTimeDistribution();
      this.#late[margin]!.add(detectedAfter, 0, length);
    }
    this.#times[restored] ??= new DetectionTimeDistribution();
    this.#times[restored]!.add(end, spread, length);
  }

  /** Returns the mean detection time over all crash instants, or NaN if there are none. */
  detection(margin: number): Ms {
    return (
      (this.#constant + this.margins[margin]! * this.#slope + this.#corrections[margin]!) / this.#crashTime
    );
  }

  /**
   * Returns the mean detection time of crashes immediately after a heartbeat is sent, which is what papers
   * plot.
   */
  worst(margin: number): Ms {
    return (this.#ends + this.margins[margin]! * this.#endSpreads) / this.#sendings;
  }

  /** Returns the distribution of detection times for each configuration on the curve. */
  mixtures(): MixturePart[][] {
    const restored = this.#times.map((times) => times.components());
    return Array.from(this.margins, (margin, number) => [
      ...restored.filter((_, from) => from <= number).map((components) => ({ components, margin })),
      ...(this.#late[number] ? [{ components: this.#late[number].components(), margin: 0 }] : []),
    ]);
  }
}
