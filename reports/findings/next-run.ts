/**
 * Builds the command for a longer run that decides between the remaining configurations, and estimates how
 * long it takes.
 */

import { detectors } from '../../detectors/index.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { DEFAULT_SEED } from '../../harness/base/model/scenario.ts';
import { getReportedOrigin } from '../../harness/base/model/scenario-identity.ts';
import { quoteShellArgument } from '../../harness/base/platform/quoting.ts';
import type { Row } from '../../harness/base/result/row.ts';
import { sumScoredTime } from '../../harness/base/result/values.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { sum, unique } from '../../harness/base/stats/arrays.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import {
  convertHourlyRate,
  getRatePeriod,
  RATE_UNITS,
  type RateScale,
} from '../../harness/base/util/rate.ts';
import { roundUpDuration } from '../../harness/base/util/units.ts';
import { splitLabelIntoNameAndParams } from '../../harness/candidates/loading/label.ts';
import { patterns } from '../../harness/catalogue/patterns/index.ts';

/**
 * Splits a scenario's rerun command into the program, the scenario name, the seed and the remaining flags.
 */
const RERUN_COMMAND = /^(.*?flatline(?: --)? run) (.+?) --seed (\d+)(.*)$/;
/** Matches one shell word, including quoted and escaped parts. */
const SHELL_WORD = /(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g;
const LENGTH_FLAG = /^--(simulate|observe|trials)$/;
const SUBJECT_FLAG = /^-[dp]$/;
/** Matches the flag with which a scenario's rerun command selects its interval from a sweep. */
const INTERVAL_FILTER = /^--grep$/;

/**
 * Builds the command that simulates the scenarios for longer, with only the configurations that can still
 * win. Returns undefined if the scenarios were passed in code and have no command.
 */
export function buildLongerRunCommand(
  scenarios: readonly ScenarioResult[],
  remaining: readonly string[],
  observe: Ms,
): string | undefined {
  const rerun = combineRerunCommands(scenarios);
  if (!rerun) return undefined;
  const { rows, fit } = scenarios[0]!;
  const specs =
    remaining.length < rows.length && !fit
      ? buildSubjectArguments(
          rows.filter(({ label }) => remaining.includes(label)),
          rerun.flags,
        )
      : undefined;
  return [
    rerun.start,
    ...withoutFlags(rerun.flags, [LENGTH_FLAG, ...(specs ? [SUBJECT_FLAG] : [])]),
    '--simulate',
    formatDuration(roundUpDuration(observe)),
    ...(specs ?? []),
  ].join(' ');
}

/**
 * Builds the command that runs the same scenarios with `--fit`, or returns undefined if they have no command.
 * @param margins the parameter to remove from each configuration, by label, because a fit does not tune a
 * parameter that the command sets
 */
export function buildFitCommand(
  scenarios: readonly ScenarioResult[],
  margins?: ReadonlyMap<string, string>,
): string | undefined {
  const rerun = combineRerunCommands(scenarios);
  if (!rerun) return undefined;
  const rows = scenarios[0]!.rows.map((row) => ({ ...row, label: omitParam(row, margins?.get(row.label)) }));
  const specs = margins && buildSubjectArguments(rows, rerun.flags);
  const flags = withoutFlags(rerun.flags, [/^--no-fit$/, ...(specs ? [SUBJECT_FLAG] : [])]);
  // A detector from a file has no name that selects it, so the arguments of `-d` are edited in place.
  const edited = flags.map((word, i) => {
    const flag = flags.slice(0, i + 1).findLast((earlier) => earlier.startsWith('-'));
    return margins && flag === '-d' ? omitMarginFromArgument(word, margins) : word;
  });
  return [rerun.start, ...(specs ? flags : edited), ...unique(specs ?? []), '--fit'].join(' ');
}

function omitParam(row: Row, param: string | undefined): string {
  const { name, params } = splitLabelIntoNameAndParams(row);
  return [name, ...params.filter((written) => !written.startsWith(`${param}=`))].join(' ');
}

/**
 * Removes the parameter that a fit must tune from an argument of `-d`. Turns `./mine.ts:timeout=5s,window=10`
 * into `./mine.ts:window=10`, and `fixed:5s` into `fixed`.
 */
function omitMarginFromArgument(word: string, margins: ReadonlyMap<string, string>): string {
  const [, quote, path, params] = /^(["']?)(.+\.\w+|[\w-]+):(.+)\1$/.exec(word) ?? [];
  if (path === undefined || params === undefined) return word;
  const own = [...margins].filter(([label]) => {
    const { name } = splitLabelIntoNameAndParams({ label });
    return path.includes('.') ? !(name in detectors) : name === path;
  });
  const isMargin = (written: string): boolean =>
    own.some(([, param]) => !written.includes('=') || written.startsWith(`${param}=`));
  const kept = params.split(',').filter((written) => !isMargin(written));
  return `${quote}${[path, kept.join(',')].filter(Boolean).join(':')}${quote}`;
}

/** Builds the command that runs the same trials with other detectors, if the scenarios have a command. */
export function buildCommandWithDetectors(
  scenarios: readonly ScenarioResult[],
  detectors: readonly string[],
): string | undefined {
  const rerun = combineRerunCommands(scenarios);
  const specs = detectors.map(quoteShellArgument);
  return rerun && [rerun.start, ...withoutFlags(rerun.flags, [/^-d$/]), '-d', ...specs].join(' ');
}

/** Builds the command that repeats the scenarios, or returns undefined if they ran with different flags. */
export function buildRepeatCommand(scenarios: readonly ScenarioResult[]): string | undefined {
  const commands = scenarios.map(({ again, fit }) => fit?.command ?? again);
  if (commands.length === 1) return commands[0];
  const variants = commands.map((command) => {
    const [, , , seed, flags = ''] = RERUN_COMMAND.exec(command) ?? [];
    return [seed, ...withoutFlags(flags, [INTERVAL_FILTER])].join(' ');
  });
  const rerun = new Set(variants).size === 1 ? combineRerunCommands(scenarios) : undefined;
  return rerun && `${rerun.start} ${rerun.flags}`.trimEnd();
}

/** Formats one or several budgets per link-hour as a flag, as in `--budget "1/day per cluster"`. */
export function formatBudgetFlag(budgets: number | readonly number[], scale: RateScale): string {
  const { symbol } = RATE_UNITS[getRatePeriod(scale)];
  const scope = typeof scale === 'string' ? '' : ' per cluster';
  const rates = [budgets]
    .flat()
    .map((budget) => `${Number(convertHourlyRate(budget, scale).toPrecision(6))}/${symbol}${scope}`);
  return `--budget ${quoteShellArgument(rates.join('|'))}`;
}

export function replaceBudgetFlag(command: string, flag: string): string {
  if (!RERUN_COMMAND.test(command)) return command;
  return [...withoutFlags(command, [/^--budget$/]), flag].join(' ');
}

/** Returns one command for all scenarios: its start, with their names and seed, and its remaining flags. */
function combineRerunCommands(
  scenarios: readonly ScenarioResult[],
): { readonly start: string; readonly flags: string } | undefined {
  const commands = scenarios.flatMap(({ again, fit }) => {
    const [, program, name, seed, flags] = RERUN_COMMAND.exec(fit?.command ?? again) ?? [];
    return name === undefined ? [] : [{ program, name, seed, flags: flags! }];
  });
  const [first] = commands;
  if (!first || commands.length < scenarios.length) return undefined;
  const { program, seed, flags } = first;
  const hasSeed = Number(seed) !== DEFAULT_SEED && commands.every((command) => command.seed === seed);
  const isSweep = scenarios.some(({ interval, sweep }) => sweep && interval !== scenarios[0]!.interval);
  const names = new Set(commands.map(({ name }) => name));
  return {
    start: [program, ...names, ...(hasSeed ? ['--seed', seed] : [])].join(' '),
    flags: withoutFlags(flags, isSweep ? [INTERVAL_FILTER] : []).join(' '),
  };
}

function withoutFlags(text: string, dropped: readonly RegExp[]): string[] {
  let isDropped = false;
  return (text.match(SHELL_WORD) ?? []).filter((word) => {
    if (word.startsWith('-')) isDropped = dropped.some((flag) => flag.test(word));
    return !isDropped;
  });
}

/**
 * Returns the `-d` or `-p` arguments that select the rows' configurations. Returns undefined if a
 * configuration cannot be selected by its label, such as a detector from a user's file. All configurations
 * then run again.
 */
export function buildSubjectArguments(rows: readonly Row[], flags: string): string[] | undefined {
  const isPattern = rows.some(({ traffic }) => Object.keys(traffic ?? {}).length > 0);
  const builtIns = isPattern ? patterns : detectors;
  const specs = rows.flatMap((row) => {
    const { name, params } = splitLabelIntoNameAndParams(row);
    // Drop the time scale from a name such as `system:akka ×0.1`, because the scenario applies the scale
    // again.
    const [use] = name.split(' ×') as [string];
    const isKnown = Object.hasOwn(builtIns, use) || (use.startsWith('system:') && !flags.includes('scale='));
    return isKnown ? quoteShellArgument([use, params.join(',')].filter(Boolean).join(':')) : [];
  });
  return specs.length > 0 && specs.length === rows.length ? [isPattern ? '-p' : '-d', ...specs] : undefined;
}

/**
 * Estimates an upper bound on the real time that this machine needs to simulate the scenarios. Returns
 * undefined if the run gives no measure of the simulation speed.
 * @param observe the scored time to simulate in each scenario
 */
export function estimateSimulationTime(
  {
    tookMs,
    simulationSpeed,
    scenarios: ranScenarios,
  }: Pick<Result, 'tookMs' | 'simulationSpeed' | 'scenarios'>,
  scenarios: readonly ScenarioResult[],
  observe: Ms,
): Ms | undefined {
  const next = sum(scenarios.map(({ length, phases }) => (observe * length) / sumScoredTime(phases)));
  if (simulationSpeed !== undefined) return next / simulationSpeed;
  const isSimulated = ranScenarios.every((scenario) => getReportedOrigin(scenario) === 'simulated');
  if (!isSimulated || tookMs === 0) return undefined;
  const simulated = sum(ranScenarios.map(({ length, trialCount }) => length * trialCount.completed));
  return (tookMs * next) / simulated;
}
