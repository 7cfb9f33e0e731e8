/** Reads and checks what must be true of a scenario: its thresholds and expectations. */
import { isDeepStrictEqual } from 'node:util';
import type * as z from 'zod';
import type { Candidate, Checks, Placed, Scenario, Threshold } from '../../../base/model.ts';
import type { Check } from '../../../base/result.ts';
import type { Problem } from '../../../base/util/problems.ts';
import { placeOf, problemsError, type Source } from '../../../base/util/source-file.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import type { MeasuredThreshold } from '../metric.ts';
import { detectorMetrics, metricNamed } from '../metrics.ts';
import { settleIfBlind, settleIfCensored } from './censored.ts';
import { verdictOnEndless } from './endless.ts';
import { readExpectations } from './expectations.ts';
import { describeGap } from './pattern-gaps.ts';
import { type Named, readThresholds, type thresholdsSchema } from './thresholds.ts';
import type { JudgedSubject } from './unmeasured.ts';
import { type SettledVerdict, type ThresholdEstimate, verdictOf } from './verdict.ts';

/** Thresholds that a configuration sets for all its scenarios. */
export interface SharedThresholds {
  readonly thresholds: z.output<typeof thresholdsSchema>;
  /** The configuration, and their place in it. */
  readonly source: Source;
  readonly at: Problem['path'];
}

/**
 * Returns problems of the scenario, but throws those of shared thresholds, which are in another file.
 * @param candidates that tags may name, including those that a command-line flag replaces
 */
export function readChecks(
  scenario: Scenario,
  candidates: readonly Candidate[],
  source: Source,
  shared: readonly SharedThresholds[] = [],
): { checks: Checks; problems: Problem[] } {
  const named: Named = {
    ...detectorsIn(candidates),
    phases: scenario.phases.filter(({ score }) => score).map(({ name }) => name),
  };
  const limits = readThresholds(scenario.thresholds, named);
  const expected = readExpectations(scenario);
  const placed = <T extends { readonly path: Problem['path'] }>(check: T): T & Placed => ({
    ...check,
    where: placeOf(source, check.path),
  });
  return {
    checks: {
      thresholds: [
        ...limits.thresholds.map(placed),
        ...uniqueThresholds(shared.flatMap((one) => applyShared(one, named))),
      ],
      expectations: expected.expectations.map(placed),
    },
    problems: [...limits.problems, ...expected.problems],
  };
}

/** A configuration and one of its projects may contain the same threshold. */
export function uniqueThresholds<T extends Pick<Threshold, 'text' | 'level'>>(limits: readonly T[]): T[] {
  const isSame = (a: T, b: T): boolean => a.text === b.text && a.level === b.level;
  return limits.filter((one, i) => limits.findIndex((other) => isSame(one, other)) === i);
}

/** The detectors and settings that tags may name. */
export function detectorsIn(candidates: readonly Candidate[]): Required<Pick<Named, 'detectors'>> {
  return { detectors: [...new Set(candidates.flatMap(({ detector, label }) => [detector, label]))] };
}

/**
 * Throws if a shared threshold has errors.
 * @param unsupported returns why a threshold with this key cannot be checked here, if so
 */
export function applyShared(
  { thresholds: body, source, at }: SharedThresholds,
  named: Named,
  unsupported: (key: string) => string | undefined = () => undefined,
): (Threshold & Placed)[] {
  const rejected = Object.keys(body).flatMap((key): Problem[] => {
    const message = unsupported(key);
    return message === undefined ? [] : [{ path: ['thresholds'], key, message }];
  });
  const rest = Object.entries(body).filter(([key]) => unsupported(key) === undefined);
  // thresholds of a whole configuration may name detectors of other scenarios
  const { detectors: _, ...anyDetector } = named;
  const { thresholds, problems: wrong } = readThresholds(
    Object.fromEntries(rest),
    at.length === 0 ? anyDetector : named,
  );
  const problems = [...rejected, ...wrong];
  if (problems.length > 0)
    throw problemsError(
      source,
      problems.map((problem) => ({ ...problem, path: [...at, ...problem.path] })),
    );
  return thresholds.map((one) => ({ ...one, shared: true, where: placeOf(source, [...at, ...one.path]) }));
}

/** What verdicts need to know about a run, besides its evidence. */
export interface RunFacts extends JudgedSubject {
  /** Other trials are still to come, or are in other shards. */
  readonly isPartial: boolean;
  /** Whether a node is planned to crash while one of its observers is up. */
  plansCrashes(phase: string | undefined): boolean;
}

/** @param evidenceIn a phase, or all scored time if undefined */
export function thresholdChecks(
  thresholds: readonly (Threshold & Placed)[],
  row: CandidateName,
  evidenceIn: (phase: string | undefined) => Evidence,
  facts: RunFacts,
): Check[] {
  return limitChecks(thresholds, row, (threshold) => {
    const estimate = settledEstimate(threshold, evidenceIn(threshold.tags.phase), facts);
    // phases have no evidence of the cluster
    const { cluster } = evidenceIn(undefined);
    const gap = cluster && describeGap(threshold, estimate.value, cluster);
    if (gap && verdictOf(threshold, estimate).verdict !== 'fail')
      return { value: estimate.value, settled: notMeasured(gap) };

    if (!facts.isPartial || !estimate.settled?.needsAllTrials) return estimate;
    const why = `the run is incomplete; so far, ${estimate.settled.why}`;
    return { ...estimate, settled: { verdict: 'inconclusive', why } };
  });
}

/** The estimate for a threshold, with a failed verdict if more trials would not decide it. */
function settledEstimate(threshold: Threshold, evidence: Evidence, facts: RunFacts): ThresholdEstimate {
  const { timed, ofCrashes, whyMissing } = metricNamed(threshold.metric);
  if (hasNothingToJudge(threshold, facts))
    return {
      value: null,
      settled: { verdict: 'inconclusive', why: 'the metric does not apply to this configuration' },
    };

  const unmeasured = whyUnmeasured(threshold, facts);
  if (unmeasured !== undefined) return { value: null, settled: notMeasured(unmeasured) };

  const estimate = estimateFor(threshold, evidence);
  const onEndless = verdictOnEndless(threshold, evidence);
  if (onEndless) return { value: estimate.value, settled: onEndless };

  if (estimate.value === null && whyMissing !== undefined)
    return { value: null, settled: { ...notMeasured(whyMissing), needsAllTrials: true } };

  if (ofCrashes && evidence.crashes.count === 0) {
    const settled = withoutCrashes(evidence, () => facts.plansCrashes(threshold.tags.phase));
    if (settled) return { value: null, settled };
  }
  if (ofCrashes && threshold.unit === 'count') return settleIfBlind(estimate, evidence.crashes, threshold);
  return timed ? settleIfCensored(estimate, timed.eventsIn(evidence), threshold, timed.words) : estimate;
}

export function hasNothingToJudge({ metric: id, shared }: Threshold, subject: JudgedSubject): boolean {
  const metric = metricNamed(id);
  return shared === true && metric.ofSomeSubjects === true && metric.whyUnmeasured?.(subject) !== undefined;
}

/** Why this kind of run never measures what a threshold limits, and the remedy; undefined if it does. */
export function whyUnmeasured({ metric: id, tags }: Threshold, subject: JudgedSubject): string | undefined {
  const metric = metricNamed(id);
  const why = metric.whyUnmeasured?.(subject);
  if (why !== undefined || !metric.wholeTrials || tags.phase === undefined) return why;
  return 'this metric is not measured per phase; remove the `phase` tag';
}

function notMeasured(why: string): SettledVerdict {
  return { verdict: 'fail', why: `not measured: ${why}`, undecidable: true };
}

/** The verdict if no crash was scored; undefined if the scenario has none to judge. */
function withoutCrashes(
  { planned, unwatched, discarded }: Evidence,
  plansCrashes: () => boolean,
): SettledVerdict | undefined {
  if (discarded > 0) {
    const why = `no crash was scored: ${discarded} of ${planned} were discarded (see crashes_discarded)`;
    return { verdict: 'inconclusive', why };
  }
  if (planned === 0 || !plansCrashes()) return undefined;
  if (unwatched >= planned) {
    const why =
      'no node monitors the nodes that crashed; crash a monitored node such as `leader`, or correct `judges` in the system definition';
    return { ...notMeasured(why), needsAllTrials: true };
  }
  return {
    ...notMeasured(
      `none of the ${planned} crashes was observable, because no observer had received a heartbeat from the node; crash a monitored node, and check that its heartbeats arrive first`,
    ),
    needsAllTrials: true,
  };
}

/** What was measured of the metric that a threshold limits. */
export function estimateFor(
  threshold: MeasuredThreshold & Pick<Threshold, 'metric'>,
  evidence: Evidence,
): ThresholdEstimate {
  const metric = metricNamed(threshold.metric);
  if (metric.forThreshold) return metric.forThreshold(evidence, threshold);
  const estimate = metric.compute(evidence, threshold.aggregate);
  // a limit on a count is about this run
  return metric.unit === 'count' ? { value: estimate.value } : estimate;
}

export function limitChecks(
  thresholds: readonly (Threshold & Placed)[],
  row: CandidateName,
  estimateOf: (threshold: Threshold) => ThresholdEstimate,
): Check[] {
  return thresholds
    .filter((threshold) => appliesTo(threshold, row))
    .map((threshold): Check => {
      const estimate = estimateOf(threshold);
      const { verdict, why, low, high, moreObservedTime, undecidable, endless } = verdictOf(
        threshold,
        estimate,
      );
      const { unit, value: limit, confidence } = threshold;
      const { value } = estimate;
      const metric = figureOf(threshold);
      return {
        ...headOf(threshold, row),
        verdict,
        why,
        ...(undecidable && { undecidable }),
        ...(endless && { endless }),
        measured: { unit, limit, confidence, value, low, high, ...(metric && { metric }) },
        // JSON has no infinity
        ...(moreObservedTime !== undefined && {
          moreObservedTime: Number.isFinite(moreObservedTime) ? moreObservedTime : null,
        }),
      };
    });
}

/** The id of the figure in results that has the same value; undefined if there is none, and for counts. */
function figureOf({ metric: id, aggregate, tags, unit }: Threshold): string | undefined {
  const figure = detectorMetrics.find(
    ({ metric, ...own }) => metric.id === id && isDeepStrictEqual(own.aggregate, aggregate),
  );
  const isSame = unit !== 'count' && (tags.phase === undefined || figure?.perPhase);
  return isSame ? figure?.id : undefined;
}

interface CandidateName {
  readonly label: string;
  readonly detector: string;
  readonly pattern?: Candidate['pattern'];
}

/** Fails all checks of a detector that threw an error. */
export function brokenChecks(
  { thresholds, expectations }: Checks,
  row: CandidateName,
  error: string,
): Check[] {
  const failed = { verdict: 'fail', why: `the detector threw an error: ${error}` } as const;
  return [
    ...thresholds
      .filter((threshold) => appliesTo(threshold, row))
      .map((threshold) => ({ ...headOf(threshold, row), ...failed })),
    ...expectations.map(({ text, where, level, phase }) => ({
      condition: text,
      kind: 'expectation' as const,
      where,
      level,
      row: row.label,
      phase,
      ...failed,
    })),
  ];
}

/** In an invalid run, no check passes and none fails. */
export function invalidate(checks: readonly Check[], reasons: readonly string[]): Check[] {
  const [first] = reasons;
  if (first === undefined) return [...checks];
  return checks.map(({ moreObservedTime: _, ...check }) => ({ ...check, verdict: 'invalid', why: first }));
}

export function appliesTo({ metric, shared, tags: { detector } }: Threshold, row: CandidateName): boolean {
  const acceptsWrites = row.pattern?.isProduct && !row.pattern.lacksClient;
  if (shared && metricNamed(metric).ofWrites && !acceptsWrites) return false;
  return detector === undefined || detector === row.detector || detector === row.label;
}

function headOf({ text, where, level, tags }: Threshold & Placed, { label }: CandidateName) {
  return { condition: text, kind: 'threshold' as const, where, level, row: label, phase: tags.phase ?? null };
}
