/** Lets the twin of a live scenario decide the checks that the live trials leave open, or are too short to fail. */
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { poissonBounds } from '../../../base/stats/intervals.ts';
import { HOUR } from '../../../base/util/units.ts';
import { requireMetric } from '../totals/metrics.ts';

/** The result of a twin, or why it has none. */
export type TwinOutcome =
  | { readonly kind: 'finished'; readonly result: ScenarioResult }
  | { readonly kind: 'unfinished'; readonly why: string };

/** A live rate contradicts the simulated one if chance explains it with less than this probability. */
const MAX_FALSE_CONTRADICTION = 0.01;

/** A live failure always stands. */
export function concludeWithTwin(live: ScenarioResult, twin: TwinOutcome | undefined): ScenarioResult {
  if (!twin) return live;
  if (twin.kind === 'unfinished')
    return {
      ...live,
      checks: live.checks.map((check) => explainIfOpen(check, `The simulation did not finish: ${twin.why}`)),
    };
  const decide = (check: CheckResult): CheckResult => {
    const simulated = findTwinCheck(twin.result, check);
    return simulated ? decideCheck(live, check, twin.result, simulated) : check;
  };
  return {
    ...live,
    checks: live.state === 'complete' ? live.checks.map(decide) : live.checks,
    twin: twin.result,
  };
}

export function findTwinCheck({ checks }: ScenarioResult, live: CheckResult): CheckResult | undefined {
  return checks.find(
    ({ row, condition, phase }) => row === live.row && condition === live.condition && phase === live.phase,
  );
}

function decideCheck(
  live: ScenarioResult,
  check: CheckResult,
  twin: ScenarioResult,
  simulated: CheckResult,
): CheckResult {
  if (check.verdict === 'fail' || check.verdict === 'invalid') return check;
  // A count or an expectation is a fact about the live trials, whereas the twin has far more trials.
  const isEstimate = simulated.measured !== undefined && simulated.measured.unit !== 'count';
  const appliesLive =
    isEstimate || simulated.age !== undefined || failsWithDiscardedCrashes(live, twin, simulated);
  if (simulated.verdict === 'fail' && !simulated.undecidable && appliesLive)
    return adoptVerdict(check, simulated);
  if (check.verdict === 'pass' || !isEstimate) return check;
  if (simulated.verdict !== 'pass')
    return explainIfOpen(check, `The simulation cannot decide it either: ${simulated.why}`);
  const objection = findObjection(live, check, simulated);
  return objection
    ? explainIfOpen(check, `The simulation passes, but ${objection}`)
    : adoptVerdict(check, simulated);
}

/** Whether a live count of crashes would exceed its limit if the discarded crashes had gone as the twin's did. */
function failsWithDiscardedCrashes(
  live: ScenarioResult,
  twin: ScenarioResult,
  { row, metric, measured }: CheckResult,
): boolean {
  const readMetric = ({ rows }: ScenarioResult, id: string) =>
    rows.find(({ label }) => label === row)?.metrics[id];
  if (!metric || !measured || !requireMetric(metric).ofCrashes) return false;
  const discarded = readMetric(live, 'crashes_discarded')?.value;
  const simulated = readMetric(twin, metric);
  if (!discarded || !simulated?.value || !simulated.n) return false;
  return (
    (readMetric(live, metric)?.value ?? 0) + (discarded * simulated.value) / simulated.n > measured.limit
  );
}

function explainIfOpen(check: CheckResult, sentence: string): CheckResult {
  return check.verdict === 'inconclusive' ? { ...check, why: `${check.why}. ${sentence}` } : check;
}

function adoptVerdict({ where, level, measured: live }: CheckResult, simulated: CheckResult): CheckResult {
  if (!simulated.measured) return { ...simulated, where, level, isSimulated: true };
  // The row's metric holds the live figure.
  const { metric: _, ...measured } = simulated.measured;
  return { ...simulated, where, level, measured, isSimulated: true, ...(live && { live }) };
}

/** Says why the live trials do not support the pass of their twin. */
function findObjection(live: ScenarioResult, check: CheckResult, simulated: CheckResult): string | undefined {
  if (live.warnings.some(({ id }) => id === 'disagreement')) return 'a detector acts differently in a replay';
  const { value = null, limit = 0 } = check.measured ?? {};
  if (value === null) return 'the live trials measured nothing to check it against';
  const provenSide = Math.sign((simulated.measured!.value ?? 0) - limit);
  const isBeyondLimit = Math.sign(value - limit) === -provenSide;
  const isContradicted =
    isBeyondLimit && (check.metric !== 'false_positive_rate' || isRateHigher(live, check, simulated));
  return isContradicted ? 'the live trials contradict it' : undefined;
}

/** One false positive in a minute is a high rate, so only a rate that chance cannot explain counts. */
function isRateHigher(
  { rows }: ScenarioResult,
  { row, measured }: CheckResult,
  simulated: CheckResult,
): boolean {
  const hours = rows.find(({ label }) => label === row)!.figures.observedTime / HOUR;
  const count = Math.round(measured!.value! * hours);
  const byChance = poissonBounds(count, 1 - MAX_FALSE_CONTRADICTION).low / hours;
  // The check's own bound knows that one stall can hit every link.
  return Math.min(byChance, measured!.low ?? Number.POSITIVE_INFINITY) > (simulated.measured!.high ?? 0);
}
