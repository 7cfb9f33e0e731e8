/**
 * Scores one replay for all margins of a trade-off curve at once. A margin is the value that lengthens the
 * timeout. The scoring follows `scoring/trial/observation.ts`, except that a paused observer detects at its
 * deadline. `curves.long.test.ts` checks it against plain runs.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { partitionPoint } from '../../../base/stats/arrays.ts';
import { TIME_EPSILON_MS } from '../../../trace/timeline.ts';
import type { CloseCallHeartbeat } from '../margins/close-calls.ts';
import type { ObservedSpan } from '../margins/recording.ts';
import type { CurveTally } from './sums.ts';

const US_PER_MS = 1000;

/**
 * The gap after a heartbeat, with the margins at which the detector suspects the peer. Those are always the
 * smallest margins, so a count identifies them.
 */
interface SuspectedGap {
  readonly call: CloseCallHeartbeat;
  /** The number of margins whose suspicion the heartbeat did not end. */
  readonly continuing: number;
  /** The number of margins that suspect the peer at the end of the gap. */
  readonly suspecting: number;
}

/** Adds the false positives and detection times of a replay to a curve's tally, for all margins at once. */
export class MarginCurveAccumulator {
  readonly #tally: CurveTally;
  readonly #margins: Float64Array;
  readonly #firstSetting: number;
  readonly #keysPerBlock: number;

  /** @param firstSetting the position of the first margin among all `settingCount` settings of the curve */
  constructor(tally: CurveTally, margins: Float64Array, firstSetting: number, settingCount: number) {
    this.#tally = tally;
    this.#margins = margins;
    this.#firstSetting = firstSetting;
    this.#keysPerBlock = settingCount + 1;
  }

  /**
   * Adds the false positives and detection times from one start of a sender until its crash.
   * @param calls the heartbeats that precede a crash, or whose deadline may pass, in order
   */
  count(calls: readonly CloseCallHeartbeat[]): void {
    /** The consecutive gaps of the latest suspicion. There are several if heartbeats failed to end it. */
    const chain: SuspectedGap[] = [];
    let spanIndex = 0;
    for (const call of calls) {
      const { at, next, crashes, range } = call;
      const previous = chain[chain.length - 1];
      const continuing =
        previous?.call.next === at
          ? Math.min(previous.suspecting, this.#countDeadlinesBefore(call, at + TIME_EPSILON_MS))
          : 0;
      const gap = { call, continuing, suspecting: this.#countDeadlinesBefore(call, next - TIME_EPSILON_MS) };
      for (const crash of crashes) this.#addCrash(continuing > 0 ? [...chain, gap] : [gap], crash.at);
      // If several heartbeats arrive at the same instant, only the last one's deadline counts.
      if (next === at) continue;
      if (continuing === 0) while (chain.length > 0) chain.pop();
      chain.push(gap);
      const { observed } = range;
      while (spanIndex < observed.length && observed[spanIndex]!.until <= at) spanIndex++;
      for (let i = spanIndex; i < observed.length && observed[i]!.from < next; i++)
        this.#addFalsePositives(gap, observed[i]!);
    }
  }

  #addFalsePositives(
    { call, continuing, suspecting }: SuspectedGap,
    { from, until, block }: ObservedSpan,
  ): void {
    const lowest = from <= call.at ? continuing : this.#countDeadlinesBefore(call, from);
    const end =
      until >= call.next ? suspecting : Math.min(suspecting, this.#countDeadlinesBefore(call, until));
    const base = block * this.#keysPerBlock + this.#firstSetting;
    this.#tally.falsePositives.addToRange(base + lowest, base + end, 1);
    const { linkGroup } = call.range;
    if (linkGroup !== undefined) {
      const groupBase = linkGroup * this.#keysPerBlock + this.#firstSetting;
      this.#tally.falsePositivesByLinkGroup.addToRange(groupBase + lowest, groupBase + end, 1);
    }
    if (continuing === 0) return;
    const stuckTime = Math.round(US_PER_MS * (Math.min(until, call.next) - Math.max(from, call.at)));
    this.#tally.stuckTime.addToRange(this.#firstSetting, this.#firstSetting + continuing, stuckTime);
  }

  /**
   * Adds a crash's detection time for each margin. A suspicion that the last heartbeat did not end began in
   * an earlier gap.
   */
  #addCrash(chain: readonly SuspectedGap[], crashTime: Ms): void {
    const { detection, detectionPerMargin } = this.#tally;
    const first = this.#firstSetting;
    let end = this.#margins.length;
    for (const { call, continuing } of chain.toReversed()) {
      const { at, centre, spread } = call;
      if (!Number.isFinite(centre + spread)) throw new RangeError('no finite deadline');
      const waiting = Math.min(
        end,
        this.#countDeadlinesBefore(call, Math.max(at + TIME_EPSILON_MS, crashTime)),
      );
      detection.addToRange(
        first + continuing,
        first + waiting,
        Math.round(US_PER_MS * Math.max(0, at - crashTime)),
      );
      detection.addToRange(first + waiting, first + end, Math.round(US_PER_MS * (centre - crashTime)));
      detectionPerMargin.addToRange(first + waiting, first + end, Math.round(US_PER_MS * spread));
      end = Math.min(end, continuing);
    }
    if (first === 0) this.#tally.crashes++;
  }

  #countDeadlinesBefore({ centre, spread }: CloseCallHeartbeat, time: Ms): number {
    const margins = this.#margins;
    if (centre + margins[0]! * spread >= time) return 0;
    return partitionPoint(margins.length, (i) => centre + margins[i]! * spread < time);
  }
}
