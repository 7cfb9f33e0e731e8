/**
 * The whole trade-off curve of a detector in one pass over the heartbeats. Its deadline is centre + margin · spread, and only the
 * margin differs between points. The arithmetic is that of the detector itself, so each point equals a replay of that setting.
 */
import type { FamilyState } from '../../base/detector.ts';
import type { Ms } from '../../base/model.ts';
import { BLINK } from '../../trace/timeline.ts';
import type { OvertakenFeed } from '../candidates/overtaken.ts';
import { meanOf, type SenderLife } from '../candidates/replay.ts';
import { DetectionTimes, type Part } from './detection-times.ts';

export class Curve {
  /** Ascending. */
  readonly margins: Float64Array;
  /** By block, and in it by margin. */
  readonly falsePositives: Uint32Array;
  readonly suspected: Float64Array;
  /** Sums over one segment, by the number of margins whose deadline passed: count, time from centre to the next heartbeat, spread. */
  readonly #broken: Float64Array;
  readonly #gaps: Float64Array;
  readonly #spreads: Float64Array;
  /** By the first margin that trusted after the last heartbeat. */
  readonly #times: DetectionTimes[] = [new DetectionTimes()];
  /** By margin: crashes whose last heartbeat arrived too late to restore trust. */
  readonly #late: DetectionTimes[] = [];
  /** Sum of detection times over crashes: a linear function of the margin, plus a correction for each margin. */
  #constant = 0;
  #slope = 0;
  readonly #bend: Float64Array;
  #crashTime = 0;
  /** Sums for crashes right after a heartbeat was sent. */
  #ends = 0;
  #endSpreads = 0;
  #sendings = 0;
  /** By margin: when the latest suspicion began. */
  readonly #since: Float64Array;
  /** The first margin that trusts. All higher ones do too. */
  #trustedFrom = 0;
  #overtaken: OvertakenFeed | undefined;

  constructor(margins: Float64Array, blocks: number) {
    const many = margins.length;
    this.margins = margins;
    this.falsePositives = new Uint32Array(blocks * many);
    this.suspected = new Float64Array(blocks * many);
    this.#broken = new Float64Array(many + 1);
    this.#gaps = new Float64Array(many + 1);
    this.#spreads = new Float64Array(many + 1);
    this.#bend = new Float64Array(many);
    this.#since = new Float64Array(many);
  }

  /** Starts another life of a sender. */
  begin(overtaken?: OvertakenFeed): void {
    this.#overtaken = overtaken;
    this.#since.fill(Number.NEGATIVE_INFINITY);
    this.#trustedFrom = this.margins.length;
  }

  /**
   * Replays heartbeats `from` to `to` (exclusive), each until the next one. Without a block, they are not scored. Throws if a
   * deadline is not a number.
   */
  replay(state: FamilyState, life: SenderLife, from: number, to: number, block: number | undefined): void {
    const { at, seq, sentAt, until, first = 0 } = life;
    const overtaken = this.#overtaken;
    const margins = this.margins;
    const since = this.#since;
    const many = margins.length;
    const last = block === undefined ? -1 : at.length - 1;
    const lowest = margins[0]!;
    let next = from < to ? at[from]! : 0;
    for (let k = from; k < to; k++) {
      const arrival = next;
      next = k + 1 < at.length ? at[k + 1]! : until;
      const due = next - BLINK;
      if (overtaken && overtaken.next <= first + k) overtaken.upTo(first + k, arrival, sentAt[k]!);
      state.heartbeat(arrival, seq[k]!, sentAt[k]!);
      const { centre, spread } = state;
      const early = centre + lowest * spread;
      const restored = early > arrival ? 0 : this.#tooLate(centre, spread, arrival, seq[k]!);
      if (k < last) this.#crash(centre, spread, arrival, sentAt[k]!, sentAt[k + 1]! - sentAt[k]!, restored);
      // of heartbeats that arrive at the same instant the last one counts
      if (next === arrival) continue;
      if (restored > 0) this.#unrestored(restored, centre, spread, arrival, block);
      let margin = restored;
      for (; margin < many; margin++) {
        const deadline = centre + margins[margin]! * spread;
        if (deadline > due) break;
        since[margin] = deadline;
      }
      this.#trustedFrom = margin;
      if (margin === 0) continue;
      this.#broken[margin]! += 1;
      this.#gaps[margin]! += next - centre;
      this.#spreads[margin]! += spread;
    }
    this.#settle(block);
  }

  /** A heartbeat that missed the deadline of one margin missed those of all lower ones. */
  #settle(block: number | undefined): void {
    const many = this.margins.length;
    let broken = 0;
    let gaps = 0;
    let spreads = 0;
    for (let margin = many - 1; margin >= 0 && block !== undefined; margin--) {
      broken += this.#broken[margin + 1]!;
      gaps += this.#gaps[margin + 1]!;
      spreads += this.#spreads[margin + 1]!;
      const at = block * many + margin;
      this.falsePositives[at]! += broken;
      // rounding can make it negative
      this.suspected[at]! += Math.max(0, gaps - this.margins[margin]! * spreads);
    }
    for (const sums of [this.#broken, this.#gaps, this.#spreads]) sums.fill(0);
  }

  /** The first margin whose new deadline is after the arrival. */
  #tooLate(centre: Ms, spread: Ms, arrival: Ms, seq: number): number {
    if (Number.isNaN(centre + spread))
      throw new RangeError(`the deadline after heartbeat ${seq} is not a number`);
    let margin = 0;
    while (margin < this.margins.length && centre + this.margins[margin]! * spread <= arrival) margin++;
    return margin;
  }

  /** Margins below `restored` suspect even after this heartbeat, since its arrival or longer. */
  #unrestored(restored: number, centre: Ms, spread: Ms, arrival: Ms, block: number | undefined): void {
    const base = (block ?? 0) * this.margins.length;
    for (let margin = 0; margin < restored; margin++) {
      const begins = margin >= this.#trustedFrom;
      if (begins) this.#since[margin] = arrival;
      if (block === undefined) continue;
      if (!begins) this.falsePositives[base + margin]! -= 1;
      this.suspected[base + margin]! += centre + this.margins[margin]! * spread - arrival;
    }
  }

  /** Adds crashes at all instants in the time `length` after this heartbeat was sent. */
  #crash(centre: Ms, spread: Ms, arrival: Ms, sent: Ms, length: Ms, restored: number): void {
    const end = centre - sent;
    this.#ends += end;
    this.#endSpreads += spread;
    this.#sendings++;
    if (!(length > 0)) return;
    this.#crashTime += length;
    this.#constant += (end - length / 2) * length;
    this.#slope += spread * length;
    if (restored > 0) this.#crashUnrestored(end, spread, arrival - sent, sent, length, restored);
    // if the deadline is before the next heartbeat is sent, later crashes are suspected already
    if (end + this.margins[0]! * spread < length) this.#crashSuspected(end, spread, length, restored);
    if (restored === 0) this.#times[0]!.add(end, spread, length);
  }

  #crashSuspected(end: Ms, spread: Ms, length: Ms, restored: number): void {
    for (let margin = restored; margin < this.margins.length; margin++) {
      const deadline = end + this.margins[margin]! * spread;
      if (deadline >= length) break;
      this.#bend[margin]! += (meanOf(deadline, length) - (deadline - length / 2)) * length;
    }
  }

  /** For margins that still suspect, detection counts from the start of that suspicion. */
  #crashUnrestored(end: Ms, spread: Ms, arrived: Ms, sent: Ms, length: Ms, restored: number): void {
    for (let margin = 0; margin < restored; margin++) {
      const noticed = margin >= this.#trustedFrom ? arrived : this.#since[margin]! - sent;
      const line = end + this.margins[margin]! * spread - length / 2;
      this.#bend[margin]! += (meanOf(noticed, length) - line) * length;
      this.#late[margin] ??= new DetectionTimes();
      this.#late[margin]!.add(noticed, 0, length);
    }
    this.#times[restored] ??= new DetectionTimes();
    this.#times[restored]!.add(end, spread, length);
  }

  /** Mean detection time over all crash instants; NaN without any. */
  detection(margin: number): Ms {
    return (this.#constant + this.margins[margin]! * this.#slope + this.#bend[margin]!) / this.#crashTime;
  }

  /** Mean detection time of crashes right after a heartbeat was sent, as papers plot it. */
  worst(margin: number): Ms {
    return (this.#ends + this.margins[margin]! * this.#endSpreads) / this.#sendings;
  }

  /** Distribution of detection times by margin. */
  mixtures(): Part[][] {
    const restored = this.#times.map((times) => times.components());
    return Array.from(this.margins, (margin, number) => [
      ...restored.filter((_, from) => from <= number).map((components) => ({ components, margin })),
      ...(this.#late[number] ? [{ components: this.#late[number].components(), margin: 0 }] : []),
    ]);
  }
}
