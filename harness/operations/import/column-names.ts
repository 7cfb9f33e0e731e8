/** Infers the meaning of a table column from its name. */

const MAX_CACHED_NAMES = 1000;
/** Every line of a log has the same few keys, and normalizing them again would take half of an import's time. */
const normalizedNames = new Map<string, string>();

/** Normalizes a column name to snake case: `Sent (ms)`, `sentMs` and `SENT_MS` all become `sent_ms`. */
export function normalizeColumnName(name: string): string {
  const cached = normalizedNames.get(name);
  if (cached !== undefined) return cached;
  if (normalizedNames.size === MAX_CACHED_NAMES) normalizedNames.clear();
  const normalized = toSnakeCase(name);
  normalizedNames.set(name, normalized);
  return normalized;
}

function toSnakeCase(name: string): string {
  const words = name.normalize('NFKC').replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ');
  return words
    .toLowerCase()
    .replaceAll(/[^\p{L}\d]+/gu, ' ')
    .trim()
    .replaceAll(' ', '_');
}

/**
 * The kind of value that a column holds, judging by its name.
 * - `success`: 1 or true means up.
 * - `failure`: 0 or false means up.
 * - `status`: words, HTTP codes, or 1 and 0 with either meaning.
 * - `loss`: the fraction of lost probes.
 * - `latency`: filled only if the probe got a reply.
 * - `value`: any metric.
 */
export type ColumnValueKind = 'success' | 'failure' | 'status' | 'loss' | 'latency' | 'value';

/**
 * The words in a column name that indicate each kind of value. The first match wins, so `exit_status` is not
 * classified as `status`, nor `timeout_ms` as `failure`.
 */
const KEYWORDS_BY_KIND: readonly (readonly [ColumnValueKind | undefined, string])[] = [
  [undefined, 'not|no|total|count|interval|limit|expected|max_\\w+|timeout_(?:ms|s|sec|seconds)|uptime'],
  ['loss', 'loss|packetloss'],
  [
    'failure',
    'down|outage|missed|failed|failures?|errors?|lost|timeout|timed_out|unreachable|dead|offline|exit|exitcode|rc|errno|return_code',
  ],
  ['success', 'up|ok|success|successful|succeeded|alive|healthy|online|reachable|available|ready|passed'],
  ['status', 'status|state|result|outcome|health|code|http|statuscode'],
  ['latency', 'rtt|latency|ping|duration|delay|elapsed|response_?time|round_?trip|ms|avg'],
  ['value', 'value'],
];
const PATTERNS_BY_KIND = KEYWORDS_BY_KIND.map(
  ([kind, words]) => [kind, new RegExp(`(?:^|_)(?:${words})(?:_|$)`)] as const,
);
const QUALIFIERS =
  'is|was|has|http|probe|check|response|packet|percent|pct|rate|ratio|time|total|min|max|s|sec|seconds|us|connect|dns|tcp|icmp';
const GENERIC_NAME = new RegExp(
  `^(?:(?:${[QUALIFIERS, ...KEYWORDS_BY_KIND.slice(1).map(([, words]) => words)].join('|')})(?:_|$)){1,6}$`,
);
const MEASUREMENT =
  /(?:^|_)(?:rtt|latency|ping|duration|delay|elapsed|time|jitter|avg|min|max|last|best|wrst|worst|st_?dev|[mun]?s|seconds|bytes|size|length|ttl|hops|cpu|mem|memory|load|temp|temperature)(?:_|$)/;

export function classifyColumnName(name: string): ColumnValueKind | undefined {
  // Ignore the labels of a Prometheus series, because they identify the sender.
  const plain = normalizeColumnName(name.split('{')[0]!);
  if (/^(?:time|latency|duration)_total$|^total_(?:time|latency|duration)/.test(plain)) return 'latency';
  return PATTERNS_BY_KIND.find(([, pattern]) => pattern.test(plain))?.[0];
}

/**
 * Returns whether a column name says only what kind of value the column holds. This is true of `is_up` and
 * `Loss%`, but not of `db1_up`, which also names a sender.
 */
export function isGenericColumnName(name: string): boolean {
  return classifyColumnName(name) !== undefined && GENERIC_NAME.test(normalizeColumnName(name));
}

/**
 * Returns whether a column name indicates a measurement, such as `rtt` or `cpu`. Numbers in such a column are
 * not status codes, even if they take few distinct values.
 */
export function isMeasurementColumnName(name: string): boolean {
  return MEASUREMENT.test(normalizeColumnName(name));
}
