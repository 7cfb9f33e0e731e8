/**
 * Checks that a scenario gives the same detection results with plain heartbeats as with the `push` protocol.
 */
import { linkName, type Ms } from '../../base/model/cluster.ts';
import { median } from '../../base/stats/arrays.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { buildOpinionTimeline, replayOpinions } from '../../candidates/replay/opinions.ts';
import { scoreObservation } from '../../judge/scoring/trial/observation.ts';
import { buildObserverPeerPairs } from '../../judge/scoring/trial/pairs.ts';
import { buildScoringScope } from '../../judge/scoring/trial/scope.ts';
import { getPlannedScoredSpans } from '../../judge/scoring/trial/truth.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

export interface ParityMetrics {
  readonly falsePositives: number;
  readonly crashes: number;
  readonly missed: number;
  /** The median detection time, or undefined if no crash was detected. */
  readonly detection: Ms | undefined;
}

/** How much the results of two runs may differ. */
export interface ParityTolerance {
  /** The allowed difference in false positives and in missed crashes, on top of random variation. */
  readonly count: number;
  /** The allowed difference in median detection time. */
  readonly detection: Ms;
}

/** Describes each result that differs between two runs by more than the allowed amount. */
export function listParityDifferences(
  first: ParityMetrics,
  second: ParityMetrics,
  { count, detection }: ParityTolerance,
): string[] {
  const differ = (a: number, b: number): boolean => Math.abs(a - b) > count + 3 * Math.sqrt(a + b);
  return [
    ...(differ(first.falsePositives, second.falsePositives)
      ? [`false positives: ${first.falsePositives} and ${second.falsePositives}`]
      : []),
    ...(differ(first.missed, second.missed) ? [`missed crashes: ${first.missed} and ${second.missed}`] : []),
    ...(Math.abs((first.detection ?? 0) - (second.detection ?? 0)) > detection
      ? [`detection: ${first.detection} and ${second.detection} ms`]
      : []),
  ];
}

/**
 * Replays a fixed timeout on the trials, and totals its false positives, crashes and detection time.
 * @param links the names of the links to score, because a protocol may add further links
 * @param timeout the fixed timeout, which should be the same for both runs
 */
export async function computeParityMetrics(
  trials: Iterable<RecordedTrial>,
  links: readonly string[],
  timeout: Ms,
): Promise<ParityMetrics> {
  const candidate = { label: 'fixed', detector: 'fixed', params: { timeout } };
  const definition = await loadDetector(candidate);
  const names = new Set(links);
  let falsePositives = 0;
  let crashes = 0;
  let missed = 0;
  const detections: Ms[] = [];
  for (const trial of trials) {
    const pairs = buildObserverPeerPairs(trial).filter(({ observation }) =>
      names.has(linkName(observation.link)),
    );
    const { views } = buildScoringScope(trial, pairs, getPlannedScoredSpans(trial));
    pairs.forEach(({ observation, fresh }, i) => {
      const changes = replayOpinions(trial, observation, fresh, definition, candidate);
      const score = scoreObservation(views[i]!, buildOpinionTimeline(changes, trial.end.end));
      falsePositives += score.falsePositives.length;
      crashes += score.crashes.length;
      missed += score.crashes.filter(({ kind }) => kind === 'missed').length;
      for (const { kind, time } of score.crashes) if (kind === 'detected') detections.push(time);
    });
  }
  return { falsePositives, crashes, missed, detection: median(detections) };
}
