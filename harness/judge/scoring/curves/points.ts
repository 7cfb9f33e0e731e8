/** Turns the sums of a trade-off curve into the few points that describe it. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { MarginCurvePoint, MeasuredMarginCurve, WorstLinkGroup } from '../../../base/result/curves.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { HOUR, roundToMicroseconds } from '../../../base/util/units.ts';
import { formatDetectorParamValues } from '../../../candidates/loading/param-values.ts';
import { toRateEvidence } from '../margins/score.ts';
import { BLOCKS_PER_SCENARIO } from '../margins/trial-ranges.ts';
import { estimateFalsePositiveRate, estimateRatePerMs, type RateEvidence } from '../totals/estimates.ts';
import { findWorstLinkGroup } from '../totals/link-groups.ts';
import type { MeasurableCurvePlan } from './plan.ts';
import type { CurveRequest } from './request.ts';
import type { CurveTally } from './sums.ts';

/**
 * The factor by which the false positives must change for a curve to store another point. Less is not visible
 * on a logarithmic axis.
 */
const MIN_COUNT_RATIO = 1.05;
/**
 * The largest share of the time in which a setting of a curve may suspect a peer whose heartbeats arrive. One that
 * never trusts again would seem to have few false positives. A judgement call.
 */
const MAX_STUCK_SHARE = 0.1;

/**
 * A curve includes the settings with up to this many false positives, however far the budget lies below what
 * the run can count.
 */
const MIN_FIRST_COUNT = 300;

/**
 * Computes the stored points of a trade-off curve from its tally.
 * @param maxRate the false positives per link-hour at which the curve begins
 */
export function summarizeCurve(
  plan: MeasurableCurvePlan & { readonly rows: readonly Candidate[] },
  tally: CurveTally,
  maxRate: number,
  passes: number | undefined,
  linkGroups: CurveRequest['linkGroups'],
): MeasuredMarginCurve {
  const { kind, density, definition, param, values, margins, rows } = plan;
  const { crashes, maxPairsPerFault } = tally;
  const blocks = [...Array(BLOCKS_PER_SCENARIO).keys()];
  const blockTimes = blocks.map((block) => tally.observedTime.get(block) / 1000);
  const observedTime = roundToMicroseconds(sum(blockTimes));
  const byBlock = blocks.map((block) =>
    tally.falsePositives.listTotals(block * (values.length + 1), values.length),
  );
  const countsAt = (setting: number): number[] => byBlock.map((counts) => counts[setting]!);
  const totals = values.map((_, setting) => sum(countsAt(setting)));
  const detection = tally.detection.listTotals(0, values.length);
  const perMargin = tally.detectionPerMargin.listTotals(0, values.length);
  const lastStuck = tally.stuckTime
    .listTotals(0, values.length)
    .findLastIndex((time) => time / 1000 > MAX_STUCK_SHARE * observedTime);
  const isWritten = (setting: number): boolean =>
    rows.some(({ params }) => params[param] === values[setting]);
  const corners =
    density === 'dense'
      ? selectCurveVertices(
          [...totals].fill(Infinity, 0, lastStuck + 1),
          Math.max(MIN_FIRST_COUNT, (maxRate * observedTime) / HOUR),
          isWritten,
        )
      : [...values.keys()];
  const settings = corners.filter((setting) => setting > lastStuck);
  const byLinkGroup = linkGroups.map((_, group) =>
    tally.falsePositivesByLinkGroup.listTotals(group * (values.length + 1), values.length),
  );
  const findWorstLinks = (setting: number, evidence: RateEvidence): WorstLinkGroup | undefined => {
    if (linkGroups.length === 0) return undefined;
    const groups = byLinkGroup.map((counts, group) => ({
      falsePositives: counts[setting]!,
      observedTime: tally.observedTimeByLinkGroup.get(group) / 1000,
    }));
    const worst = findWorstLinkGroup(linkGroups, groups, estimateRatePerMs(evidence).clustering);
    return worst && { ...worst, rate: roundToDigits(worst.rate, 4), low: roundToDigits(worst.low, 4) };
  };
  const points = settings.map((setting): MarginCurvePoint => {
    const evidence = toRateEvidence(countsAt(setting), {
      observedTime: blockTimes,
      maxPairsPerFault,
      passes,
    });
    const { low, high } = estimateFalsePositiveRate(evidence);
    const worstLinks = findWorstLinks(setting, evidence);
    const total = (detection[setting]! + margins[setting]! * perMargin[setting]!) / 1000;
    return {
      value: String(formatDetectorParamValues(definition, { [param]: values[setting] })[param]),
      margin: roundToDigits(margins[setting]!, 9),
      mean: crashes === 0 ? null : roundToMicroseconds(total / crashes),
      falsePositives: totals[setting]!,
      low: typeof low === 'number' ? roundToDigits(low, 4) : null,
      high: typeof high === 'number' ? roundToDigits(high, 4) : null,
      ...(worstLinks && { worstLinks }),
    };
  });
  return { kind, param, density, observedTime, crashes, points };
}

/**
 * Returns the indexes of the settings at which the count of false positives changes visibly, each with the
 * one before it. They run from the last setting above `maxCount` to the second one without false positives.
 * Later settings that the user wrote are always included.
 */
function selectCurveVertices(
  counts: readonly number[],
  maxCount: number,
  isWritten: (setting: number) => boolean,
): number[] {
  const first = Math.max(
    0,
    counts.findLastIndex((count) => count > maxCount),
  );
  const lastNonZero = counts.findLastIndex((count) => count > 0);
  const last = Math.min(counts.length - 1, Math.max(first, lastNonZero + 1) + 1);
  const selected = new Set([first, last, ...[...counts.keys()].filter((i) => i > first && isWritten(i))]);
  let latest = counts[first]!;
  for (let i = first + 1; i <= last; i++) {
    const count = counts[i]!;
    if (isSameStep(count, latest)) continue;
    selected.add(i - 1).add(i);
    latest = count;
  }
  return [...selected].sort((a, b) => a - b);
}

/** Whether two counts or rates are so close that a curve stores no point between them. */
export function isSameStep(a: number, b: number): boolean {
  return Math.max(a, b) <= MIN_COUNT_RATIO * Math.min(a, b);
}

function roundToDigits(value: number, digits: number): number {
  return Number(value.toPrecision(digits));
}
