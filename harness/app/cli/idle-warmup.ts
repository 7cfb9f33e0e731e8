/** Points out a live trial that mostly waits for a warm-up which its detectors do not need. */
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { isBuiltInScenarioFile } from '../../run/scenario/find.ts';

/** A shorter wait is not worth a line. A judgement call. */
const MIN_NOTED_WARMUP_MS = 20_000;
/** Enough for every node to be heard, despite a few lost heartbeats. A judgement call. */
const SUFFICIENT_WARMUP_INTERVALS = 5;

/** The warm-up is not shortened, because it is part of the scenario that baselines were saved with. */
export function describeIdleWarmups(planned: readonly PlannedScenario[]): string[] {
  return planned.flatMap(({ cluster, scenario, candidates }) => {
    const { name, file, warmup, phases, heartbeat } = scenario;
    const learnsNothing = candidates.every(
      ({ detector, file, pattern }) => detector === 'fixed' && !file && !pattern,
    );
    if (cluster !== 'live' || !learnsNothing || isBuiltInScenarioFile(file)) return [];
    const rest = sumBy(phases, (phase) => phase.for);
    const sufficient = SUFFICIENT_WARMUP_INTERVALS * heartbeat.interval;
    if (warmup <= Math.max(rest, sufficient, MIN_NOTED_WARMUP_MS)) return [];
    return `${name} warms up for ${formatDuration(warmup)} of ${formatDuration(warmup + rest)}; a fixed timeout learns nothing, so \`warmup: ${formatDurationExact(sufficient)}\` is enough`;
  });
}
