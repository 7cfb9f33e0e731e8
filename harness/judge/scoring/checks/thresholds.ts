/** Reads thresholds: limits on metrics, such as `detection_time{detector:phi}: p(99) < 1s`. */
import * as z from 'zod';
import type { Threshold, ThresholdTags } from '../../../base/model/checks.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { ValidationProblem } from '../../../base/util/problems.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { metricAliases, requireMetric, thresholdMetrics } from '../totals/metrics.ts';
import { formatAggregate, isLimitParseError, parseLimitExpression } from './limit-expression.ts';

export const checkLevelSchema = z
  .enum(['fail', 'warn'])
  .default('fail')
  .describe(
    'Severity of a failed check. With `fail` the run exits 1; with `warn` the failure is only reported.',
  );

const limit = z.union(
  [
    z.string(),
    z.strictObject({
      limit: z.string().describe('`[aggregate] <op> <value> [@confidence]`, such as `p(99) < 1s`.'),
      level: checkLevelSchema,
      abortOnFail: z
        .boolean()
        .default(false)
        .describe(
          'Stop the scenario early when this threshold has clearly failed. Checked after 1, 2, 4, 8, … trials.',
        ),
    }),
  ],
  { error: 'expected a limit such as "< 0.5/h", or { limit: "< 0.5/h", level: warn }' },
);

export const thresholdsSchema = z
  .record(z.string(), z.union([limit, z.array(limit).min(1)]))
  .default({})
  .describe(
    'Pass/fail limits by metric, such as `"false_positive_rate{detector:phi,phase:quiet}": "< 0.5/h"`. See `flatline list thresholds`.',
  );

type ThresholdsBody = z.output<typeof thresholdsSchema>;

const CAUSES = ['clean', 'stall', 'partition'] as const;

/** The values that a threshold's tags may have, as in `{detector:phi,phase:quiet}`. */
export interface AllowedTagValues {
  /** The allowed detector names and labels. If absent, any name is allowed. */
  readonly detectors?: readonly string[];
  /** The names of the scored phases. */
  readonly phases: readonly string[];
}

export function readThresholds(
  body: ThresholdsBody,
  tagValues: AllowedTagValues,
): { thresholds: Threshold[]; problems: ValidationProblem[] } {
  const thresholds: Threshold[] = [];
  const problems: ValidationProblem[] = [];
  for (const [key, entry] of Object.entries(body)) {
    const subject = parseThresholdKey(key, tagValues);
    if ('message' in subject) {
      problems.push({ path: ['thresholds'], key, message: subject.message });
      continue;
    }
    const list = Array.isArray(entry) ? entry : [entry];
    for (const [i, limitEntry] of list.entries()) {
      const options =
        typeof limitEntry === 'string'
          ? { limit: limitEntry, level: 'fail' as const, abortOnFail: false }
          : limitEntry;
      const path = [
        'thresholds',
        key,
        ...(Array.isArray(entry) ? [i] : []),
        ...(typeof limitEntry === 'string' ? [] : ['limit']),
      ];
      const metric = thresholdMetrics[subject.metric]!;
      const parsed = parseLimitExpression(options.limit, subject.metric, metric);
      if (isLimitParseError(parsed)) {
        const fix = parsed.fix ? `; ${parsed.fix.replace(`${subject.metric} `, '')}` : '';
        problems.push({
          path,
          message: `"${options.limit}", character ${parsed.at + 1}: ${parsed.message}${fix}`,
        });
        continue;
      }
      const text = `${key} ${options.limit.trim().replace(/\s+/g, ' ')}`;
      const threshold = {
        ...parsed,
        ...subject,
        text,
        level: options.level,
        abortOnFail: options.abortOnFail,
        path,
      };
      const duplicate = thresholds.find((other) => duplicateKey(other) === duplicateKey(threshold));
      if (duplicate)
        problems.push({ path, message: `this threshold duplicates "${duplicate.text}"; remove one of them` });
      else thresholds.push(threshold);
    }
  }
  return { thresholds, problems };
}

/**
 * Returns the longest limit that any threshold sets on crash detection time, or 0 if there is none.
 * Thresholds with errors are ignored.
 */
export function findLongestDetectionLimit(bodies: readonly ThresholdsBody[], phases: readonly string[]): Ms {
  const limits = bodies
    .flatMap((body) => readThresholds(body, { phases }).thresholds)
    .filter(({ metric }) => requireMetric(metric).timed?.words.lastAsLongAs === 'crashes');
  return Math.max(0, ...limits.map(({ value }) => value));
}

/**
 * Returns a key that is equal for duplicate thresholds. The key includes the level, so a stricter `warn`
 * threshold may stand beside a `fail` threshold.
 */
function duplicateKey({
  metric,
  tags,
  aggregate,
  level: onFailure,
  clusterLinks,
}: Omit<Threshold, 'path'>): string {
  const { detector = '', phase = '', cause = '' } = tags;
  return JSON.stringify([
    metric,
    detector,
    phase,
    cause,
    formatAggregate(aggregate),
    onFailure,
    clusterLinks,
  ]);
}

/** Matches the names under which results report the CPU time and memory of processes, and likely guesses. */
const PROCESS_USAGE_NAME = /cpu|memory|megabytes/i;

function parseThresholdKey(
  key: string,
  tagValues: AllowedTagValues,
): { metric: string; tags: ThresholdTags } | { message: string } {
  const [, name = '', rest] = /^\s*([^{]*?)\s*(\{.*)?$/s.exec(key) ?? [];
  const metric = metricAliases.get(name) ?? name;
  const metrics = [...Object.keys(thresholdMetrics), ...metricAliases.keys()];
  if (!Object.hasOwn(thresholdMetrics, metric)) {
    if (PROCESS_USAGE_NAME.test(metric))
      return {
        message: `"${metric}" cannot have a threshold, because the CPU time and memory of a process vary with the host; limit its traffic instead, with wire_bytes_sent`,
      };
    const [, base = '', percentile] = /^(.+)_(?:p(\d+)|mean)$/.exec(metric) ?? [];
    if (metrics.includes(base)) {
      const statistic = percentile === undefined ? 'avg' : `p(${percentile})`;
      return { message: `a threshold has its statistic in the limit; write ${base}: ${statistic} < …` };
    }
    return {
      message: `unknown metric "${metric}"${didYouMean(metric, metrics)} (known: ${metrics.join(', ')})`,
    };
  }
  if (rest === undefined) return { metric, tags: {} };
  const inner = /^\{([^{}]*)\}$/.exec(rest.trim())?.[1];
  if (inner === undefined) return { message: `invalid tags "${rest.trim()}"; write ${metric}{detector:phi}` };
  const tags = parseTags(inner, metric, tagValues);
  return 'message' in tags ? tags : { metric, tags };
}

function parseTags(
  inner: string,
  metric: string,
  tagValues: AllowedTagValues,
): ThresholdTags | { message: string } {
  const values: Readonly<Record<keyof ThresholdTags, readonly string[] | undefined>> = {
    detector: tagValues.detectors,
    phase: tagValues.phases,
    cause: requireMetric(metric).hasCause ? CAUSES : [],
  };
  const tags: Record<string, string> = {};
  for (const part of inner.split(',')) {
    const [, tag = '', value = ''] = /^\s*([\w-]*)\s*:\s*(.*?)\s*$/.exec(part) ?? [];
    const supportedTags = Object.keys(values).filter(
      (name) => values[name as keyof ThresholdTags]?.length !== 0,
    );
    if (!supportedTags.includes(tag)) {
      return {
        message: `unknown tag "${tag || part.trim()}"${didYouMean(tag, supportedTags)} (${metric} takes ${supportedTags.join(', ')})`,
      };
    }
    if (Object.hasOwn(tags, tag)) return { message: `tag "${tag}" is given twice` };
    const names = values[tag as keyof ThresholdTags];
    if (names && !names.includes(value)) {
      return {
        message: `unknown ${tag} "${value}"${didYouMean(value, names)} (known: ${formatTruncatedList(names)})`,
      };
    }
    tags[tag] = value;
  }
  return tags;
}

/** Returns the value of the `detector` tag in a threshold's key, or undefined if the key has no such tag. */
export function extractDetectorTag(key: string): string | undefined {
  return /[{,]\s*detector\s*:\s*([^,}]*?)\s*[,}]/.exec(key)?.[1];
}

/** Returns the ID of the metric with which a threshold begins. It does not check that the metric exists. */
export function extractMetricId(threshold: string): string {
  const [name = ''] = /[\w-]+/.exec(threshold) ?? [];
  return metricAliases.get(name) ?? name;
}

/** Whether a shared threshold has the metric and the `detector` tag of a value of `--threshold`. */
export function isThresholdOfFlag({ shared, metric, tags }: Threshold, text: string): boolean {
  return shared === true && metric === extractMetricId(text) && tags.detector === extractDetectorTag(text);
}
