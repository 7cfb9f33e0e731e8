/** The sentences of the advice on a system: the answer first, then what other values would change. */
import type { Ms } from '../../harness/base/model.ts';
import { formatDurationInWords } from '../../harness/base/util/format-time.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import type { System } from '../../harness/catalogue/systems/model/define.ts';
import { checkPeriodOf } from '../../harness/catalogue/systems/model/modelled-detector.ts';
import { leftOut } from '../../harness/catalogue/systems/model/suggested-values.ts';
import type { AdviceResult, SystemOption } from '../../harness/judge/tuning/result.ts';
import { costText, speedText } from './difference.ts';
import { changesText, isSame, isToday, markOf, valueText, variedIn } from './options.ts';
import { perhapsText, proofText, undecided } from './recording-length.ts';
import { countText } from './settings.ts';

/** A price that belongs into the first sentence. */
const MANY_TIMES = 2;

export function answerOf(
  { decision, changes, calmer, today, length, needed, options, targets }: AdviceResult,
  system: System,
): string {
  const show = (name: string, value: number): string => valueText(system, name, value);
  switch (decision) {
    case 'keep': {
      if (calmer) {
        const both = [options.find(isToday)!, options.find((one) => isSame(one.changes, calmer))!] as const;
        const [now, then] = both.map((one) => countText(one.figures.falsePositives));
        const names = variedIn(options).filter((one) => both[0].values[one] !== both[1].values[one]);
        const [name, other] = both.map(({ values }) =>
          formatList(names.map((one) => `${names.length > 1 ? `${one} ` : ''}${show(one, values[one]!)}`)),
        );
        return `Set a target to decide: ${name} causes ${now} false positives, while ${other} causes only ${then}.`;
      }
      const kept = variedIn(options).map((name) => `${name} at ${show(name, today[name]!)}`);
      const met = `${kept.length > 1 ? 'they meet' : 'it meets'} the targets${needed === undefined ? '' : ' so far'}, with `;
      const count = countText(options.find(isToday)!.figures.falsePositives);
      const wrong = `${pluralize(count === '0' ? 'no' : count, 'false positive')} in ${formatDurationInWords(length)}`;
      return `Keep ${formatList(kept)}: ${targets.length > 0 ? met : ''}${wrong}.`;
    }
    case 'change': {
      const parts = Object.entries(changes).map(
        ([name, value]) => `${name} from ${show(name, today[name]!)} to ${show(name, value)}`,
      );
      const [before, after] = [
        options.find(isToday)!,
        options.find((one) => isSame(one.changes, changes))!,
      ].map(falsePositivesOf) as [number, number];
      const price =
        after > Math.max(MANY_TIMES * before, before + 1)
          ? `, if you can accept ${after} false positives in ${formatDurationInWords(length)} instead of ${before}`
          : '';
      return `Change ${formatList(parts)}${price}.`;
    }
    case 'too little data':
      return undecided(length, needed);
    case 'no setting': {
      const spare = options.some(({ barely }) => barely) ? ' with a safety margin' : '';
      return `No configuration of ${system.title} meets ${formatList(targets)}${spare}.`;
    }
  }
}

export function comparisons(result: AdviceResult, system: System): string[] {
  const { options, decision } = result;
  const today = options.find(isToday)!;
  switch (decision) {
    case 'keep':
      return neighbours(result, system);
    case 'change': {
      const advised = options.find((option) => markOf(option, result) === 'winner')!;
      const missed = missedBy(today);
      const why = missed.length > 0 ? `The current settings do not meet ${formatList(missed)}. ` : '';
      return [
        `${why}With this change, crashes are detected ${speedText(medianOf(advised), medianOf(today))}, ${costText(falsePositivesOf(advised), falsePositivesOf(today))}.`,
      ];
    }
    case 'no setting':
      return [
        ...result.targets.map((target, i) => rangeFor(target, i, result, system)),
        ...refusedText(result, system),
        ...closestText(result, system),
      ];
    case 'too little data':
      return [];
  }
}

/** Which values meet one of several targets. */
function rangeFor(target: string, index: number, { options }: AdviceResult, system: System): string {
  const [main] = variedIn(options);
  const meeting = options.filter(({ verdicts }) => verdicts[index]!.verdict !== 'fail');
  const [first, last] = [meeting[0], meeting.at(-1)].map(
    (one) => one && main !== undefined && valueText(system, main, one.values[main]!),
  );
  if (!first || !last) return `No value meets ${target}.`;
  if (meeting.length === options.length) return `All values may meet ${target}.`;
  const range = first === last ? first : meeting[0] === options[0] ? `${last} or less` : `${first} or more`;
  return `${target} needs ${range}.`;
}

/** `It would take phi_convict_threshold 89 to outlast the longest gap of 3.3 minutes, but …` */
function refusedText({ refused: given, silences }: AdviceResult, system: System): string[] {
  const [longest] = silences;
  if (!given || !longest) return [];
  const values = Object.entries(given.changes).map(
    ([name, value]) => `${name} ${valueText(system, name, value)}`,
  );
  return [
    `Tolerating the longest gap (${formatDurationInWords(longest.length)}) would require ${formatList(values)}, but ${given.why}.`,
  ];
}

function closestText({ options, closest, targets }: AdviceResult, system: System): string[] {
  const nearest = options.find(({ changes }) => isSame(changes, closest));
  if (!nearest || targets.length > 1) return [];
  const name = changesText(nearest.changes, system) || 'The current configuration';
  return [`${name} comes closest.`];
}

function missedBy({ verdicts }: SystemOption): string[] {
  return verdicts.filter(({ verdict }) => verdict === 'fail').map(({ target }) => target);
}

function medianOf({ figures: { detection } }: SystemOption): Ms {
  return detection.p50 ?? Number.POSITIVE_INFINITY;
}

function falsePositivesOf({ figures }: SystemOption): number {
  return Math.round(figures.falsePositives);
}

/** What the next faster value would change, and the next one that avoids most false positives. */
function neighbours(result: AdviceResult, system: System): string[] {
  const { options, tolerated, needed, targets } = result;
  const index = options.findIndex(isToday);
  const today = options[index]!;
  const before = falsePositivesOf(today);
  const faster = options[index - 1];
  const lines: string[] = [];
  if (faster && medianOf(faster) < medianOf(today)) {
    const more = falsePositivesOf(faster) - before;
    const price =
      more > 0
        ? `, but cause ${pluralize(more, 'more false positive')}`
        : tolerated === undefined
          ? ''
          : `, but leave less margin: gaps between heartbeats reached ${formatDurationInWords(tolerated)}`;
    const sooner = formatDurationInWords(medianOf(today) - medianOf(faster));
    lines.push(`${changesText(faster.changes, system)} would detect crashes ${sooner} sooner${price}.`);
  }
  const calmer = calmerThanToday(result, system);
  if (calmer) {
    const { value, avoided, of, later } = calmer;
    const all = of === 1 ? 'the false positive' : `all ${of} false positives`;
    const which = avoided === of ? all : pluralize(avoided, 'false positive');
    lines.push(`${value} would avoid ${which}, but detect crashes ${later} later.`);
  }
  if (targets.length === 0 && before > 0)
    lines.push('To set a false-positive budget, add --target "false_positive_rate < 1/d"');
  if (needed !== undefined) lines.push(targets.length > 0 ? proofText(needed) : perhapsText(needed));
  return lines;
}

/** The next slower value that avoids most false positives, if there are any, and its price. */
export function calmerThanToday({ options }: AdviceResult, system: System) {
  const index = options.findIndex(isToday);
  const today = options[index]!;
  const before = falsePositivesOf(today);
  const slower = options.slice(index + 1).filter((one) => falsePositivesOf(one) < before);
  const calmer = slower.find((one) => falsePositivesOf(one) <= before / 2) ?? slower[0];
  if (!calmer) return undefined;
  return {
    value: changesText(calmer.changes, system),
    avoided: before - falsePositivesOf(calmer),
    of: before,
    later: formatDurationInWords(medianOf(calmer) - medianOf(today)),
  };
}

/** Silences that no setting tolerates are a problem of the network. */
export function aboutSilences({
  options,
  silences,
  unavoidable,
  about,
  observedTime,
}: AdviceResult): string[] {
  const today = options.find(isToday)!;
  const total = falsePositivesOf(today);
  const [longest] = silences;
  const suspected = (1 - today.figures.accuracy) * observedTime;
  const share = longest ? (longest.length - medianOf(today)) / suspected : 0;
  const lines: string[] = [];
  if (unavoidable && unavoidable.count >= 0.2 * total) {
    const { count, over } = unavoidable;
    const gap = formatDurationInWords(Math.floor(over / 1000) * 1000);
    const which = count >= total ? 'The false positives' : `${count} of the ${total} false positives`;
    lines.push(`${which} came from gaps of over ${gap} between heartbeats. Check the network first.`);
  }
  if (longest && longest.length > 60_000 && share > 0.5) {
    const percent = Math.min(99, Math.round(100 * share));
    lines.push(
      `A single gap of ${formatDurationInWords(longest.length)} (${whenText(longest.at, about.startedAt)}) accounts for ${percent}% of the time that live peers were suspected. No timeout can prevent this.`,
    );
  }
  return lines;
}

/** `on Tue 15 Dec at 03:12 UTC`, or the time since the start if the recording has no date. */
function whenText(at: Ms, startedAt: number | undefined): string {
  if (startedAt === undefined) return `${formatDurationInWords(at)} into the trace`;
  const [weekday, day, month, , time] = new Date(startedAt + at).toUTCString().replace(',', '').split(' ');
  return `on ${weekday} ${day} ${month} at ${time!.slice(0, 5)} UTC`;
}

/** Other values might meet the targets, if something else changed first. */
export function refused({ today }: AdviceResult, system: System): string[] {
  return Array.from(leftOut(system, today), ([why, values]) => {
    const shown = values.map(([name, value]) => valueText(system, name, value));
    return `Not evaluated: ${values[0]![0]} ${formatList(shown)}, because ${why}.`;
  });
}

/** With regular heartbeats, no detection takes longer than the timeout and the wait for the next check. */
export function aboutQueues({ options, interval }: AdviceResult, system: System): string[] {
  const { values, figures: own } = options.find(isToday)!;
  const { p50, p99 } = own.detection;
  const check = checkPeriodOf(system.model(values));
  if (p50 === null || p99 === null || p99 <= 1.1 * (p50 + (interval + check) / 2)) return [];
  return [
    `The p99 detection time is ${formatDurationInWords(p99)}, because heartbeats sent before a crash can arrive late.`,
  ];
}
