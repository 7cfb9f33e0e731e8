/** The step of a run that replays recorded traces instead of starting a cluster. */

import type { ScenarioResult } from '../base/result.ts';
import { saveScenarioScore } from '../judge/scoring/saved.ts';
import { replayAndScoreTrace, TRACE_REPLAY_ENGINE } from './recorded.ts';
import type { RunRequest } from './request.ts';

/** Replays and scores the traces that belong to this shard. After an abort, returns the finished results. */
export async function replayTraces(
  { traces = [], stop, progress }: RunRequest,
  folder: string,
): Promise<ScenarioResult[]> {
  const results: ScenarioResult[] = [];
  for (const trace of traces.filter(({ mine }) => mine)) {
    if (stop.aborted) return results;
    const { title, length, again } = trace;
    const trial = { scenario: title, trialIndex: 0, trialCount: 1, length, again };
    progress.recording(folder, TRACE_REPLAY_ENGINE, 'recorded');
    progress.begun(trial);
    try {
      const result = await replayAndScoreTrace(trace, stop);
      saveScenarioScore(folder, { result, evidence: new Map() });
      results.push(result);
      progress.ended(trial, 'complete');
    } catch (error) {
      progress.ended(trial, stop.aborted ? 'interrupted' : 'failed');
      if (!stop.aborted) throw error;
      return results;
    }
  }
  return results;
}
