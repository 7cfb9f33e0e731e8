/**
 * Inspects the log lines that the parser did not recognise, and decides which of them could change the
 * result. The inspection takes one pass and constant memory.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { hideSecretsInLine, type UnparsedLine, type UnparsedLines } from '../../base/unread.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { SystemLogParser } from '../../catalogue/systems/logs/events.ts';
import { type FailureWordingLevel, rateFailureWording } from './wording.ts';

/** A log line from which the parser extracted no event about a peer or about the node. */
export interface UnrecognizedLogLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
  /** The line's text, without the JSON record in which a log collector may have wrapped it. */
  readonly message: string;
  /** The most recent timestamp in the log, or NaN before the first line that has a timestamp. */
  readonly at: Ms;
}

/**
 * How much the parser recognised in the whole log. The highest level, `evidence`, means that it found at
 * least one suspicion or step-down, or a line for every heartbeat.
 */
export type LogRecognitionLevel = 'nothing' | 'no suspicion' | 'evidence';

/**
 * Log lines that are at most this far apart belong to the same incident, since one failure causes many lines.
 * The value is a judgement call: with a larger one, a recognised suspicion accounts for more unrecognised
 * lines.
 */
const MAX_INCIDENT_GAP_MS: Ms = 2 * MINUTE;
const MAX_SAMPLE_LINES = 5;
/**
 * Error messages truncate long log lines. If the word that suggests a failure starts after this column, the
 * start of the line is omitted instead.
 */
const MAX_VISIBLE_COLUMN = 90;
const CONTEXT_CHARS = 40;
const MAX_KEPT_CHARS = 4000;

interface KeptLine extends Omit<UnparsedLine, 'isDecisive'> {
  /** The word that made the line match. The excerpt of a long line starts shortly before this word. */
  readonly word: string;
}

/** Counts the lines of one category, and keeps the first few as examples. */
class Sample {
  readonly lines: KeptLine[] = [];
  count = 0;

  add(lines: readonly KeptLine[], count = lines.length): void {
    this.lines.push(...lines.slice(0, MAX_SAMPLE_LINES - this.lines.length));
    this.count += count;
  }
}

interface Incident {
  readonly verdicts: Sample;
  /**
   * The lines that report a leader election. They need no warning if the parser recognised a suspicion in the
   * same incident.
   */
  readonly elections: Sample;
  isExplained: boolean;
  last: Ms;
}

function newIncident(): Incident {
  return { verdicts: new Sample(), elections: new Sample(), isExplained: false, last: Number.NaN };
}

/**
 * Collects the unrecognised log lines that mention failures, and ranks them by how likely they are to be
 * suspicions.
 */
export class UnrecognizedLineTracker {
  readonly #log: SystemLogParser;
  readonly #isFromOtherDetector: (message: string) => boolean;
  /** The fixed parts of the system's suspicion message, in lower case. */
  readonly #suspicion: readonly string[];
  readonly #failures = new Sample();
  readonly #peerFailures = new Sample();
  /**
   * The lines that look like suspicions, but have no recognised suspicion nearby that would account for them.
   */
  readonly #unexplained = new Sample();
  /** The elections against a known leader that have no recognised suspicion nearby. */
  readonly #unexplainedElections = new Sample();
  /** The lines that mention a failure, but that the system's definition knows. They never stop the reading. */
  readonly #known = new Sample();
  #incident = newIncident();
  #hasLeader = false;

  /**
   * @param isFromOtherDetector returns whether any known system's parser reads the line as a suspicion;
   * another system may write to the same log
   */
  constructor(log: SystemLogParser, isFromOtherDetector: (message: string) => boolean) {
    this.#log = log;
    this.#isFromOtherDetector = isFromOtherDetector;
    this.#suspicion = log.suspicion
      .toLowerCase()
      .split('…')
      .map((part) => part.trim());
  }

  /**
   * Records that the parser recognised a suspicion at `at`, which accounts for the similar lines around that
   * time.
   */
  explain(at: Ms): void {
    this.#advanceTo(at);
    this.#incident.isExplained = true;
  }

  /**
   * Tracks whether the node knows a leader. Call this for every line, including lines that the parser
   * recognised.
   */
  trackLeader(message: string): void {
    const { elections } = this.#log;
    if (elections?.leaderKnown.test(message)) this.#hasLeader = true;
    else if (elections?.leaderUnknown.test(message)) this.#hasLeader = false;
  }

  inspect({ file, line, text, message, at }: UnrecognizedLogLine): void {
    const election = this.#hasLeader && this.#log.elections?.started.exec(message);
    if (election) {
      this.#advanceTo(at);
      this.#incident.elections.add([
        { file, line, text: message.slice(0, MAX_KEPT_CHARS), word: election[0] },
      ]);
      return;
    }
    const messageWording = rateFailureWording(message);
    // In a JSON record, the error can be in a field other than the message.
    const wording = messageWording ?? (message === text ? undefined : rateFailureWording(text));
    const isNearMiss = this.resemblesSuspicion(message);
    if (!wording && !isNearMiss) return;
    const isKnown = this.#isKnown(message);
    let level: FailureWordingLevel | undefined = isNearMiss && !isKnown ? 'verdict' : wording?.level;
    if (level === undefined) return;
    if (level === 'verdict' && !isKnown && this.#isFromOtherDetector(message)) level = 'peer failure';
    const shown = messageWording || isNearMiss ? message : text;
    const kept = [{ file, line, text: shown.slice(0, MAX_KEPT_CHARS), word: wording?.word ?? '' }];
    if (isKnown) this.#known.add(kept);
    else if (level === 'verdict') {
      this.#advanceTo(at);
      this.#incident.verdicts.add(kept);
    } else (level === 'failure' ? this.#failures : this.#peerFailures).add(kept);
  }

  /**
   * Returns the unrecognised lines, with the likeliest suspicions first. A line is marked as decisive if it
   * could change the result. If the parser recognised little, weaker signs of failure count as decisive too.
   * @param title the system's display name
   */
  finish(recognized: LogRecognitionLevel, title: string): UnparsedLines {
    this.#closeIncident();
    const samples = [
      { sample: this.#unexplained, isDecisive: true },
      { sample: this.#unexplainedElections, isDecisive: true },
      { sample: this.#peerFailures, isDecisive: recognized !== 'evidence' },
      { sample: this.#failures, isDecisive: recognized === 'nothing' },
      { sample: this.#known, isDecisive: false },
    ];
    const counts = { decisive: 0, other: 0 };
    const lines: UnparsedLine[] = [];
    for (const { sample, isDecisive } of samples) {
      counts[isDecisive ? 'decisive' : 'other'] += sample.count;
      for (const kept of sample.lines)
        lines.push({ file: kept.file, line: kept.line, text: buildExcerpt(kept), isDecisive });
    }
    if (counts.decisive > 0 && counts.decisive === this.#unexplainedElections.count) {
      const problem = `no “${this.#log.suspicion}” near them`;
      return { description: 'elections against a known leader', problem, lines, counts };
    }
    const mayBeSuspicions = counts.decisive > 0 && this.#unexplained.count + this.#peerFailures.count > 0;
    const description = mayBeSuspicions
      ? `lines that may report suspicions by ${title}`
      : 'lines that mention failures';
    return { description, lines, counts };
  }

  /**
   * Returns whether a message contains the key phrases with which the system logs a suspicion, such as "is
   * now DOWN". Other versions of the system may word the rest of the line differently.
   */
  resemblesSuspicion(message: string): boolean {
    const lower = message.toLowerCase();
    return this.#suspicion.join('') !== '' && this.#suspicion.every((part) => lower.includes(part));
  }

  #isKnown(message: string): boolean {
    const log = this.#log;
    if (log.isRoutine?.(message) || log.read(message).length > 0) return true;
    return (log.promotions ?? []).some((pattern) => message.search(pattern) !== -1);
  }

  #advanceTo(at: Ms): void {
    if (Math.abs(at - this.#incident.last) > MAX_INCIDENT_GAP_MS) this.#closeIncident();
    this.#incident.last = at;
  }

  #closeIncident(): void {
    const { verdicts, elections, isExplained } = this.#incident;
    if (!isExplained) this.#unexplainedElections.add(elections.lines, elections.count);
    (isExplained ? this.#peerFailures : this.#unexplained).add(verdicts.lines, verdicts.count);
    this.#incident = newIncident();
  }
}

/**
 * Returns the part of a line to show to the user. Secrets are masked before truncating, because truncation
 * could remove the key by which a secret is recognised.
 */
function buildExcerpt({ text, word }: KeptLine): string {
  const hidden = hideSecretsInLine(text);
  const index = hidden.toLowerCase().indexOf(word);
  return index > MAX_VISIBLE_COLUMN ? `…${hidden.slice(index - CONTEXT_CHARS)}` : hidden;
}
