/** Parses the latencies that a table or a status log has beside its times. */
import { memoize } from '../../base/stats/memoize.ts';
import { DURATION_UNIT, LEADING_MINUTES, splitDuration } from './durations.ts';
import type { NumberedLogLine } from './lines.ts';
import { LineFieldParser, TIME_UNITS, type TimeUnit } from './lines.ts';
import { findUnitInName } from './names.ts';

/** A latency as the log has it, with the name of its column or field. */
export interface WrittenLatency {
  readonly name: string;
  readonly text: string;
}

/** Nearly all latencies match this, which is much faster to test than `LATENCY_TEXT`. */
const PLAIN_NUMBER = /^\d+(?:\.\d+)?$/;
const LATENCY_TEXT = new RegExp(
  String.raw`^[<>~+]?\s?(${LEADING_MINUTES}(\d[\d.,' ]*?(?:e[+-]?\d+)?|\.\d+)\s?(?:${DURATION_UNIT})?)$`,
  'i',
);

/** Returns whether a text is a number with a unit of time, such as `12.5 ms`. */
export function isDurationText(text: string): boolean {
  return splitLatencyText(text)?.unitMicros !== undefined;
}

function splitLatencyText(
  text: string,
): { duration: string; number: string; unitMicros: number | undefined } | undefined {
  if (PLAIN_NUMBER.test(text)) return { duration: text, number: text, unitMicros: undefined };
  const [, duration = '', number] = LATENCY_TEXT.exec(text.normalize('NFKC')) ?? [];
  if (number === undefined) return undefined;
  return { duration: duration.trim(), number, unitMicros: splitDuration(duration)?.unitMicros };
}

export class LatencyParser {
  readonly #fields: LineFieldParser;
  readonly #unit: TimeUnit | undefined;
  readonly #findUnit = memoize(findUnitInName);
  #lacksUnit = false;
  /** The first latency in each notation. Whole numbers beside `4.800` suggest that the point marks thousands. */
  readonly #notations = new Map<'whole' | 'ambiguous' | 'decimal', string>();

  /**
   * @param unit The unit of latencies that have none in their name or text.
   * @param samples Some of the latencies, from which the decimal separator is detected.
   */
  constructor(file: string, unit: TimeUnit | undefined, samples: Iterable<string>) {
    this.#fields = new LineFieldParser(file);
    this.#unit = unit;
    for (const text of samples) this.#fields.numbers.learn(splitLatencyText(text)?.number ?? '');
  }

  /** Returns the latency in microseconds, or undefined if the text is none. */
  parse({ name, text }: WrittenLatency, source: NumberedLogLine): number | undefined {
    const parts = splitLatencyText(text);
    if (!parts) return undefined;
    if (Number(parts.duration) === 0) return 0;
    const unit = this.#findUnit(name) ?? this.#unit;
    const unitMicros = parts.unitMicros ?? (unit && TIME_UNITS[unit][0]);
    if (unitMicros === undefined) {
      this.#lacksUnit = true;
      // The number still shows that there was a reply.
      return 0;
    }
    if (unitMicros < TIME_UNITS.s[0] && Number(parts.number) !== 0) this.#noteNotation(parts.number);
    this.#fields.line = source.line;
    this.#fields.source = source;
    return this.#fields.time(parts.duration, unit ?? 'ms', name || undefined);
  }

  #noteNotation(number: string): void {
    const withSeparator = /^[1-9]\d{0,2}\.\d{3}$/.test(number) ? 'ambiguous' : 'decimal';
    this.#notations.getOrInsert(/[.,]/.test(number) ? withSeparator : 'whole', number);
  }

  /** Returns why the latencies cannot be used, if so. Call it after the last of them. */
  findProblem(unitFix: string): string | undefined {
    if (this.#lacksUnit) return `its unit is unknown; ${unitFix}`;
    const ambiguous = this.#notations.get('ambiguous');
    if (!ambiguous || !this.#notations.has('whole') || this.#notations.has('decimal')) return undefined;
    return `the point in ${ambiguous} may mark thousands; write numbers without such separators`;
  }
}
