/** Recognizes the lines of ping on Linux, macOS and BusyBox. */
import { DURATION_UNIT, dropTranslatedMilliseconds, LEADING_MINUTES } from '../durations.ts';

// Linux ping translates its output, so these patterns rely only on the few words that stay recognizable.
const START = /(?:^|\s)(?:PING6?|ПІНГ)(?:\([^)]*\))? (?:\S+ --> )?([^\s(]+)(?: ?\((?:\S+ \()?([^\s()]+)\))?/;
/** Tells ping's header, which states the size of a packet, from a script's own `PING host`. */
const PACKET_SIZE = /\s\d+(?:\(\d+\))? \p{L}|\(\d+=/u;
const SEQ = /(?:icmp_[rs]eq|\bseq)[= ](\d+)/;
/** The unit may be translated, as in мс, 毫秒 or ミリ秒. */
const DURATION = String.raw`${LEADING_MINUTES}\d+(?:[.,]\d+)? ?(?:${DURATION_UNIT}|\p{L}{2,3})(?![\p{L}=])`;
/**
 * Matches a reply such as `icmp_seq=1 ttl=64 time=11.9 ms`. The round trip is the field `time` or `rtt`, which
 * irtt follows with other durations. In a translation, it is the last duration.
 */
const REPLY = new RegExp(
  String.raw`(?:icmp_[rs]eq|\bseq)=(\d+)\b(?:.*\b(?:time|rtt)|.*)[=<](${DURATION})`,
  'u',
);
/** Matches a reply from its size to its sender, as in `64 bytes from db1 (10.0.0.1): icmp_seq`. */
const REPLY_START = /(?<!\S)\d+ \p{L}[^\d=]{0,30}? (?:\S+ \()?([^\s()]+?)\)?[:：,] ?(?:icmp_[rs]eq|seq)=/u;
/**
 * Identifies a reply that has no round-trip time, which happens if the packet is too small to carry a
 * timestamp.
 */
const UNTIMED = /\b(?:ttl|hlim)=\d+/;
/** Matches the summary line, such as `6 packets transmitted, 3 received, 50% packet loss, time 5004ms`. */
const SUMMARY = /^[^\d=]*(\d+)[^\d=]*[,，][^\d=]*(\d+)?[^=]*\d\s?%/;
/** Finds an English summary after any other text. */
const ENGLISH_SUMMARY = /\b\d+ packets transmitted, .*/;
const TOTAL_TIME = new RegExp(`${DURATION}$`, 'u');
const STATISTICS_HEADING = /(?:^|\s)--- (?:(\S+) ping)?/;
const ROUND_TRIPS = /(?:^|\s)(?:rtt|round-trip) (?:.*= [\d.]+\/([\d.]+)[\d./]*( ?\p{L}+)?)?/u;
/** Matches the places where `echo $(ping …)` has replaced a line break with a space. */
const LOST_LINE_BREAK =
  / (?=\d+ bytes from |From \S+ (?:\S+ )?icmp_seq|Request timeout |--- \S+ ping |\d+ packets transmitted|rtt min|round-trip min)/;

/** Matches ping's own error messages, such as `ping: connect: Network is unreachable`. */
const OWN_ERROR = /(?:^|\s)(?:ping6?|connect): |could not find host/;
/** Captures the name in the errors with which Linux, macOS, BusyBox and Windows report a failed lookup. */
const UNKNOWN_HOST =
  /ping6?: (?!connect|send|socket)([\w.-]+): |(?:unknown host|cannot resolve|bad address|could not find host) '?([\w.-]*\w)/;

/** ICMP sequence numbers have 16 bits, so they wrap around at this value. */
export const ICMP_SEQ_MODULUS = 65_536;
/**
 * A sequence number at most this far below the highest so far is a late reply. A lower number means that the
 * counter wrapped around. The value, an eighth of the counter's range, is a judgement call.
 */
export const MAX_ICMP_REORDER_DISTANCE = 8192;

export type UnixPingLine =
  | { readonly kind: 'header'; readonly host: string; readonly address: string; readonly prefix: string }
  | {
      readonly kind: 'reply';
      readonly seq: string;
      readonly roundTrip: string | undefined;
      readonly address: string | undefined;
      readonly isDuplicate: boolean;
      readonly prefix: string;
    }
  | { readonly kind: 'unanswered'; readonly seq: string }
  | { readonly kind: 'statistics'; readonly host: string | undefined }
  | {
      readonly kind: 'summary';
      readonly transmitted: string;
      readonly received: number;
      /** The time from the first request to the last, in ms unless it has a unit. */
      readonly total: string | undefined;
      readonly prefix: string;
    }
  | { readonly kind: 'round-trips'; readonly mean: string | undefined }
  | { readonly kind: 'other' };

/** `prefix` is the text before the part that ping wrote. */
export function parseUnixPingLine(text: string): UnixPingLine {
  const [, seq, duration] = REPLY.exec(text) ?? SEQ.exec(text) ?? [];
  const roundTrip = duration && dropTranslatedMilliseconds(duration);
  if (seq !== undefined) {
    if (roundTrip === undefined && !UNTIMED.test(text)) return { kind: 'unanswered', seq };
    const start = REPLY_START.exec(text);
    const prefix = text.slice(0, start?.index ?? 0);
    return { kind: 'reply', seq, roundTrip, address: start?.[1], isDuplicate: text.endsWith('!)'), prefix };
  }
  const header = START.exec(text);
  if (header && PACKET_SIZE.test(text.slice(header.index))) {
    const host = header[1]!.replace(/:$/, '');
    return { kind: 'header', host, address: header[2] ?? host, prefix: text.slice(0, header.index) };
  }
  const summaryStart = ENGLISH_SUMMARY.exec(text)?.index ?? 0;
  const [, transmitted, received] = SUMMARY.exec(text.slice(summaryStart)) ?? [];
  if (transmitted !== undefined)
    return {
      kind: 'summary',
      transmitted,
      received: Number(received ?? 0),
      total: TOTAL_TIME.exec(text)?.map(dropTranslatedMilliseconds)[0],
      prefix: text.slice(0, summaryStart),
    };
  const roundTrips = ROUND_TRIPS.exec(text);
  if (roundTrips)
    return {
      kind: 'round-trips',
      mean: roundTrips[1] && dropTranslatedMilliseconds(roundTrips[1] + (roundTrips[2] ?? '')),
    };
  const heading = STATISTICS_HEADING.exec(text);
  return heading ? { kind: 'statistics', host: heading[1] } : { kind: 'other' };
}

export function isPingError(text: string): boolean {
  return OWN_ERROR.test(text);
}

/** Returns the host whose name ping could not look up, or undefined for any other line. */
export function parseUnknownPingHost(text: string): string | undefined {
  const match = UNKNOWN_HOST.exec(text);
  return match?.[1] ?? match?.[2];
}

/** Splits a line that holds a whole run of ping into the lines that ping wrote. */
export function splitJoinedPingLines(text: string): string[] {
  return text.includes(' statistics --- ') ? text.split(LOST_LINE_BREAK) : [text];
}

/** Returns whether a line is a reply with a round-trip time, or a summary in English. */
export function isUnmistakablePingLine(line: string): boolean {
  return REPLY.test(line) || ENGLISH_SUMMARY.test(line);
}

/** Returns the target host from ping's opening `PING host` line, or undefined for any other line. */
export function parsePingTargetHost(line: string): string | undefined {
  return /^(?:PING|ПІНГ) (\S+)/.exec(line)?.[1];
}

/** Returns the sequence number of a reply line, or undefined if the line is not a reply. */
export function parsePingReplySequence(line: string): number | undefined {
  const parsed = parseUnixPingLine(line);
  return parsed.kind === 'reply' ? Number(parsed.seq) : undefined;
}

/**
 * Returns whether a line is ping's header, its closing statistics or a message about a numbered request.
 * Replies match too, so test for them first.
 */
export function isPingStatusLine(line: string): boolean {
  return parsePingTargetHost(line) !== undefined || parseUnixPingLine(line).kind !== 'other';
}

/**
 * ICMP sequence numbers have 16 bits and wrap around. Returns the number without wrapping, so that 2 becomes
 * 65,538 if the highest so far is 65,535.
 */
export function unwrapIcmpSequence(icmpSeq: number, highestSoFar: number): number {
  const ahead = icmpSeq - highestSoFar + MAX_ICMP_REORDER_DISTANCE;
  return (
    highestSoFar +
    (((ahead % ICMP_SEQ_MODULUS) + ICMP_SEQ_MODULUS) % ICMP_SEQ_MODULUS) -
    MAX_ICMP_REORDER_DISTANCE
  );
}
