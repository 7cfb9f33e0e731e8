/** Infers from its name what a column of a table holds, or a field on a line of a log. */
import type { TimeUnit } from './lines.ts';

const MAX_CACHED_NAMES = 1000;
/** Every line of a log has the same few keys, and normalizing them again would take half of an import's time. */
const normalizedNames = new Map<string, string>();

/** Normalizes a column name to snake case: `Sent (ms)`, `sentMs` and `SENT_MS` all become `sent_ms`. */
export function normalizeColumnName(name: string): string {
  if (normalizedNames.size === MAX_CACHED_NAMES) normalizedNames.clear();
  return normalizedNames.getOrInsertComputed(name, toSnakeCase);
}

function toSnakeCase(name: string): string {
  const words = name.normalize('NFKC').replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ');
  return words
    .toLowerCase()
    .replaceAll(/[^\p{L}\d]+/gu, ' ')
    .trim()
    .replaceAll(' ', '_');
}

function anyWord(words: string): RegExp {
  return new RegExp(`(?:^|_)(?:${words})(?=_|$)`, 'u');
}

// The names below identify a link, a time or a heartbeat.

const HOST_WORDS =
  'host|target|dest|destination|dst|server|node|peer|sender|device|site|service|monitor|endpoint|worker|instance|member|pod';
const OBSERVER_WORDS = 'observer|receiver|source|src|from|probe|prb|vantage';
const ID_SUFFIX = '(?:_?(?:name|id|host|address|addr|ip|url|no|nr|num|number|index))?';

/** The normalized names whose value surely is the host that was checked, as a regular expression. */
export const HOST_NAME_PATTERN = `(?:${HOST_WORDS})${ID_SUFFIX}|url|ip|ip_?address|address|addr`;

const LINK_NAMES = [
  ['observer', new RegExp(`^(?:${OBSERVER_WORDS})${ID_SUFFIX}$`)],
  ['peer', new RegExp(`(?:^|_)(?:${HOST_NAME_PATTERN}|(?:series|client)${ID_SUFFIX}|name|id)$`)],
] as const;
const HOST_NAME = new RegExp(`^(?:${HOST_NAME_PATTERN})$`);
const HOST_LIST_NAME = new RegExp(`^(?:${HOST_WORDS}|url|ip|ping)s$`);

/** Returns the end of a link that a column such as `host`, `worker_id` or `source` may name. */
export function findLinkRole(name: string): 'peer' | 'observer' | undefined {
  const plain = normalizeColumnName(name);
  return LINK_NAMES.find(([, pattern]) => pattern.test(plain))?.[0];
}

export function isHostName(name: string): boolean {
  return HOST_NAME.test(normalizeColumnName(name));
}

/** Returns whether a name such as `hosts` stands for a list of them. */
export function isHostListName(name: string): boolean {
  return HOST_LIST_NAME.test(normalizeColumnName(name));
}

/** An address identifies a sender unreliably, because it can change, and a failed probe may have none. */
export function isAddressName(name: string): boolean {
  return /(?:^|_)(?:ip|address|addr)$/.test(normalizeColumnName(name));
}

/** TCP sequence numbers are excluded, because they count bytes. */
const SEQ_NAME =
  /^(?!tcp)(?:\p{L}+_)?(?:seq|sequence|sequenz)(?:_?(?:no|nr|num|number|nummer|id))?$|^(?:heartbeat|beat|hb|packet|message|msg|ping|probe)_(?:no|nr|num|number|seq)$/u;

/** Matches `seq`, `SeqNo`, `sequence number`, `hb_seq` or `heartbeat_no`. */
export function isSequenceColumnName(name: string): boolean {
  return SEQ_NAME.test(normalizeColumnName(name));
}

/** Whether a time says when a probe was sent, or when its reply arrived. */
export type TimeRole = 'sent' | 'arrived';

const SEND_NAME = anyWord('sen[td](?:time)?|start(?:ed|time)?|begin|request(?:ed)?|tx|pub|publish(?:ed)?');
const ARRIVAL_NAME = anyWord(
  '(?:arriv|receiv|recv|heard|seen|finish|complet|respon|repl[iy])[a-z]*|end(?:ed|time)?|rx|sub',
);

/** Returns the role that a name such as `sent_at` states. Names such as `timestamp` state none. */
export function findTimeRoleInName(name: string): TimeRole | undefined {
  const plain = normalizeColumnName(name);
  // `request_received_at` is an arrival.
  if (ARRIVAL_NAME.test(plain)) return 'arrived';
  return SEND_NAME.test(plain) ? 'sent' : undefined;
}

/** Returns whether a name such as `timestamp` stands for the time of its row, and says no more. */
export function isPlainTimeName(name: string): boolean {
  return /^(?:timestamp|time|ts|date|datetime|at|checked_at)$/.test(normalizeColumnName(name));
}

// The names below stand for the result of a probe.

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
  ['latency', 'rtt|latency|ping|duration|delay|elapsed|response_?time|round_?trip|ms|avg|median'],
  ['value', 'value'],
];
const PATTERNS_BY_KIND = KEYWORDS_BY_KIND.map(([kind, words]) => [kind, anyWord(words)] as const);
const QUALIFIERS =
  'is|was|has|http|probe|check|response|packet|percent|pct|rate|ratio|time|total|min|max|s|sec|seconds|us|connect|dns|tcp|icmp';
const GENERIC_NAME = new RegExp(
  `^(?:(?:${[QUALIFIERS, ...KEYWORDS_BY_KIND.slice(1).map(([, words]) => words)].join('|')})(?:_|$)){1,6}$`,
);
const MEASUREMENT =
  /(?:^|_)(?:rtt|latency|ping|duration|delay|elapsed|time|jitter|avg|min|max|last|best|wrst|worst|st_?dev|[mun]?s|seconds|bytes|size|length|ttl|hops|cpu|mem|memory|load|temp|temperature)(?:_|$)/;

export function classifyColumnName(name: string): ColumnValueKind | undefined {
  const plain = toPlainName(name);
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

// The names below stand for a latency.

const LATENCY_WORDS =
  '(?:rtt|latency|ping|delay|duration|elapsed|(?:response|resp|reply)_?time|round_?trip(?:_?time)?)(?:ms)?|took|time_taken|time_total|total_time|latenz|antwortzeit|latence|latencia';
const UNIT_WORDS: Readonly<Record<TimeUnit, string>> = {
  ms: 'ms|msecs?|millis|milliseconds?|millisekunden|(?:rtt|latency|ping|delay|duration|elapsed|(?:response)?time)ms',
  us: '[uμ]s$|usecs?|micros|microseconds?|mikrosekunden',
  ns: 'ns$|nsecs?|nanos|nanoseconds?|nanosekunden',
  s: 's$|secs?|seconds?|sekunden',
};
const ANY_UNIT_WORD = Object.values(UNIT_WORDS).join('|');
/** Words for one phase of a request, or for one statistic of several requests. */
const PHASE_OR_STATISTIC_WORDS =
  'min|max|best|worst|p\\d\\d+|dns|lookup|namelookup|connect|appconnect|tcp|tls|ssl|handshake|ttfb|first_byte|starttransfer|pretransfer|transfer|redirect|download|upload|wait|queue|processing';
const NEUTRAL_WORDS =
  'time|total|avg|average|mean|median|last|response|reply|request|probe|check|http|icmp|in';

const LATENCY = anyWord(LATENCY_WORDS);
const PHASE_OR_STATISTIC = anyWord(PHASE_OR_STATISTIC_WORDS);
/** Matches the names of durations, times and counts that are no latency. */
const OTHER_QUANTITY = anyWord(
  'jitter|[ms]dev|std|stddev|stdev|interval|period|every|timeout|limit|threshold|expected|count|loss|lost|seq|id|no|status|code|ok|up|success|uptime|downtime|outage|age|since|offset|drift|gap|ttl|cpu|gc|sent|send|start|end|arrived|arrival|received|recv|timestamp|ts|epoch|at',
);
const UNIT_PATTERNS = Object.entries(UNIT_WORDS).map(
  ([unit, words]) => [unit as TimeUnit, anyWord(words)] as const,
);
const STATUS_WORDS = 'is|up|ok|status|state|result|success|alive|online|reachable';
const DESCRIPTIVE_WORDS = new RegExp(
  anyWord([LATENCY_WORDS, ANY_UNIT_WORD, NEUTRAL_WORDS, STATUS_WORDS].join('|')),
  'gu',
);

/** Drops the labels of a Prometheus series, and normalizes the rest. */
function toPlainName(name: string): string {
  return normalizeColumnName(name.split('{')[0]!);
}

/** Returns whether a name such as `rtt`, `Response time (s)` or `db1_ms` stands for a latency. */
export function isLatencyName(name: string): boolean {
  if (isOtherQuantityName(name)) return false;
  const unit = findUnitInName(name);
  // Many durations are given in seconds, so that unit alone suggests no latency.
  return hasLatencyWord(name) || (unit !== undefined && unit !== 's');
}

/** Returns whether a name has a word such as `rtt`, and not just a unit. */
export function hasLatencyWord(name: string): boolean {
  return LATENCY.test(toPlainName(name));
}

/** Returns whether a name such as `jitter_ms` or `uptime` rules out a latency. */
export function isOtherQuantityName(name: string): boolean {
  return OTHER_QUANTITY.test(toPlainName(name));
}

/** Returns whether a name such as `tls_ms` or `min_rtt` stands for a phase or an extreme of the latency. */
export function isPartialLatencyName(name: string): boolean {
  return PHASE_OR_STATISTIC.test(toPlainName(name));
}

export function findUnitInName(name: string): TimeUnit | undefined {
  const plain = toPlainName(name);
  const named = UNIT_PATTERNS.find(([, pattern]) => pattern.test(plain))?.[0];
  // curl writes its variable `time_total` in seconds.
  return named ?? (plain === 'time_total' ? 's' : undefined);
}

const UNIT_SUFFIX = new RegExp(`_(?:${ANY_UNIT_WORD})$`, 'u');

/** Returns a normalized name without its unit: `time_s` and `Time (s)` both give `time`. */
export function removeUnitFromName(name: string): string {
  return normalizeColumnName(name).replace(UNIT_SUFFIX, '');
}

/**
 * Returns the words of a name that say neither what was measured nor in which unit.
 * @example findHostInName('db1_rtt_ms') // 'db1'
 */
export function findHostInName(name: string): string {
  return normalizeColumnName(name).replaceAll(DESCRIPTIVE_WORDS, '').replace(/^_/, '');
}

/** Returns the latency of the whole probe among several, or undefined if their names do not single one out. */
export function chooseWholeLatency<T extends { readonly name: string }>(
  latencies: readonly T[],
): T | undefined {
  const whole = latencies.filter(({ name }) => !isPartialLatencyName(name));
  const preferences = [
    whole,
    whole.filter(({ name }) => anyWord('total').test(toPlainName(name))),
    whole.filter(({ name }) => hasLatencyWord(name)),
  ];
  return preferences.find(({ length }) => length === 1)?.[0];
}
