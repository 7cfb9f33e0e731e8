/** The run that decides between settings: its command, and how long this machine needs for it. */
import { detectors } from '../detectors/index.ts';
import { DEFAULT_SEED, type Ms } from '../harness/base/model.ts';
import { scoredTime } from '../harness/base/result/values.ts';
import type { Result, Row, ScenarioResult } from '../harness/base/result.ts';
import { sum } from '../harness/base/stats/arrays.ts';
import { shellQuoted } from '../harness/base/util/escape.ts';
import { formatDurationRoundedUp } from '../harness/base/util/format-time.ts';
import { patterns } from '../harness/catalogue/patterns/index.ts';
import { partsOfLabel } from '../harness/judge/candidates/label.ts';

/** What a command that runs a scenario again begins with. */
const AGAIN = /^(.*?flatline(?: --)? run) (.+?) --seed (\d+)(.*)$/;
/** Words as a shell reads them. */
const WORDS = /(?:'[^']*'|\\.|[^\s'\\])+/g;
const LENGTH = /^--(simulate|observe|trials)$/;
const SETTINGS = /^-[dp]$/;
/** The command of one scenario selects its interval from a sweep with this flag. */
const INTERVAL_FILTER = /^--grep$/;

/**
 * The command that simulates scenarios for longer, with nothing but the settings that are left. Undefined if there is none, because code
 * passed the scenarios.
 */
export function longerRun(
  scenarios: readonly ScenarioResult[],
  left: readonly string[],
  observe: Ms,
): string | undefined {
  const commands = scenarios.flatMap(({ again }) => {
    const [, program, name, seed, flags] = AGAIN.exec(again) ?? [];
    return name === undefined ? [] : [{ program, name, seed, flags: flags! }];
  });
  const [first] = commands;
  if (!first || commands.length < scenarios.length) return undefined;
  const { program, seed, flags } = first;
  const hasSeed = Number(seed) !== DEFAULT_SEED && commands.every((one) => one.seed === seed);
  const rows = scenarios[0]!.rows;
  const specs =
    left.length < rows.length
      ? specsOf(
          rows.filter(({ label }) => left.includes(label)),
          flags,
        )
      : undefined;
  const isSweep = scenarios.some(({ interval, sweep }) => sweep && interval !== scenarios[0]!.interval);
  const dropped = [LENGTH, ...(specs ? [SETTINGS] : []), ...(isSweep ? [INTERVAL_FILTER] : [])];
  return [
    program,
    ...new Set(commands.map(({ name }) => name)),
    ...(hasSeed ? ['--seed', seed] : []),
    ...withoutFlags(flags, dropped),
    '--simulate',
    formatDurationRoundedUp(observe),
    ...(specs ?? []),
  ].join(' ');
}

function withoutFlags(text: string, dropped: readonly RegExp[]): string[] {
  let isDropped = false;
  return (text.match(WORDS) ?? []).filter((word) => {
    if (word.startsWith('-')) isDropped = dropped.some((flag) => flag.test(word));
    return !isDropped;
  });
}

/** Undefined if labels do not say how to write these settings, as for detectors in a file. Then all of them run again. */
function specsOf(rows: readonly Row[], flags: string): string[] | undefined {
  const isPattern = rows.some(({ traffic }) => Object.keys(traffic ?? {}).length > 0);
  const known = isPattern ? patterns : detectors;
  const specs = rows.flatMap((row) => {
    const { name, params } = partsOfLabel(row);
    // `system:akka ×0.1`: the scenario scales it again
    const [use] = name.split(' ×') as [string];
    const isKnown = Object.hasOwn(known, use) || (use.startsWith('system:') && !flags.includes('scale='));
    return isKnown ? shellQuoted([use, params.join(',')].filter(Boolean).join(':')) : [];
  });
  return specs.length > 0 && specs.length === rows.length ? [isPattern ? '-p' : '-d', ...specs] : undefined;
}

/**
 * How long this machine needs at most to simulate trials of each scenario for so long. Undefined if it has not simulated any: then nobody
 * knows.
 */
export function timeToSimulate(
  { tookMs, simulationSpeed, scenarios: all }: Pick<Result, 'tookMs' | 'simulationSpeed' | 'scenarios'>,
  scenarios: readonly ScenarioResult[],
  observe: Ms,
): Ms | undefined {
  const next = sum(scenarios.map(({ length, phases }) => (observe * length) / scoredTime(phases)));
  if (simulationSpeed !== undefined) return next / simulationSpeed;
  if (all.some(({ cluster }) => cluster !== 'simulated')) return undefined;
  const simulated = sum(all.map(({ length, trialCount }) => length * trialCount.completed));
  return (tookMs * next) / simulated;
}
