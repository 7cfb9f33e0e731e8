/**
 * Rates how likely a log line is to report a suspicion. The rating uses only the words of the line, and
 * assumes no log format.
 */

/**
 * How strongly a log line suggests that a peer was suspected, from weakest to strongest:
 * - `failure`: the line contains a failure word, as some lines of every real log do.
 * - `peer failure`: the failure word is near a word for a peer or a liveness check, as in "lost connection to
 * peer".
 * - `verdict`: the line says that a liveness check timed out, or that a peer is suspected.
 */
export type FailureWordingLevel = 'failure' | 'peer failure' | 'verdict';

export interface FailureWordingRating {
  readonly level: FailureWordingLevel;
  /** A word from the phrase that matched, in lower case. */
  readonly word: string;
}

const WENT_SILENT = '(?:went|gone|fell|been) silent|silent for';
const FAILURE_WORDS = [
  WENT_SILENT,
  'timed ?out|time ?outs?|expir(?:ed|ing|ation)|exceeded|miss(?:ed|ing)|lost|stale|overdue',
  'fail(?:s|ed|ing|ures?)?|suspect(?:s|ed|ing)?|suspicion|dead|died|zombie|[so]?down|offline|inactive',
  'evict(?:ed|ing|ion)?|expell?(?:ed|ing)|fenc(?:ed|ing)|quarantined|demot(?:ed|ing)|disconnected',
  'un(?:reachable|responsive|healthy|available|successful)|unknown member',
  'not (?:aware|responding|respond|ready|reachable|alive|recognized)|no (?:heartbeats?|response|reply|acks?|pong)',
].join('|');
const CHECKS = 'heart ?beats?|keep ?alives?|sessions?|leases?|pings?|pong|probes?|liveness|ttl|token';
const PEERS =
  'members?|nodes?|peers?|leaders?|leadership|masters?|primary|followers?|replicas?|slaves?|coordinator|quorum|brokers?|silo|workers?';

/**
 * A cheap first test for words that suggest a failure. Most lines have none, and then need not be split into
 * words.
 */
const PREFILTER = new RegExp(`${FAILURE_WORDS}|heart beat`.replaceAll(/ \??/g, '[ _-]?'), 'i');
/** Matches phrases such as "has not sent any heartbeats" and "haven't received a heartbeat". */
const NO_HEARTBEAT = String.raw`(?:no|not|without|\w+n t)(?: (?:sent|received?|seen|got|get|an?|any)){0,3} heart ?beats?`;
const FAILURE = new RegExp(String.raw`\b(?:${FAILURE_WORDS}|${NO_HEARTBEAT})\b`);

/**
 * Builds a pattern that matches `first` and `second` in either order, with at most `maxWords` words between
 * them.
 */
function near(first: string, second: string, maxWords: number): string {
  const gap = String.raw`(?: \w+){0,${maxWords}} `;
  return String.raw`\b(?:(?:${first})${gap}(?:${second})|(?:${second})${gap}(?:${first}))\b`;
}

/**
 * Words that by themselves say that a peer has failed, so a line needs no word such as "node" next to them.
 */
const PEER_ONLY_WORDS =
  'suspect(?:s|ed|ing)?|unreachable|unresponsive|not responding|dead|expelled|quarantined|zombie';
const PEER_FAILURE = new RegExp(
  String.raw`${near(FAILURE_WORDS, `${CHECKS}|${PEERS}`, 12)}|\b(?:${PEER_ONLY_WORDS})\b`,
);
const STATES = 'dead|[so]?down|failed|failing|unreachable|not ready|offline';
const VERDICT = new RegExp(
  [
    near(
      'heart ?beats?|keep ?alives?|sessions?',
      'timed ?out|time ?out|expir(?:ed|ation)|missed|lost|overdue',
      3,
    ),
    near(PEERS, 'suspect(?:ed|ing)|expelled|fenced|not responding|unresponsive|not aware', 3),
    String.raw`\b(?:mark(?:ed|ing)|declar(?:ed|ing)|considered)(?: \w+){0,12} (?:${STATES})\b`,
    String.raw`\b(?:${NO_HEARTBEAT}|${WENT_SILENT})\b`,
    String.raw`\bis now (?:${STATES})\b`,
  ].join('|'),
);

/**
 * Matches a timeout value that is followed by a word that says it fired, as in "5s elapsed". A field such as
 * `elapsed=3` does not match.
 */
const HAS_FIRED = String.raw`[\d.]{1,12} ?[a-z]{0,12}[)\]]? (?:has )?(?:elapsed|passed|expired)\b(?! ?[=:\d])`;

/**
 * Matches phrases that sound like a failure but report none, such as "timeout=30", "failures=0", "shutting
 * down" and "dead letter".
 */
const HARMLESS = new RegExp(
  [
    String.raw`time_?outs?(?:[._-]?(?:ms|millis|secs?|seconds))?\\?["']?\s{0,3}(?:[=:]|is|of|set to)?\s{0,3}\\?["'[]?(?!${HAS_FIRED})(?:-?\d|PT\d|null)`,
    String.raw`time_?out[.-]\w`,
    String.raw`(?:fail|lost|dead|down|missed|expired)\w{0,12}\\?"?\s?[=:]\s?(?:0(?![\w.])|false|null)`,
    String.raw`\b(?:shut(?:s|ting)?|scal(?:e|ed|ing)|slow(?:s|ed|ing)?) ?down`,
    'down-after|dead[ _-]?letter',
  ].join('|'),
  'gi',
);
const STACK_FRAME = /^\s+at [\w$<]/;

/**
 * Rates how closely a line resembles a suspicion. Returns undefined if no word in the line suggests a
 * failure. Takes time linear in the length of the line.
 */
export function rateFailureWording(line: string): FailureWordingRating | undefined {
  if (!PREFILTER.test(line) || STACK_FRAME.test(line)) return undefined;
  const words = splitIntoWords(line.replaceAll(HARMLESS, ' '));
  const [failure] = FAILURE.exec(words) ?? [];
  if (failure === undefined) return undefined;
  const [verdict] = VERDICT.exec(words) ?? [];
  const [phrase] = verdict === undefined ? (PEER_FAILURE.exec(words) ?? []) : [verdict];
  if (phrase === undefined) return { level: 'failure', word: firstWord(failure) };
  return { level: verdict === undefined ? 'peer failure' : 'verdict', word: firstWord(phrase) };
}

/**
 * Normalises a line to lower-case words, so that `NodeNotReady` and `NODE_NOT_READY` both become `node not
 * ready`. Numbers and ids are dropped, so they do not add to the distance between words.
 */
function splitIntoWords(line: string): string {
  return line
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[^a-z\d]+/)
    .filter((word) => word !== '' && !/\d/.test(word))
    .join(' ');
}

function firstWord(phrase: string): string {
  return phrase.split(' ', 1)[0]!;
}
