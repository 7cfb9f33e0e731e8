/** Compares a built-in model with the timers of its system. Each file in `mechanisms/` exports a list of them. */
import { readdirSync } from 'node:fs';
import type { Ms } from '../../base/model/cluster.ts';
import { systems } from '../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  listOtherConditions,
  type SettingValues,
  type System,
} from '../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../catalogue/systems/model/figures.ts';
import { computeSteadyStateTimeout } from '../../catalogue/systems/model/modelled-detector.ts';
import type { SystemTimers } from './define.ts';
import { type Experiment, measureTimers, survivesSlowLink } from './measure.ts';

const directory = new URL('./mechanisms/', import.meta.url);
const modules = await Promise.all(
  readdirSync(directory).map((file) => import(new URL(file, directory).href)),
);
const allTimers: SystemTimers[] = modules.flatMap((module) => module.default);

export function nameState(model: string, when: string | undefined): string {
  return when ? `${model}, if ${when}` : model;
}

const FIGURES = ['toleratedPause', 'meanDetection', 'worstDetection'] as const;
type Figure = (typeof FIGURES)[number];

function describeExperiment(
  timers: SystemTimers,
  system: System,
  values: SettingValues,
  roundTrip: Ms,
): Experiment {
  const { worstDetection } = predictFigures(system, values);
  return {
    start: (world) => timers.start(world, values, system.defaultNodes ?? 3),
    warmup: (timers.warmup ?? 2 * worstDetection) + 2 * roundTrip,
    horizon: 2 * worstDetection,
    roundTrip,
  };
}

/** Returns the figures of the model that are more than 10% away from those of the timers. */
export function listMismatches(
  timers: SystemTimers,
  system: System,
  values: SettingValues,
  roundTrip: Ms = 0,
): string[] {
  const figures = predictFigures(system, values, roundTrip);
  // The naive timers let gossip take no time, so they can only show the upper bound of a pause.
  const predicted = { ...figures, toleratedPause: figures.atMost?.pause ?? figures.toleratedPause };
  const experiment = describeExperiment(timers, system, values, roundTrip);
  const compare = (measured: Record<Figure, Ms>): string[] => {
    // A tolerated pause near zero has no meaningful ratio.
    const margin = (figure: Figure): Ms => Math.max(0.1 * measured[figure], 0.01 * predicted.meanDetection);
    const isExcused = (figure: Figure): boolean =>
      figure === 'toleratedPause'
        ? predicted[figure] < measured[figure] && isPessimistic
        : predicted[figure] > measured[figure] &&
          (isPessimistic || (roundTrip > 0 && !!timers.overstatesAtDelay));
    return FIGURES.filter((figure) => !isExcused(figure))
      .filter(
        (figure) =>
          !(Math.abs(predicted[figure] - measured[figure]) <= margin(figure)) ||
          measured[figure] === Infinity,
      )
      .map((figure) => `${figure}: model ${predicted[figure]}, timers ${Math.round(measured[figure])}`);
  };
  const isPessimistic = timers.isPessimisticAt?.(values) === true;
  const mismatches = compare(measureTimers(experiment, timers));
  // Random runs can miss the extremes of a drawn setting. A search finds only timings that do occur.
  if (mismatches.length === 0) return [];
  const hasRarePause = timers.hasRarePause || mismatches.some((text) => text.startsWith('toleratedPause'));
  return compare(measureTimers(experiment, { hasRareExtremes: true, ...(hasRarePause && { hasRarePause }) }));
}

/** The delay each way is a tenth of the timeout, but the round trip at most half of the tolerated one. */
export function listMismatchesAtDelay(timers: SystemTimers, system: System, values: SettingValues): string[] {
  const { toleratedRoundTrip } = predictFigures(system, values);
  const limit = toleratedRoundTrip === 'any' ? Infinity : toleratedRoundTrip;
  const roundTrip = Math.min(computeSteadyStateTimeout(system.model(values)) / 5, limit / 2);
  return listMismatches(timers, system, values, roundTrip).map((text) => `at ${roundTrip} ms, ${text}`);
}

/** The timers must survive 90% of the tolerated round trip, and fail at 110%. "Any" is twice the worst detection. */
export function listRoundTripMismatches(
  timers: SystemTimers,
  system: System,
  values: SettingValues,
): string[] {
  const { toleratedRoundTrip: limit, worstDetection, atMost } = predictFigures(system, values);
  const survives = (roundTrip: Ms, runs?: number): boolean =>
    survivesSlowLink(describeExperiment(timers, system, values, roundTrip), runs);
  if (limit === 'any') return survives(2 * worstDetection, 1) ? [] : ['the timers have a limit'];
  if (!survives(0.9 * limit)) return [`the timers fail below ${limit} ms`];
  const longest = atMost?.roundTrip ?? limit;
  const isTooShort = !timers.isPessimisticAt?.(values) && survives(1.1 * longest);
  return isTooShort ? [`the timers survive more than ${longest} ms`] : [];
}

/** Each state of each model, with its timers. */
export const MODELLED_STATES = allTimers.flatMap((timers) =>
  timers.models.map((name) => {
    const system = timers.when
      ? listOtherConditions(systems[name]!).find(({ when }) => when === timers.when)!.system
      : systems[name]!;
    return { name: nameState(name, timers.when), timers, system, defaults: getDefaultSettingValues(system) };
  }),
);
