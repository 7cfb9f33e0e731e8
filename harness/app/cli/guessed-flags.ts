/** Answers a plausible guess, such as `run --loss 2%` or `run latest -d phi`, with the command that works. */
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { buildCommandWithDetectors, buildRepeatCommand } from '../../../reports/findings/next-run.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { flatlineCommandPrefix } from '../../base/util/host.ts';
import { type FaultName, faults } from '../../catalogue/faults/index.ts';
import { readStoredResult } from '../../judge/stored/result.ts';
import { isScenarioPath, UnknownScenarioError } from '../../run/scenario/find.ts';
import { FAULT_FLAG_EXAMPLES } from '../../run/scenario/from-flags/parse-fault.ts';
import { findResultFile } from '../../trace/run-folder.ts';
import type { LoadedConfig } from '../config/config.ts';
import { resolveScenarioRefs } from '../config/projects.ts';
import { loadConfigFromFlag, resolveRunsFolder } from './options.ts';
import type { UnknownFlagError } from './usage-errors.ts';

/** Returns the error with a better fix, if the flag is a known guess. */
export async function explainUnknownFlag(
  error: UnknownFlagError,
  argv: readonly string[],
): Promise<FlatlineError> {
  const [command, ...args] = argv
    .filter((arg) => arg !== '--')
    .flatMap((arg) => /^(--[\w-]+)=(.*)$/s.exec(arg)?.slice(1) ?? arg);
  const { flag, code, where } = error;
  let fix: string | undefined;
  if (command === 'run' && isFaultGuess(flag)) fix = suggestFaultFlag(args);
  if (command === 'report' && ['-d', '--detector'].includes(flag)) {
    const [run = 'latest'] = takeValues(args);
    const folder = resolveRunsFolder(await loadConfigFromFlag(undefined));
    if (findResultFile(run, folder))
      fix = suggestRerun(run, folder, takeValues(args.slice(args.indexOf(flag) + 1)));
  }
  return fix === undefined ? error : new FlatlineError(code, `unknown flag ${flag}`, { where, fix });
}

/** Returns the arguments before the next flag. */
function takeValues(args: readonly string[]): readonly string[] {
  const end = args.findIndex((arg) => /^-\D/.test(arg));
  return end < 0 ? args : args.slice(0, end);
}

function isFaultGuess(arg: string): boolean {
  return (
    arg.startsWith('--') && (Object.hasOwn(faults, arg.slice(2)) || ['--delay', '--jitter'].includes(arg))
  );
}

function suggestFaultFlag(args: readonly string[]): string {
  const scenarios = takeValues(args);
  const kept: string[] = [];
  const guesses = new Map<string, string | undefined>();
  for (let i = scenarios.length; i < args.length; i++) {
    const arg = args[i]!;
    if (!isFaultGuess(arg)) {
      kept.push(arg);
      continue;
    }
    const [value] = takeValues(args.slice(i + 1));
    if (value !== undefined) i++;
    guesses.set(arg === '--delay' ? 'latency' : arg.slice(2), value);
  }
  const jitter = guesses.get('jitter') ?? '10ms';
  // A jitter needs a delay that is at least as long.
  if (guesses.delete('jitter'))
    guesses.set('latency', `${guesses.get('latency') ?? jitter},jitter=${jitter}`);
  const specs = [...guesses].map(([name, value = FAULT_FLAG_EXAMPLES[name as FaultName]]) =>
    value === undefined ? name : `${name}:${value}`,
  );
  const command = `${flatlineCommandPrefix()} run ${['--fault', ...specs, ...kept].map(quoteShellArgument).join(' ')}`;
  return scenarios.length > 0 ? `describe the faults instead of naming a scenario: ${command}` : command;
}

/** Throws if an argument of `run` names a stored run, and no scenario. */
export async function rejectStoredRuns(
  named: readonly string[],
  config: LoadedConfig | undefined,
  detectors: readonly string[] = [],
): Promise<void> {
  const folder = resolveRunsFolder(config);
  for (const name of named) {
    if (basename(findResultFile(name, folder) ?? '') !== 'result.json' || (await isScenario(name, config)))
      continue;
    throw new FlatlineError('unknown-name', `${escapeToSingleLine(name)} is a stored run, not a scenario`, {
      fix: suggestRerun(name, folder, detectors),
    });
  }
}

async function isScenario(name: string, config: LoadedConfig | undefined): Promise<boolean> {
  if (isScenarioPath(name)) return statSync(name, { throwIfNoEntry: false })?.isFile() === true;
  return resolveScenarioRefs(config, { named: [name] }).then(
    () => true,
    (error: unknown) => !(error instanceof UnknownScenarioError),
  );
}

function suggestRerun(run: string, folder: string, detectors: readonly string[]): string {
  const all = readStoredResult(run, folder).result.scenarios;
  const scenarios = all.filter(({ repeats }) => repeats === undefined);
  const command =
    detectors.length > 0 ? buildCommandWithDetectors(scenarios, detectors) : buildRepeatCommand(scenarios);
  if (command !== undefined) return `run its trials again: ${command}`;
  const args = [run, ...detectors.flatMap((spec) => ['-d', spec])];
  return `replay its heartbeats: ${flatlineCommandPrefix()} tune ${args.map(quoteShellArgument).join(' ')}`;
}
