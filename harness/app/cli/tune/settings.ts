/** `flatline tune` without a trace: what each setting survives. */
import { existsSync } from 'node:fs';
import type { Ms, Transport } from '../../../base/model/cluster.ts';
import type { UnreadInputOptions } from '../../../base/unread.ts';
import { parseAssignments } from '../../../base/util/assignments.ts';
import { EXIT_CODES, FlatlineError } from '../../../base/util/errors.ts';
import { splitSpec } from '../../../candidates/loading/parse.ts';
import { publishTuneReport, type TuneOutputOptions } from './output.ts';
import { tuneEachSystem } from './several.ts';

export interface SettingsFlags extends UnreadInputOptions {
  readonly system?: string | undefined;
  readonly settings?: readonly string[];
  readonly detector?: readonly string[];
  readonly target?: readonly string[];
  readonly network?: string;
  readonly interval?: Ms | undefined;
  readonly nodes?: number;
  readonly loss?: number;
  readonly transport?: Transport;
  readonly roundTrip?: true;
  readonly intervalJitter?: number;
}

/** In `--system A B`, which `run` accepts too, B arrives as the name of a trace. */
export async function namesNoTrace(names: readonly string[], { system }: SettingsFlags): Promise<boolean> {
  if (names.length === 0 || system === undefined) return names.length === 0;
  const { systems } = await import('../../../catalogue/systems/index.ts');
  return names.every((name) => !existsSync(name) && Object.hasOwn(systems, name.split(':')[0]!));
}

const POSSIBLE_INPUTS = `pass your settings, a settings file, a log or a trace:
    flatline tune -d fixed:30s,interval=15s fixed:35s,interval=10s
    flatline tune --settings deployment.yaml
    flatline tune sentinel.log
    flatline tune week.fltrace --system akka`;

/** In `--system`, the last value of a repeated setting wins, which `-d` would refuse. */
function toModelSpec(system: string): string {
  const { use, params } = splitSpec(`system:${system}`);
  if (params === undefined) return use;
  const lastByName = new Map(parseAssignments(params).map(({ name, text }) => [name, text]));
  return `${use}:${[...lastByName.values()].join(',')}`;
}

export async function showSettings(
  systems: readonly string[],
  flags: SettingsFlags,
  output: TuneOutputOptions,
): Promise<void> {
  const { detector = [], settings: files = [] } = flags;
  const named = [...systems.map(toModelSpec), ...detector];
  if (named.length > 0) return showAnswer(named, files, flags, output);
  if (files.length === 0)
    throw new FlatlineError('missing-value', `nothing to tune${flags.network ? ' for --network' : ''}`, {
      fix: POSSIBLE_INPUTS,
    });
  const { detectSystemsInFile } = await import('../../../catalogue/systems/settings/current.ts');
  const [only, ...others] = new Set(files.flatMap((file) => detectSystemsInFile(file).flat()));
  if (others.length === 0) return showAnswer([`system:${only}`], files, flags, output);
  await tuneEachSystem(files, undefined, output, (query, systemOutput) =>
    showAnswer([`system:${query.system}`], [query.settings], flags, systemOutput),
  );
}

async function showAnswer(
  detectors: readonly string[],
  files: readonly string[],
  flags: SettingsFlags,
  output: TuneOutputOptions,
): Promise<void> {
  const { answerSettings } = await import('../../api/tune-settings.ts');
  const { parseTargets } = await import('../../../judge/tuning/targets.ts');
  const targets = parseTargets(flags.target ?? [], flags.nodes);
  const report = await answerSettings({ ...flags, detectors, files, jitter: flags.intervalJitter });
  await publishTuneReport(report, ['json', 'html'], output);
  const { terminal } = output;
  if (report.result.verdict === 'fail') terminal.exitCode = EXIT_CODES.failed;
  else if (report.result.verdict === 'inconclusive') terminal.exitCode = EXIT_CODES.inconclusive;
  else if (targets.length > 0) {
    terminal.log(`--target needs a trace, so it is inconclusive (exit code ${EXIT_CODES.inconclusive})`);
    terminal.exitCode = EXIT_CODES.inconclusive;
  }
}
