/**
 * Saves the scores of finished scenarios to disk until the run has a result. If the run is killed, the scores
 * survive and need not be computed again.
 */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { RESULT_SCHEMA, type ScenarioResult } from '../../base/result.ts';
import { Rng } from '../../base/stats/random.ts';
import { toPortableFileName, writeFilesAtomically } from '../../base/util/files.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { assertHeapAvailable } from '../../base/util/memory.ts';
import { SCORES_FOLDER } from '../../trace/run-folder.ts';
import type { Evidence } from './aggregation/evidence.ts';
import type { ScoredScenario } from './aggregation/pool.ts';
import { mergeLatenessTallies, type SerializedLatenessTally } from './overhead/lateness.ts';
import { addFiguresToRow } from './totals/row.ts';
import type { TrialScore } from './trial.ts';

/** A scenario's score as plain data, which is serialised without loss of precision. */
interface SavedScore {
  /**
   * The flatline version and result schema that wrote the score. A score from another version is recomputed
   * from the trace.
   */
  readonly writtenBy: string;
  readonly result: ScenarioResult;
  readonly evidence: ReadonlyMap<
    string,
    { readonly sums: Omit<Evidence, 'lateness' | 'random'>; readonly lateness: SerializedLatenessTally }
  >;
}

const writtenBy = (): string => `${flatlineVersion()} ${RESULT_SCHEMA}`;

/**
 * Saves a scenario's score, and returns whether the write succeeded.
 * @param folder the run's directory
 */
export function saveScenarioScore(folder: string, { result, evidence }: ScoredScenario): boolean {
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
    writeFilesAtomically(join(folder, SCORES_FOLDER), { [toPortableFileName(result.id)]: serialize(saved) });
    return true;
  } catch {
    // A failed write, as on a full disk, is not fatal: the score can be recomputed from the trace.
    return false;
  }
}

/** A loaded score takes up to this many times its file size in memory. */
const MEMORY_PER_FILE_BYTE = 3;

/** Unpacks the score that another thread has serialized. Throws if it would not fit the heap. */
export function unpackTrialScore(bytes: Uint8Array): TrialScore {
  assertHeapAvailable(MEMORY_PER_FILE_BYTE * bytes.length);
  return deserialize(bytes) as TrialScore;
}

/**
 * Loads a scenario's saved score, or returns undefined if there is none that this version can use. Throws if
 * the heap is nearly full, because the scores of all scenarios must be in memory at once.
 */
export function loadSavedScenarioScore(folder: string, id: string): ScoredScenario | undefined {
  // A stored run may have the unescaped ID as the file name.
  const path = [toPortableFileName(id), id].map((name) => join(folder, SCORES_FOLDER, name)).find(existsSync);
  if (path === undefined) return undefined;
  assertHeapAvailable(MEMORY_PER_FILE_BYTE * (statSync(path, { throwIfNoEntry: false })?.size ?? 0));
  let saved: SavedScore;
  try {
    saved = deserialize(readFileSync(path)) as SavedScore;
  } catch {
    return undefined;
  }
  const { result } = saved;
  if (saved.writtenBy !== writtenBy()) {
    if (result.cluster !== 'recorded') return undefined;
    // The score of a trace replay cannot be recomputed, because the replayed trace is not stored with the
    // run.
    return {
      result: { ...result, rows: result.rows.map((row) => addFiguresToRow(row)) },
      evidence: new Map(),
    };
  }
  const evidence = [...saved.evidence].map(
    ([label, { sums, lateness }]) =>
      // The state of the random number generator need not be restored, because pooling scenarios uses its own
      // generator.
      [
        label,
        { ...sums, lateness: mergeLatenessTallies([{ parts: lateness }]), random: new Rng(result.seed) },
      ] as const,
  );
  return { result, evidence: new Map(evidence) };
}
