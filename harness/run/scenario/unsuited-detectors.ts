/** Keeps the detectors that assume a fixed schedule out of a scenario whose intervals are random. */
import type { Candidate } from '../../base/model/candidate.ts';
import type { Scenario } from '../../base/model/scenario.ts';
import { unique } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatList } from '../../base/util/text.ts';
import { type CandidateSpec, DETECTOR_PRESET_NAMES } from '../../candidates/loading/lineups.ts';
import { loadDetector } from '../../candidates/loading/load.ts';

interface SuitedCandidates {
  readonly candidates: readonly Candidate[];
  /** The names of the detectors that were removed. */
  readonly unsuited: readonly string[];
}

const PRESET_NAMES: readonly string[] = DETECTOR_PRESET_NAMES;

/**
 * Removes the unsuited detectors that a preset brought. Throws if the user has named one.
 * @param specs the detectors as the user wrote them
 */
export async function removeUnsuitedDetectors(
  all: readonly Candidate[],
  specs: readonly CandidateSpec[],
  { heartbeat }: Scenario,
): Promise<SuitedCandidates> {
  if (heartbeat.jitter === undefined) return { candidates: all, unsuited: [] };
  const removed: Candidate[] = [];
  for (const candidate of all)
    if ((await loadDetector(candidate)).needsFixedSchedule?.(candidate.params)) removed.push(candidate);
  const hasPreset = specs.some(({ use }) => PRESET_NAMES.includes(use));
  const named = removed.filter(
    ({ detector, file }) => !hasPreset || file !== undefined || specs.some(({ use }) => use === detector),
  );
  if (named.length > 0) {
    const labels = formatList(named.map(({ label }) => label));
    throw new FlatlineError(
      'conflicting-options',
      `a random interval breaks the fixed schedule of ${labels}`,
      {
        fix: 'remove the jitter of the interval, or use a detector that times the gaps, such as fixed or phi',
      },
    );
  }
  return {
    candidates: all.filter((candidate) => !removed.includes(candidate)),
    unsuited: unique(removed.map(({ detector }) => detector)),
  };
}
