/** What became of the writes to a cluster that its user broke again and again. */
import type { Expression, Ms } from '../../base/model.ts';
import type { TypicalOutage } from '../../base/result.ts';
import { greatest } from '../../base/stats/arrays.ts';
import type { Outcome } from '../../base/stats/survival.ts';
import { formatSeconds } from '../../base/util/format-time.ts';
import { formatPercent } from '../../base/util/units.ts';
import { type JournalReader, KIND } from '../../trace/journal.ts';
import type { GaveUp } from '../../trace/outage/format.ts';
import {
  type Milestone,
  type RecordedTries,
  type RecordedTry,
  shortestOutage,
} from '../../trace/outage/format.ts';
import { type Span, total } from '../../trace/timeline.ts';
import { TOO_LONG, type Writes, writesIn } from '../../trace/writes.ts';
import { EventTally } from '../scoring/aggregation/events.ts';
import { type ThresholdVerdict, verdictOf } from '../scoring/checks/verdict.ts';
import { quantileForThreshold } from '../scoring/estimates.ts';
import { typicalOutage } from '../scoring/real-systems/failovers.ts';
import { gapsAfter, longestOf, outagesAfter, type Strike } from '../scoring/real-systems/write-downtime.ts';
import { type LossesOfTry, type LostWrites, lostWritesByTry, totalLost } from './lost-writes.ts';
import { type ProlongedOutage, prolongedOutages } from './prolonged.ts';

/** Times count from the last good write before the outage, or from the command that breaks if nobody noticed anything. */
export interface TryResult {
  /** For how long nobody could write; 0 if somebody always could. The longest time counts, if there are several. */
  readonly failed: Ms;
  /** It would have taken longer: nobody could write until the cluster was healed, or until the measurement ended. */
  readonly isLonger?: true;
  /** By how much it can be wrong, because nobody tried to write at the very moments when it began and ended. */
  readonly error: Ms;
  /** When nobody could write. There can be several outages after one fault. */
  readonly gaps: readonly Span[];
  /** Outages that lasted longer than their longest gap. Absent if there were none. */
  readonly prolonged?: readonly ProlongedOutage[];
  /** For how long after the start of the command that breaks writes were acknowledged but never stored. Absent if none were. */
  readonly droppedUntil?: Ms;
  /** For how long the cluster acknowledged the writes in `lost`, before or after the fault; null if nothing was read back. */
  readonly forgotten: Ms | null;
  /** Null if nothing was read back. */
  readonly lost: LostWrites | null;
  /**
   * Set if the cluster had not recovered `after` this time. `stopped`: writes were failing when the try was interrupted, or the recording does
   * not say why it ended.
   */
  readonly unrecovered?: { readonly state: GaveUp['state'] | 'stopped'; readonly after: Ms };
  /** The user stopped the measurement before this try was over. */
  readonly isInterrupted?: true;
  /** From the first write that failed or was late to the last one. Others may have succeeded between them. */
  readonly trouble: Ms;
  /** The longest time that a client waited for the answer to one write. */
  readonly stuck: Ms;
  /** Writes that got an error, and those that nobody answered in time. */
  readonly refused: number;
  readonly unanswered: number;
  /** How long after the begin of the command that breaks. It may need some time itself. */
  readonly began: Ms;
  /** What the logs said. */
  readonly noticed?: Ms;
  readonly tookOver?: Ms;
  /** When the command that heals began, and for how long nobody could write after that. */
  readonly healed?: { readonly at: Ms; readonly failed: Ms };
  /** For how long nobody could write when this try was over. It was too short to see that. */
  readonly later: Ms;
}

export interface TriedSetting {
  /** Absent if there is only one. */
  readonly name?: string;
  readonly tries: readonly TryResult[];
  /** Of the tries in which writes failed. */
  readonly typical: TypicalOutage;
}

export interface TriesFigures extends Pick<Writes, 'confirmed' | 'lost'> {
  /** For how long nobody could write before anything was broken. */
  readonly before: Ms;
  readonly settings: readonly TriedSetting[];
}

/** A write, from its begin to its answer. */
interface Tried extends Span {
  readonly seq: number;
  readonly flag: number;
}

/** @param names of the settings */
export function figuresOfTries(
  recorded: RecordedTries,
  journal: JournalReader,
  names: readonly (string | undefined)[],
): TriesFigures {
  const { tries, pace, end, well } = recorded;
  const shortest = shortestOutage(pace);
  const tried = Array.from(
    journal.of(KIND.wrote),
    (i): Tried => ({
      from: journal.other(i),
      until: journal.at(i),
      flag: journal.flag(i),
      seq: journal.seq(i),
    }),
  ).sort((a, b) => a.from - b.from);
  const writes = writesIn(journal, end, journal, shortest);
  const failed = writes.failed.filter((gap) => isOutage(gap, tried, pace));
  const losses = lostWritesByTry(recorded, journal);
  const results = tries.map((one, i) => ({
    setting: one.setting,
    result: resultOf(one, tries, {
      recorded,
      tried,
      writes: { ...writes, failed },
      shortest,
      losses: losses[i]!,
    }),
  }));
  return {
    // what a client needs to start is no outage
    before: total(
      failed.filter(
        ({ from, until }) =>
          until <= well + shortest &&
          tried.some((write) => write.flag !== 1 && write.from >= from && write.from < until),
      ),
    ),
    settings: names.map((name, i) => {
      const own = results.filter(({ setting }) => setting === i).map(({ result }) => result);
      return { ...(name !== undefined && { name }), tries: own, typical: typicalOf(own) };
    }),
    confirmed: writes.confirmed,
    lost: totalLost(results.map(({ result }) => result))?.total ?? null,
  };
}

interface Surroundings {
  readonly recorded: RecordedTries;
  readonly tried: readonly Tried[];
  readonly writes: Writes;
  readonly shortest: Ms;
  readonly losses: LossesOfTry | null;
}

function resultOf(
  one: RecordedTry,
  all: readonly RecordedTry[],
  { recorded, tried, writes, shortest, losses }: Surroundings,
): TryResult {
  const { struck, healed = Number.POSITIVE_INFINITY, end } = one;
  const repair = Math.min(healed, end);
  const next = all[all.indexOf(one) + 1]?.struck ?? Number.POSITIVE_INFINITY;
  const strike: Strike = { at: struck, healed };
  // a gap begins with the last good write, so one that the repair causes begins shortly before the repair
  const hadRecovered = one.gaveUp === undefined || one.gaveUp.at > repair;
  const faultUntil = hadRecovered ? repair - shortest : repair;
  const during = writes.failed.filter(({ from, until }) => from < faultUntil && until > struck);
  const [gaps = []] = gapsAfter([strike], during, shortest);
  const [outage] = outagesAfter([strike], { failed: during }, recorded.end, shortest);
  const isLonger = outage!.end !== 'took over';
  const longest = longestOf(gaps);
  const zero = gaps[0]?.from ?? struck;
  const longestGap = (counts: (gap: Span) => boolean): Ms =>
    Math.max(0, ...writes.failed.filter(counts).map(lengthOf));
  const healing = longestGap(({ from }) => from >= faultUntil && from < end - shortest);
  const unrecovered = unrecoveredIn(one, writes.failed, shortest);
  const own = tried.filter(({ from }) => from >= struck && from < repair);
  const bad = own.filter(({ from, until, flag }) => flag !== 1 || until - from > shortest);
  const first = (what: Milestone['what'], from: Ms): Ms | undefined =>
    recorded.milestones.find((said) => said.what === what && said.at >= from && said.at < end)?.at;
  const noticed = first('noticed', struck);
  // some leaders say again and again that they lead
  const tookOver = first('took over', noticed ?? zero);
  const dropped = losses?.dropped ?? new Map<number, Ms>();
  const period = { from: struck, until: Math.min(next, recorded.end) };
  const prolonged = prolongedOutages({
    gaps: writes.failed
      .filter(({ until }) => until > period.from && until <= period.until)
      .map((gap) => ({ ...gap, error: errorOf(gap, tried) })),
    acknowledgements: tried
      .filter(({ flag, until }) => flag === 1 && until > period.from && until <= period.until)
      .map(({ seq, until }) => ({ at: until, isDropped: dropped.has(seq) }))
      .sort((a, b) => a.at - b.at),
    period,
    faultUntil,
    shortest,
    pace: recorded.pace,
  });
  return {
    failed: isLonger ? Math.min(outage!.time, repair - longest!.from) : outage!.time,
    ...(isLonger && { isLonger }),
    error: longest ? errorOf(longest, tried) : 0,
    gaps: gaps.map(({ from, until }) => ({ from: from - zero, until: Math.min(until, repair) - zero })),
    ...(prolonged.length > 0 && { prolonged }),
    ...(dropped.size > 0 && { droppedUntil: greatest([...dropped.values()]) - struck }),
    forgotten: losses?.forgotten ?? null,
    lost: losses?.lost ?? null,
    ...(one.isInterrupted && { isInterrupted: true }),
    ...(unrecovered && { unrecovered: { state: unrecovered.state, after: unrecovered.at - zero } }),
    trouble: bad.length === 0 ? 0 : bad.at(-1)!.from - bad[0]!.from + recorded.pace,
    stuck: Math.max(0, greatest(own.map(lengthOf))),
    refused: own.filter(({ flag }) => flag === 0).length,
    unanswered: own.filter(({ flag }) => flag === 2).length,
    began: zero - struck,
    ...(noticed !== undefined && { noticed: Math.max(0, noticed - zero) }),
    ...(tookOver !== undefined && { tookOver: Math.max(0, tookOver - zero) }),
    ...(Number.isFinite(healed) && { healed: { at: healed - zero, failed: healing } }),
    later: longestGap(({ from, until }) => from >= Math.max(faultUntil, end - shortest) && until <= next),
  };
}

/** The longest outage of a try can have ended while its last one has not. */
function unrecoveredIn(
  { gaveUp, healed, end }: RecordedTry,
  gaps: readonly Span[],
  shortest: Ms,
): { state: GaveUp['state'] | 'stopped'; at: Ms } | undefined {
  if (gaveUp) return gaveUp;
  const isDown = (time: Ms): boolean =>
    gaps.some(({ from, until }) => from < time - shortest && until >= time);
  const at = [healed ?? end, end].find(isDown);
  return at === undefined ? undefined : { state: 'stopped', at };
}

const lengthOf = ({ from, until }: Span): Ms => until - from;

/** A busy machine makes gaps too. */
function isOutage(gap: Span, tried: readonly Tried[], pace: Ms): boolean {
  // a write that an earlier outage has left hanging can end at any time
  const own = tried.filter(({ from }) => from >= gap.from && from < gap.until);
  if (own.every(({ from, flag }) => flag === 1 && gap.until - from < TOO_LONG)) return false;
  // while this process stood still, hardly anybody tried to write
  const stoodStill = greatest(own.map(({ from }, i) => from - (own[i - 1]?.from ?? gap.from))) - pace;
  return lengthOf(gap) - stoodStill >= shortestOutage(pace) && errorOf(gap, tried) < lengthOf(gap) / 2;
}

/** Slower answers than this were held up by the outage. */
const PROMPT: Ms = 100;

/** The outage lasted at least from the first write that failed to the last one, and at most from the last good write to the next. */
function errorOf({ from, until }: Span, tried: readonly Tried[]): Ms {
  const bad = tried.filter(
    (write) => write.from > from && write.from < until && (write.flag !== 1 || lengthOf(write) > PROMPT),
  );
  const surely = bad.length === 0 ? 0 : bad.at(-1)!.from - bad[0]!.from;
  // the cluster had stored the last good write before its client knew
  const last = tried.findLast((write) => write.flag === 1 && write.until <= from);
  return Math.max(until - from - surely, last ? lengthOf(last) : 0);
}

function outcomesOf(tries: readonly TryResult[]): Outcome[] {
  return tries
    .filter(({ failed }) => failed > 0)
    .map(({ failed, isLonger }) => ({ kind: isLonger ? 'censored' : 'detected', time: failed }));
}

function typicalOf(tries: readonly TryResult[]): TypicalOutage {
  const outcomes = outcomesOf(tries);
  const unended = outcomes.filter(({ kind }) => kind === 'censored').map(({ time }) => time);
  return typicalOutage({ failed: outcomes.map(({ time }) => time), unended });
}

/** Whether all failovers keep a limit, as far as these tries can tell. */
export function judgeTries(tries: readonly TryResult[], limit: Expression): ThresholdVerdict {
  const tally = new EventTally();
  for (const outcome of outcomesOf(tries)) tally.add([outcome]);
  return verdictOf(limit, quantileForThreshold(tally.events(), limit));
}

/** A limit for each try is a fact about these tries. What it says about others depends on their number. */
export function judgeLongest(
  tries: readonly TryResult[],
  most: Ms,
): Pick<ThresholdVerdict, 'verdict' | 'why'> {
  const longer = tries.filter(({ failed, error }) => failed - error > most).length;
  if (longer > 0) return { verdict: 'fail', why: `${longer} of ${tries.length} trials exceeded the limit` };
  const later = greatest(tries.map(failedLater));
  if (later > most)
    return {
      verdict: 'fail',
      why: `writes failed again for ${formatSeconds(later, 1)} after a trial or its repair`,
    };
  if (tries.some(({ failed }) => failed > most))
    return {
      verdict: 'inconclusive',
      why: 'the longest downtime is too close to the limit; write more often (--pace) for a finer measurement',
    };
  if (tries.length === 0 || tries.some(({ isLonger }) => isLonger))
    return { verdict: 'inconclusive', why: 'the measurement was stopped before writes recovered' };
  if (tries.every(({ trouble, noticed, lost }) => trouble === 0 && noticed === undefined && !lost?.total))
    return {
      verdict: 'inconclusive',
      why: 'no write failed or was delayed: check that --break targets the node that accepts writes',
    };
  // if a larger share took longer, so many tries would have found one in 95 % of all cases
  const share = 1 - 0.05 ** (1 / tries.length);
  return {
    verdict: 'pass',
    why: `0 of ${tries.length} trials exceeded the limit; up to ${formatPercent(share)} of failovers still could (95% confidence)`,
  };
}

/** Not because of the fault itself, as far as anybody can tell. */
export function failedLater({ later, healed }: Pick<TryResult, 'later' | 'healed'>): Ms {
  return Math.max(later, healed?.failed ?? 0);
}
