/**
 * Reads the suspicions that live observers recorded. A scheduling delay on the host can add false positives,
 * so live tests compare metrics with the recorded suspicions instead of with constants.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { Result } from '../../base/result.ts';
import { buildOpinionTimeline } from '../../candidates/replay/opinions.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../trace/run-traces.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

interface RecordedSuspicion extends TimeSpan {
  readonly peer: NodeId;
  /** When the peer sent the last heartbeat that arrived before the suspicion. */
  readonly lastSentAt: Ms;
}

/** Reads the trials of one scenario from a run's directory. */
function readTrials(folder: string, scenario: string): RecordedTrial[] {
  return [...new ScenarioTraceReader(scenarioTracePath(folder, scenario)).trials()];
}

/**
 * Reads the trials in which a real system ran, without those of its model.
 * @param folder the directory of a run with a single scenario
 */
export function readRealSystemTrials(folder: string): RecordedTrial[] {
  const { scenarios } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as Result;
  return readTrials(folder, scenarios[0]!.id).filter(({ product }) => product !== undefined);
}

/** Reads the only trial of `flatline run long.yaml -o out`. */
export function readSingleLiveTrial(cwd: string): RecordedTrial {
  return readTrials(join(cwd, 'out', 'latest'), 'long')[0]!;
}

/**
 * Returns the suspicions that began after the warm-up. In a trial without crashes, each is a false positive.
 * @param candidate the index of the detector
 */
export function listRecordedSuspicions(trial: RecordedTrial, candidate = 0): RecordedSuspicion[] {
  const { end } = trial.end;
  const scoredFrom = trial.plan.phases.find(({ score }) => score)!.from;
  return trial.observations.flatMap(({ link, heard, opinions }) =>
    buildOpinionTimeline(opinions[candidate] ?? [], end, trial.plan.pattern?.counts)
      .spans('suspect', 0, end)
      .filter(({ from }) => from > scoredFrom)
      .map(({ from, until }) => ({
        peer: link.from,
        from,
        until,
        lastSentAt: Math.max(0, ...heard.sentAt.filter((_, row) => heard.at[row]! < from)),
      })),
  );
}

/**
 * Returns the suspicions that a fault may have caused: those for which the fault overlaps the time from the
 * last received heartbeat to the start of the suspicion.
 */
export function filterSuspicionsCausedByFault(
  fault: TimeSpan,
  suspicions: readonly RecordedSuspicion[],
): RecordedSuspicion[] {
  return suspicions.filter(({ from, lastSentAt }) => lastSentAt <= fault.until && from >= fault.from);
}
