/** Gives the rows of a fitted observer trials of their own. */
import type { Candidate } from '../../../base/model/candidate.ts';
import { listParts, orderTrials } from '../../../base/model/parts.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { hasObserver } from '../../../base/subject.ts';
import { interleaveTrials } from '../../scenario/join-parts.ts';
import { hostInScenario } from './settings.ts';

/**
 * Returns a scenario's trials with a part for each row of an observer. A shard keeps its repetitions.
 * @param rows the candidates after the fit, each still in the part of the written one
 */
export async function planFittedObservers(
  planned: PlannedScenario,
  rows: readonly Candidate[],
): Promise<Pick<PlannedScenario, 'candidates'> & Partial<PlannedScenario>> {
  if (!hasObserver(rows)) return { candidates: rows };
  const parts: PlannedScenario[] = [];
  const candidates: Candidate[] = [];
  const add = (part: PlannedScenario, members: readonly Candidate[]): void => {
    const { interval } = part.scenario.heartbeat;
    candidates.push(...members.map((member) => ({ ...member, interval, part: parts.length })));
    parts.push(part);
  };
  for (const [index, part] of listParts(planned).entries()) {
    const own = rows.filter((row) => (row.part ?? 0) === index);
    if (!hasObserver(own)) add(part, own);
    else {
      for (const { part: _, ...row } of own) {
        const hosted = await hostInScenario(row, part.scenario);
        const replanned = await part.fitting!.planObserver(hosted, part.scenario.trials);
        add({ ...replanned, trials: part.trials }, [hosted]);
      }
    }
  }
  const joined = interleaveTrials(parts);
  const { turns } = orderTrials(joined.scenario.parts!);
  const toRun = parts.map(({ trials }) => new Set(trials));
  const trials = joined.trials.filter((index) => toRun[turns[index]!.part]!.has(turns[index]!.repetition));
  return { ...joined, trials, candidates };
}
