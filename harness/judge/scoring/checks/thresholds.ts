/** Reads thresholds: limits on metrics, such as `detection_time{detector:phi}: p(99) < 1s`. */
import * as z from 'zod';
import type {
  Aggregate,
  Expression,
  LimitedMetric,
  Ms,
  Operator,
  Tags,
  Threshold,
  Unit,
} from '../../../base/model.ts';
import type { Problem } from '../../../base/util/problems.ts';
import { didYouMean, nearest } from '../../../base/util/suggest.ts';
import { formatList, someOf } from '../../../base/util/text.ts';
import { HOUR, parseDuration, parsePercent, parseRate } from '../../../base/util/units.ts';
import { metricAliases, metricNamed, thresholdMetrics } from '../metrics.ts';

export const level = z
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
      level,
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

/** The names that tags may use. */
export interface Named {
  /** (default: any) */
  readonly detectors?: readonly string[];
  /** Scored phases only. */
  readonly phases: readonly string[];
}

export function readThresholds(
  body: ThresholdsBody,
  named: Named,
): { thresholds: Threshold[]; problems: Problem[] } {
  const thresholds: Threshold[] = [];
  const problems: Problem[] = [];
  for (const [key, written] of Object.entries(body)) {
    const subject = subjectOf(key, named);
    if ('message' in subject) {
      problems.push({ path: ['thresholds'], key, message: subject.message });
      continue;
    }
    const list = Array.isArray(written) ? written : [written];
    for (const [i, one] of list.entries()) {
      const options =
        typeof one === 'string' ? { limit: one, level: 'fail' as const, abortOnFail: false } : one;
      const path = [
        'thresholds',
        key,
        ...(Array.isArray(written) ? [i] : []),
        ...(typeof one === 'string' ? [] : ['limit']),
      ];
      const metric = thresholdMetrics[subject.metric]!;
      const parsed = parseExpression(options.limit, subject.metric, metric);
      if (isParseError(parsed)) {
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
      const duplicate = thresholds.find((other) => subjectKey(other) === subjectKey(threshold));
      if (duplicate)
        problems.push({ path, message: `this threshold duplicates "${duplicate.text}"; remove one of them` });
      else thresholds.push(threshold);
    }
  }
  return { thresholds, problems };
}

/** The longest limit on the time to detect a crash; 0 if there is none. Ignores thresholds with errors. */
export function longestDetectionLimit(bodies: readonly ThresholdsBody[], phases: readonly string[]): Ms {
  const limits = bodies
    .flatMap((body) => readThresholds(body, { phases }).thresholds)
    .filter(({ metric }) => metricNamed(metric).timed?.words.lastAsLongAs === 'crashes');
  return Math.max(0, ...limits.map(({ value }) => value));
}

/** Equal for thresholds that limit the same. A stricter one with `level: warn` is allowed besides one that fails. */
function subjectKey({ metric, tags, aggregate, level: onFailure }: Omit<Threshold, 'path'>): string {
  const { detector = '', phase = '', cause = '' } = tags;
  return JSON.stringify([metric, detector, phase, cause, aggregateName(aggregate), onFailure]);
}

function subjectOf(key: string, named: Named): { metric: string; tags: Tags } | { message: string } {
  const [, name = '', rest] = /^\s*([^{]*?)\s*(\{.*)?$/s.exec(key) ?? [];
  const metric = metricAliases.get(name) ?? name;
  const metrics = [...Object.keys(thresholdMetrics), ...metricAliases.keys()];
  if (!Object.hasOwn(thresholdMetrics, metric)) {
    return {
      message: `unknown metric "${metric}"${didYouMean(metric, metrics)} (known: ${metrics.join(', ')})`,
    };
  }
  if (rest === undefined) return { metric, tags: {} };
  const inner = /^\{([^{}]*)\}$/.exec(rest.trim())?.[1];
  if (inner === undefined) return { message: `invalid tags "${rest.trim()}"; write ${metric}{detector:phi}` };
  const tags = tagsOf(inner, metric, named);
  return 'message' in tags ? tags : { metric, tags };
}

function tagsOf(inner: string, metric: string, named: Named): Tags | { message: string } {
  const values: Readonly<Record<keyof Tags, readonly string[] | undefined>> = {
    detector: named.detectors,
    phase: named.phases,
    cause: metricNamed(metric).hasCause ? CAUSES : [],
  };
  const tags: Record<string, string> = {};
  for (const part of inner.split(',')) {
    const [, tag = '', value = ''] = /^\s*([\w-]*)\s*:\s*(.*?)\s*$/.exec(part) ?? [];
    const known = Object.keys(values).filter((one) => values[one as keyof Tags]?.length !== 0);
    if (!known.includes(tag)) {
      return {
        message: `unknown tag "${tag || part.trim()}"${didYouMean(tag, known)} (${metric} takes ${known.join(', ')})`,
      };
    }
    if (Object.hasOwn(tags, tag)) return { message: `tag "${tag}" is given twice` };
    const names = values[tag as keyof Tags];
    if (names && !names.includes(value)) {
      return { message: `unknown ${tag} "${value}"${didYouMean(value, names)} (known: ${someOf(names)})` };
    }
    tags[tag] = value;
  }
  return tags;
}

/** The detector in the tags of a threshold's key, if there is one. */
export function detectorIn(key: string): string | undefined {
  return /[{,]\s*detector\s*:\s*([^,}]*?)\s*[,}]/.exec(key)?.[1];
}

interface ParseError {
  readonly message: string;
  /** Where in the text, counted from 0. */
  readonly at: number;
  readonly fix?: string;
}

const DEFAULT_CONFIDENCE = 0.95;
const FORM =
  /^\s*(?<aggregate>[^<>=!≤≥@]*?)\s*(?<op>[<>=!≤≥]+)\s*(?<value>[^@]*?)\s*(?:@\s*(?<confidence>.*?)\s*)?$/d;

/**
 * Reads `[aggregate] <op> <value> [@confidence]`, such as `p(99) < 1s` or `< 0.5/h @99%`.
 * @param name of the metric, for messages
 */
export function parseExpression(text: string, name: string, metric: LimitedMetric): Expression | ParseError {
  const match = FORM.exec(text);
  if (!match)
    return {
      message: `"${text.trim()}" is not a valid limit`,
      at: 0,
      fix: `write ${exampleLimit(name, metric)}`,
    };
  const part = (group: 'aggregate' | 'op' | 'value' | 'confidence'): Part | undefined => {
    const range = match.indices!.groups![group];
    return range && { text: match.groups![group]!, at: range[0] };
  };
  const aggregate = aggregateOf(part('aggregate')!, name, metric);
  if (isParseError(aggregate)) return aggregate;
  const op = operatorOf(part('op')!, name, metric);
  if (isParseError(op)) return op;
  const value = limitOf(part('value')!, op, name, metric);
  if (isParseError(value)) return value;
  const confidence = confidenceOf(part('confidence'));
  if (isParseError(confidence)) return confidence;
  return { ...(aggregate && { aggregate }), op, value, unit: metric.unit, confidence };
}

export function isParseError(parsed: unknown): parsed is ParseError {
  return typeof parsed === 'object' && parsed !== null && 'message' in parsed;
}

/** `p(99.9)`, `avg`, or nothing. */
export function aggregateName(aggregate: Aggregate | undefined): string {
  if (aggregate === undefined || aggregate === 'avg') return aggregate ?? '';
  return `p(${Number((100 * aggregate.quantile).toPrecision(12))})`;
}

interface Part {
  readonly text: string;
  readonly at: number;
}

function aggregateOf(
  { text, at }: Part,
  name: string,
  metric: LimitedMetric,
): Aggregate | undefined | ParseError {
  const known = metric.aggregates.map((aggregate) => (aggregate === 'p' ? 'p(99)' : aggregate));
  if (text === '' && known.length === 0) return undefined;
  if (text === '' || known.length === 0) {
    const message =
      text === '' ? `${name} needs an aggregate` : `${name} does not take an aggregate such as "${text}"`;
    return { message, at, fix: `write ${exampleLimit(name, metric)}` };
  }
  const takes = (aggregate: 'p' | 'avg'): boolean => metric.aggregates.includes(aggregate);
  if (text === 'avg' && takes('avg')) return 'avg';
  const percentile = /^p\(\s*(\d+(?:\.\d+)?)\s*\)$/.exec(text);
  if (percentile && takes('p')) {
    const quantile = Number(`${percentile[1]}e-2`);
    if (quantile > 0 && quantile < 1) return { quantile };
    return { message: `p(${percentile[1]}) is not between p(0) and p(100)`, at, fix: 'write p(99)' };
  }
  const fix = `write ${nearest(text, known) ?? known.join(' or ')}`;
  return { message: `unknown aggregate "${text}" for ${name}`, at, fix };
}

function operatorOf(
  { text: typed, at }: Part,
  name: string,
  { better }: LimitedMetric,
): Operator | ParseError {
  const text = typed.replace('≤', '<=').replace('≥', '>=');
  const right = { lower: ['<', '<='], higher: ['>', '>='], neither: ['<', '<=', '>', '>='] }[better];
  if (right.includes(text)) return text as Operator;
  const fix = `write ${formatList(right, 'or')}`;
  if (!['<', '<=', '>', '>='].includes(text)) {
    return { message: `unsupported operator "${text}"`, at, fix };
  }
  const side = better === 'lower' ? 'an upper' : 'a lower';
  return { message: `${name} needs ${side} limit, because ${better} is better`, at, fix };
}

function limitOf({ text, at }: Part, op: Operator, name: string, metric: LimitedMetric): number | ParseError {
  const { unit } = metric;
  const { read, fix } = UNITS[unit];
  const value = read(text);
  if (value === undefined) {
    const message =
      text === ''
        ? 'the limit has no value'
        : unit !== 'count' && /^[\d.]+$/.test(text)
          ? `${text} has no unit`
          : `"${text}" is not a valid limit for ${name}`;
    return { message, at, fix };
  }
  if (unit === 'share' && value > 1)
    return { message: `${text} is more than 100%`, at, fix: 'write less than 100%' };
  if (unit === 'count' && value === 0 && op === '<')
    return { message: 'a count cannot be below 0', at, fix: `write ${name} <= 0` };
  const isPossible = op.startsWith('<') ? value > 0 : unit !== 'share' || value < 1;
  if (unit === 'count' || isPossible) return value;
  const allow = `allow a small margin, as in ${exampleLimit(name, metric)}`;
  return { message: `no run is long enough to prove ${name} ${op} ${text}`, at, fix: allow };
}

interface WrittenUnit {
  /** Returns undefined for an invalid text. */
  read(text: string): number | undefined;
  readonly fix: string;
  readonly example: string;
}

const DURATION = 'write a duration, such as 250ms or 1s (units: us, ms, s, m, h, d)';
const RATE = 'write a rate, such as 0.5/h or 1/30d (units: /s, /m, /h, /d)';
const SIZE = 'write a size, such as 500B or 4kB (units: B, kB, MB)';

/** How limits are written. */
const UNITS: Readonly<Record<Unit, WrittenUnit>> = {
  ms: { read: parseDuration, fix: DURATION, example: '1s' },
  us: { read: (text) => scaled(parseDuration(text), 1000), fix: DURATION, example: '50us' },
  h: { read: parseHours, fix: DURATION, example: '1h' },
  '1/h': { read: parseRate, fix: RATE, example: '0.5/h' },
  '1/s': { read: (text) => scaled(parseRate(text), 1000 / HOUR), fix: RATE, example: '10/s' },
  share: { read: parsePercent, fix: 'write a percentage, such as 99.9%', example: '1%' },
  count: {
    read: (text) => (/^\d+$/.test(text) ? Number(text) : undefined),
    fix: 'write a whole number, such as 0 or 3',
    example: '0',
  },
  B: { read: parseSize, fix: SIZE, example: '4kB' },
  MB: { read: (text) => scaled(parseSize(text), 1e-6), fix: SIZE, example: '100MB' },
  'B/s': {
    read: (text) => (text.endsWith('/s') ? parseSize(text.slice(0, -2)) : undefined),
    fix: 'write a size per second, such as 4kB/s (units: B/s, kB/s, MB/s)',
    example: '4kB/s',
  },
};

function scaled(value: number | undefined, factor: number): number | undefined {
  return value === undefined ? undefined : value * factor;
}

/** Divides as the metric does. Multiplying by 1 / HOUR would make `1h` a little less than 1. */
function parseHours(text: string): number | undefined {
  const ms = parseDuration(text);
  return ms === undefined ? undefined : ms / HOUR;
}

function parseSize(text: string): number | undefined {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)\s*(B|kB|MB)$/.exec(text) ?? [];
  return amount === undefined ? undefined : Number(amount) * { B: 1, kB: 1e3, MB: 1e6 }[unit as 'B'];
}

function confidenceOf(part: Part | undefined): number | ParseError {
  if (!part) return DEFAULT_CONFIDENCE;
  const confidence = parsePercent(part.text);
  if (confidence !== undefined && confidence >= 0.5 && confidence < 1) return confidence;
  const fix = 'write a percentage of at least 50% and below 100%, such as @95%';
  return { message: `invalid confidence "${part.text}"`, at: part.at, fix };
}

/** A valid limit: `detection_time p(99) < 1s`. */
export function exampleLimit(name: string, { aggregates, better, unit }: LimitedMetric): string {
  const aggregate = aggregates.includes('p') ? 'p(99)' : aggregates[0];
  const value = unit === 'share' && better === 'higher' ? '99.9%' : UNITS[unit].example;
  const op = better === 'higher' ? '>' : unit === 'count' ? '<=' : '<';
  return [name, aggregate, op, value].filter(Boolean).join(' ');
}
