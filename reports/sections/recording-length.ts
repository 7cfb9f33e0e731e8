/** What `flatline tune` says if a recording is too short to decide: how long it must be, and how to get there. */
import type { Ms } from '../../harness/base/model.ts';
import { EXIT } from '../../harness/base/util/errors.ts';
import { shellQuoted } from '../../harness/base/util/escape.ts';
import { formatDurationExact, formatDurationInWords } from '../../harness/base/util/format-time.ts';
import { commandLine, OPEN_PORT } from '../../harness/base/util/host.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { DAY } from '../../harness/base/util/units.ts';
import type { AnswerResult } from '../../harness/judge/tuning/result.ts';
import { type Block, type Fact, text } from '../model.ts';

function daysIn(time: Ms): number {
  return Math.ceil(time / DAY - 0.05);
}

function daysText(time: Ms): string {
  return pluralize(daysIn(time), 'day');
}

/** Tells readers why a command that printed an answer did not exit 0. */
export const EXITS_INCONCLUSIVE = `(exit code ${EXIT.inconclusive})`;

/** The answer in one line. @param needed undefined if no length would do */
export function undecided(length: Ms, needed: Ms | undefined, recording = 'the trace'): string {
  return needed === undefined
    ? `Inconclusive ${EXITS_INCONCLUSIVE}: the measured values are too close to the targets.`
    : `Too little data ${EXITS_INCONCLUSIVE}: ${recording} covers ${formatDurationInWords(length)}, and a recommendation needs ${daysText(needed)}.`;
}

/** Labels for the commands that record a trace. */
interface Hosts {
  readonly observer: string;
  readonly sender: string;
}

const ANY_HOSTS: Hosts = { observer: 'on one host', sender: 'on another' };

function step(label: string, command: string): Fact {
  return [label, { text: `${commandLine()} ${command}`, code: true }];
}

function recordingSteps(interval: Ms, days: number, file: string, hosts: Hosts): Fact[] {
  const every = formatDurationExact(interval);
  return [
    step(hosts.observer, `trace record --host 0.0.0.0 --interval ${every} --for ${days}d -o ${file}`),
    step(hosts.sender, `trace send <first host>:7700 --interval ${every}`),
  ];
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
  if (needed === undefined) return [text('A longer trace would not help.')];
  if (logs) return [text(`If you still have older logs, pass them too, as in ${logs[0]}*.`)];
  if (isWatched)
    return [
      text(`Let flatline watch run until it has recorded ${daysText(needed)}, then run flatline tune again.`),
    ];
  return [
    text('Record a longer trace, then run flatline tune again on heartbeats.fltrace:'),
    { kind: 'facts', facts: recordingSteps(interval, daysIn(needed), 'heartbeats.fltrace', ANY_HOSTS) },
    text(OPEN_PORT),
  ];
}

type RecordedSystem = Pick<AnswerResult, 'interval' | 'system' | 'settingsFile'>;

/** The commands that record heartbeats for a system and evaluate its settings on them. */
export function stepsToRecord(
  { interval, system, settingsFile }: RecordedSystem,
  hosts: Hosts = ANY_HOSTS,
  length: 'day' | 'week' = 'week',
): Block[] {
  const { path, choice } = settingsFile ?? {};
  const file = [path, choice].filter((part) => part !== undefined).join(':');
  const settings = file ? ` --settings ${shellQuoted(file)}` : '';
  const trace = length === 'week' ? 'week.fltrace' : 'heartbeats.fltrace';
  const facts = [
    ...recordingSteps(interval, length === 'week' ? 7 : 1, trace, hosts),
    step('then', `tune ${trace} --system ${shellQuoted(system)}${settings}`),
  ];
  return [{ kind: 'facts', facts }, text(OPEN_PORT)];
}

/** More than that is no help. */
const MOST_DAYS = 90;

/** How much more it takes to be sure of a setting that meets the targets so far. */
export function proofText(needed: Ms): string {
  return daysIn(needed) > MOST_DAYS
    ? `Confirming this would take a trace of ${daysText(needed)}.`
    : `To confirm this, record ${daysText(needed)}.`;
}

/** The same without targets. */
export function perhapsText(needed: Ms): string {
  return `Another value may detect crashes faster without adding false positives. To find out, record ${daysText(needed)}.`;
}
