/**
 * Scores of scenarios that are over, on disk until the run has a result: a run that is killed does not lose them, and nobody has to
 * compute them again.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { RESULT_SCHEMA, type ScenarioResult } from '../../base/result.ts';
import { Rng } from '../../base/stats/random.ts';
import { portableName, writeFiles } from '../../base/util/files.ts';
import { version } from '../../base/util/host.ts';
import { checkHeap } from '../../base/util/memory.ts';
import { SCORES } from '../../trace/run-folder.ts';
import type { Evidence } from './aggregation/evidence.ts';
import type { ScoredScenario } from './aggregation/pool.ts';
import { type LatenessParts, sumOfLateness } from './overhead/lateness.ts';
import { withFigures } from './row.ts';

/** As plain data, which keeps every digit. */
interface SavedScore {
  /** Scores of other versions are computed again from the trace. */
  readonly writtenBy: string;
  readonly result: ScenarioResult;
  readonly evidence: ReadonlyMap<
    string,
    { readonly sums: Omit<Evidence, 'lateness' | 'random'>; readonly lateness: LatenessParts }
  >;
}

const writtenBy = (): string => `${version()} ${RESULT_SCHEMA}`;

/**
 * Returns whether it is on disk.
 * @param folder of the run
 */
export function saveScore(folder: string, { result, evidence }: ScoredScenario): boolean {
  const saved: SavedScore = {
    writtenBy: writtenBy(),
    result,
    evidence: new Map(
      [...evidence].map(([label, { lateness, random: _, ...sums }]) => [
        label,
        { sums, lateness: lateness.parts },
      ]),
    ),
  };
  try {
    writeFiles(join(folder, SCORES), { [portableName(result.id)]: serialize(saved) });
    return true;
  } catch {
    // such as a full disk: the trace has all that scoring needs
    return false;
  }
}

/** A score takes up to so many times as much memory as on disk. */
const GROWS = 3;

/** undefined if there is none that this version can use. Throws if the heap is nearly full, because the scores of all scenarios are needed at once. */
export function savedScore(folder: string, id: string): ScoredScenario | undefined {
  // versions up to 0.3 took every id as it was
  const path = [portableName(id), id].map((name) => join(folder, SCORES, name)).find(existsSync);
  if (path === undefined) return undefined;
  checkHeap(GROWS * (statSync(path, { throwIfNoEntry: false })?.size ?? 0));
  let saved: SavedScore;
  try {
    saved = deserialize(readFileSync(path)) as SavedScore;
  } catch {
    return undefined;
  }
  const { result } = saved;
  if (saved.writtenBy !== writtenBy()) {
    if (result.cluster !== 'recorded') return undefined;
    // a recording is in no trace of the run
    return { result: { ...result, rows: result.rows.map((row) => withFigures(row)) }, evidence: new Map() };
  }
  const evidence = [...saved.evidence].map(
    ([label, { sums, lateness }]) =>
      // pooled scenarios have random numbers of their own
      [
        label,
        { ...sums, lateness: sumOfLateness([{ parts: lateness }]), random: new Rng(result.seed) },
      ] as const,
  );
  return { result, evidence: new Map(evidence) };
}
