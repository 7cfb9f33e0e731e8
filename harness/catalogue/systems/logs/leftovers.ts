/** Inspects the log lines that a reader did not use, and decides which of them could change the answer. One pass, in constant memory. */
import type { Ms } from '../../../base/model.ts';
import { hideSecretsInLine, type Leftover, type Leftovers } from '../../../base/unread.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { SystemLog } from './events.ts';
import { rateWording, type WordingLevel } from './wording.ts';

export interface UnusedLine {
  readonly file: string;
  readonly line: number;
  readonly text: string;
  /** The text without the record that a log collector put around it. */
  readonly message: string;
  /** NaN before the first line with a time. */
  readonly at: Ms;
}

/** The most that the reader recognised in the whole log. `evidence` is suspicions, or a line for each heartbeat. */
export type Recognized = 'nothing' | 'no suspicion' | 'evidence';

/** One failure causes many lines. Those that follow one another within this time are one incident. */
const INCIDENT_GAP: Ms = 2 * MINUTE;
const KEPT_LINES = 5;
/** A failure word further into the line would be cut off in messages. */
const VISIBLE = 90;
const CONTEXT = 40;
const LONGEST_KEPT = 4000;

interface KeptLine extends Omit<Leftover, 'isDecisive'> {
  /** Where to look in a long line. */
  readonly word: string;
}

/** The first lines of a kind, and how many there are. */
class Sample {
  readonly lines: KeptLine[] = [];
  count = 0;

  add(lines: readonly KeptLine[], count = lines.length): void {
    this.lines.push(...lines.slice(0, KEPT_LINES - this.lines.length));
    this.count += count;
  }
}

interface Incident {
  readonly verdicts: Sample;
  /** Beside a recognised suspicion they are expected, and need no warning. */
  readonly elections: Sample;
  isExplained: boolean;
  last: Ms;
}

function newIncident(): Incident {
  return { verdicts: new Sample(), elections: new Sample(), isExplained: false, last: Number.NaN };
}

export class LogLeftovers {
  readonly #log: SystemLog;
  readonly #isOfOtherDetector: (message: string) => boolean;
  /** The fixed parts of what the system writes for a suspicion, in lower case. */
  readonly #suspicion: readonly string[];
  readonly #failures = new Sample();
  readonly #peerFailures = new Sample();
  /** Verdicts in incidents of which the reader recognised nothing. */
  readonly #unexplained = new Sample();
  #incident = newIncident();
  #hasLeader = false;

  /** @param isOfOtherDetector whether flatline reads a line as a suspicion of another system, which can share the log */
  constructor(log: SystemLog, isOfOtherDetector: (message: string) => boolean) {
    this.#log = log;
    this.#isOfOtherDetector = isOfOtherDetector;
    this.#suspicion = log.suspicion
      .toLowerCase()
      .split('…')
      .map((part) => part.trim());
  }

  /** The reader recognised a suspicion, which explains the verdicts around it. */
  explain(at: Ms): void {
    this.#advanceTo(at);
    this.#incident.isExplained = true;
  }

  /** Takes every line, also those that the reader used. */
  trackLeader(message: string): void {
    const { elections } = this.#log;
    if (elections?.leaderKnown.test(message)) this.#hasLeader = true;
    else if (elections?.leaderUnknown.test(message)) this.#hasLeader = false;
  }

  inspect({ file, line, text, message, at }: UnusedLine): void {
    const election = this.#hasLeader && this.#log.elections?.started.exec(message);
    if (election) {
      this.#advanceTo(at);
      this.#incident.elections.add([{ file, line, text: message.slice(0, LONGEST_KEPT), word: election[0] }]);
      return;
    }
    const ofMessage = rateWording(message);
    // other fields of a record can hold the error
    const wording = ofMessage ?? (message === text ? undefined : rateWording(text));
    const isNearMiss = this.resemblesSuspicion(message);
    if (!wording && !isNearMiss) return;
    const isRoutine = this.#log.isRoutine?.(message) ?? false;
    let level: WordingLevel | undefined = isNearMiss && !isRoutine ? 'verdict' : wording?.level;
    if (level === undefined) return;
    if (level === 'verdict' && (isRoutine || this.#isOfOtherDetector(message))) level = 'peer failure';
    const shown = ofMessage || isNearMiss ? message : text;
    const kept = [{ file, line, text: shown.slice(0, LONGEST_KEPT), word: wording?.word ?? '' }];
    if (level === 'verdict') {
      this.#advanceTo(at);
      this.#incident.verdicts.add(kept);
    } else (level === 'failure' ? this.#failures : this.#peerFailures).add(kept);
  }

  /**
   * The less was recognised, the less it takes for a line to be decisive. The most telling lines come first.
   * @param title of the system
   */
  finish(recognized: Recognized, title: string): Leftovers {
    this.#closeIncident();
    const samples = [
      { sample: this.#unexplained, isDecisive: true },
      { sample: this.#peerFailures, isDecisive: recognized !== 'evidence' },
      { sample: this.#failures, isDecisive: recognized === 'nothing' },
    ];
    const counts = { decisive: 0, other: 0 };
    const lines: Leftover[] = [];
    for (const { sample, isDecisive } of samples) {
      counts[isDecisive ? 'decisive' : 'other'] += sample.count;
      for (const kept of sample.lines)
        lines.push({ file: kept.file, line: kept.line, text: excerptOf(kept), isDecisive });
    }
    const mayBeSuspicions = counts.decisive > 0 && this.#unexplained.count + this.#peerFailures.count > 0;
    const description = mayBeSuspicions
      ? `lines that may report suspicions by ${title}`
      : 'lines that mention failures';
    return { description, lines, counts };
  }

  /** Whether it has the fixed words of the system's own line. Another version can word the rest differently. */
  resemblesSuspicion(message: string): boolean {
    const lower = message.toLowerCase();
    return this.#suspicion.join('') !== '' && this.#suspicion.every((part) => lower.includes(part));
  }

  #advanceTo(at: Ms): void {
    if (Math.abs(at - this.#incident.last) > INCIDENT_GAP) this.#closeIncident();
    this.#incident.last = at;
  }

  #closeIncident(): void {
    const { verdicts, elections, isExplained } = this.#incident;
    if (!isExplained) this.#unexplained.add(elections.lines, elections.count);
    (isExplained ? this.#peerFailures : this.#unexplained).add(verdicts.lines, verdicts.count);
    this.#incident = newIncident();
  }
}

/** Secrets are hidden first: the cut could separate one from the name by which it is found. */
function excerptOf({ text, word }: KeptLine): string {
  const hidden = hideSecretsInLine(text);
  const index = hidden.toLowerCase().indexOf(word);
  return index > VISIBLE ? `…${hidden.slice(index - CONTEXT)}` : hidden;
}
