/** The same scenario without a heartbeat pattern and with `push`, as its observers see it. */
import { linkName, type Ms } from '../../base/model.ts';
import { median } from '../../base/stats/arrays.ts';
import { loadDetector } from '../../judge/candidates/load.ts';
import { opinionTimeline, replayOpinions } from '../../judge/candidates/opinions.ts';
import { scoreObservation } from '../../judge/scoring/observation.ts';
import { pairsOf } from '../../judge/scoring/pairs.ts';
import { scopeOf } from '../../judge/scoring/scope.ts';
import { scoredPhases } from '../../judge/scoring/truth.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

export interface ParityFigures {
  readonly falsePositives: number;
  readonly crashes: number;
  readonly missed: number;
  /** The median; undefined without crashes. */
  readonly detection: Ms | undefined;
}

/** How far apart the figures of two runs may be. */
export interface AllowedDifference {
  /** False positives and missed crashes, in addition to what chance explains. */
  readonly count: number;
  /** Median detection. */
  readonly detection: Ms;
}

/** Figures that differ by more than the bounds. */
export function differences(
  one: ParityFigures,
  other: ParityFigures,
  { count, detection }: AllowedDifference,
): string[] {
  const differ = (a: number, b: number): boolean => Math.abs(a - b) > count + 3 * Math.sqrt(a + b);
  return [
    ...(differ(one.falsePositives, other.falsePositives)
      ? [`false positives: ${one.falsePositives} and ${other.falsePositives}`]
      : []),
    ...(differ(one.missed, other.missed) ? [`missed crashes: ${one.missed} and ${other.missed}`] : []),
    ...(Math.abs((one.detection ?? 0) - (other.detection ?? 0)) > detection
      ? [`detection: ${one.detection} and ${other.detection} ms`]
      : []),
  ];
}

/**
 * @param links by name, because with a pattern, more nodes may watch one another
 * @param timeout of a fixed timeout, which judges both
 */
export async function figuresOf(
  trials: Iterable<RecordedTrial>,
  links: readonly string[],
  timeout: Ms,
): Promise<ParityFigures> {
  const candidate = { label: 'fixed', detector: 'fixed', params: { timeout } };
  const definition = await loadDetector(candidate);
  const names = new Set(links);
  let falsePositives = 0;
  let crashes = 0;
  let missed = 0;
  const detections: Ms[] = [];
  for (const trial of trials) {
    const pairs = pairsOf(trial).filter(({ observation }) => names.has(linkName(observation.link)));
    const { views } = scopeOf(trial, pairs, scoredPhases(trial));
    pairs.forEach(({ observation, fresh }, i) => {
      const changes = replayOpinions(trial, observation, fresh, definition, candidate);
      const score = scoreObservation(views[i]!, opinionTimeline(changes, trial.end.end));
      falsePositives += score.falsePositives.length;
      crashes += score.crashes.length;
      missed += score.crashes.filter(({ kind }) => kind === 'missed').length;
      for (const { kind, time } of score.crashes) if (kind === 'detected') detections.push(time);
    });
  }
  return { falsePositives, crashes, missed, detection: median(detections) };
}
