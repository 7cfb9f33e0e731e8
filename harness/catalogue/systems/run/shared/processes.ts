/** The processes of a member, with the settings under test in the product's own file. */
import { FlatlineError } from '../../../../base/util/errors.ts';
import { defaultsOf, type System, type Values } from '../../model/define.ts';
import { changeSettings } from '../../settings/write.ts';
import type { Member, MemberProcess, ProgramSource } from './define.ts';

/** Rejects values with which the product cannot be started. */
export function processesOf(
  system: System,
  me: Member,
  all: readonly Member[],
  values: Values,
): readonly MemberProcess[] {
  rejectFixed(system, values);
  const processes = system.run!.start(me, all, values);
  if (!Array.isArray(processes) || processes.length === 0 || !processes.every(isComplete))
    throw new TypeError(
      'run.start() must return a list like [{ command: ["program", "--flag"], ready: /ready/ }]',
    );
  return processes.map((process: MemberProcess) => ({
    ...process,
    files: Object.fromEntries(
      Object.entries(process.files ?? {}).map(([name, text]) => [
        name,
        name === system.file?.name ? withValues(system, name, text, values) : text,
      ]),
    ),
  }));
}

function isComplete({ command, ready }: Partial<MemberProcess>): boolean {
  const isCommand = Array.isArray(command) && command.length > 0;
  return isCommand && command.every((word) => typeof word === 'string') && ready instanceof RegExp;
}

/** Those of its first member, to know before anything starts whether they can be described. */
export function firstProcesses(system: System, values: Values): readonly MemberProcess[] {
  const all = Array.from({ length: system.run!.members }, (_, i): Member => {
    return { number: i + 1, name: `n${i + 1}`, address: `10.0.0.${i + 1}`, folder: '/tmp' };
  });
  return processesOf(system, all[0]!, all, values);
}

/** A program that a member needs. Without a source, it has to be on the PATH. */
export interface NeededProgram extends Partial<ProgramSource> {
  readonly program: string;
  /** Somebody named this version. */
  readonly isPinned?: true;
}

/** The main one comes first. */
export function programsOf(system: System): readonly NeededProgram[] {
  const sources = sourcesOf(system);
  const called = firstProcesses(system, defaultsOf(system)).map(({ command }) => command[0]!);
  const others = [...new Set(called)].filter((program) => !sources.some((one) => one.program === program));
  return [...sources, ...others.map((program) => ({ program }))];
}

export function sourcesOf({ run }: System): readonly ProgramSource[] {
  return [run!.install ?? []].flat();
}

function rejectFixed(system: System, values: Values): void {
  const { fixed } = system.run!;
  const changed = Object.entries(defaultsOf(system)).find(([name, usual]) => values[name] !== usual);
  if (fixed === undefined || !changed) return;
  throw new FlatlineError(
    'unsupported',
    `${system.title} cannot be started with a different ${changed[0]}: ${fixed}`,
    {
      where: 'flag --system',
      fix: 'omit this setting, or test it on the model: flatline run -d system:<name>:<setting>=<value>',
    },
  );
}

/** As `tune --write` changes a file of a user. */
function withValues(system: System, name: string, text: string, values: Values): string {
  const changed = changeSettings(system, text, values, { path: name });
  if (changed.notes.length === 0) return changed.text;
  throw new FlatlineError('unsupported', changed.notes.join(' '), {
    where: name,
    fix: 'the settings file that run.start() returns must have a place for each setting',
  });
}
