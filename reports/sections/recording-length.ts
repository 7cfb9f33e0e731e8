/** What `flatline tune` says if a recording is too short to decide: how long it must be, and how to get there. */
import type { Ms } from '../../harness/base/model.ts';
import { commandLine, OPEN_PORT } from '../../harness/base/util/host.ts';
import { shellQuoted } from '../../harness/base/util/text.ts';
import { DAY, exactDuration } from '../../harness/base/util/units.ts';
import type { AnswerResult } from '../../harness/judge/tuning/index.ts';
import { type Block, text } from '../model.ts';
import { counted, duration } from '../text.ts';

function daysIn(time: Ms): number {
  return Math.ceil(time / DAY - 0.05);
}

function daysText(time: Ms): string {
  return counted(daysIn(time), 'day');
}

/** The answer in one line. @param needed undefined if no length would do */
export function undecided(length: Ms, needed: Ms | undefined, recording = 'This recording'): string {
  return needed === undefined
    ? 'Undecided: the measured values are too close to the targets.'
    : `${recording} is too short: it has ${duration(length)}, and advice needs ${daysText(needed)}.`;
}

/**
 * @param interval between heartbeats
 * @param logs that the heartbeats come from
 * @param isWatched whether flatline watch records them
 */
export function howToRecord(
  needed: Ms | undefined,
  interval: Ms,
  logs?: readonly string[] | undefined,
  isWatched = false,
): Block[] {
  if (needed === undefined) return [text('A longer recording would not help.')];
  if (logs) return [text(`Name older logs as well, if you still have them, such as ${logs[0]}*.`)];
  if (isWatched)
    return [
      text(`Let flatline watch run until it has recorded ${daysText(needed)}, then run flatline tune again.`),
    ];
  const every = exactDuration(interval);
  return [
    text('To record enough heartbeats, run the first command on one machine and the second on another:'),
    {
      kind: 'code',
      lines: [
        `trace record --host 0.0.0.0 --interval ${every} --for ${daysIn(needed)}d -o heartbeats.fltrace`,
        `trace send <address of the first>:7700 --interval ${every}`,
      ].map((command) => ({ text: `${commandLine()} ${command}` })),
    },
    text(OPEN_PORT),
    text('Then run flatline tune again with heartbeats.fltrace.'),
  ];
}

/** To record heartbeats for a system, and to judge its settings with them. */
export function commandsToRecord({
  interval,
  system,
  settingsFile,
}: Pick<AnswerResult, 'interval' | 'system' | 'settingsFile'>): string[] {
  const { path, choice } = settingsFile ?? {};
  const file = [path, choice].filter((part) => part !== undefined).join(':');
  const settings = file ? ` --settings ${shellQuoted(file)}` : '';
  const every = exactDuration(interval);
  return [
    `trace record --host 0.0.0.0 --interval ${every} --for 7d -o week.fltrace`,
    `trace send <address of the first>:7700 --interval ${every}`,
    `tune week.fltrace --system ${shellQuoted(system)}${settings}`,
  ].map((command) => `${commandLine()} ${command}`);
}

/** More than that is no help. */
const MOST_DAYS = 90;

/** How much more it takes to be sure of a setting that meets the targets so far. */
export function proofText(needed: Ms): string {
  return daysIn(needed) > MOST_DAYS
    ? `To prove it, a recording would have to last ${daysText(needed)}.`
    : `To be sure, record ${daysText(needed)}.`;
}

/** The same without targets. */
export function perhapsText(needed: Ms): string {
  return `Another value may be faster without more false positives. To find out, record ${daysText(needed)}.`;
}
