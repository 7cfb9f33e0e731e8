/** Infers from the name of a column or a field whether it holds a latency, in which unit, and of which host. */
import { normalizeColumnName } from './column-names.ts';
import type { TimeUnit } from './lines.ts';

function anyWord(words: string): RegExp {
  return new RegExp(`(?:^|_)(?:${words})(?=_|$)`, 'u');
}

const LATENCY_WORDS =
  '(?:rtt|latency|ping|delay|duration|elapsed|(?:response|resp|reply)_?time|round_?trip(?:_?time)?)(?:ms)?|took|time_taken|time_total|total_time|latenz|antwortzeit|latence|latencia';
const UNIT_WORDS: Readonly<Record<TimeUnit, string>> = {
  ms: 'ms|msecs?|millis|milliseconds?|(?:rtt|latency|ping|delay|duration|elapsed|(?:response)?time)ms',
  us: '[uμ]s$|usecs?|micros|microseconds?',
  ns: 'ns$|nsecs?|nanos|nanoseconds?',
  s: 's$|secs?|seconds?',
};
const ANY_UNIT_WORD = Object.values(UNIT_WORDS).join('|');
/** Words for one phase of a request, or for one statistic of several requests. */
const PARTIAL_WORDS =
  'min|max|best|worst|p\\d\\d+|dns|lookup|namelookup|connect|appconnect|tcp|tls|ssl|handshake|ttfb|first_byte|starttransfer|pretransfer|transfer|redirect|download|upload|wait|queue|processing';
const NEUTRAL_WORDS =
  'time|total|avg|average|mean|median|last|response|reply|request|probe|check|http|icmp|in';

const LATENCY = anyWord(LATENCY_WORDS);
const PARTIAL = anyWord(PARTIAL_WORDS);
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
  const unit = findLatencyUnit(name);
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
  return PARTIAL.test(toPlainName(name));
}

export function findLatencyUnit(name: string): TimeUnit | undefined {
  const plain = toPlainName(name);
  const named = UNIT_PATTERNS.find(([, pattern]) => pattern.test(plain))?.[0];
  // curl writes its variable `time_total` in seconds.
  return named ?? (plain === 'time_total' ? 's' : undefined);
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
