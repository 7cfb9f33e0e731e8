/**
 * Labels detectors with their paths if files in different scenarios define the same name, as is done within
 * one scenario. Results are added up by label, and would otherwise be mixed.
 */
import type { Candidate } from '../../base/model/candidate.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { formatDetectorReference } from '../../candidates/loading/reference.ts';

export function labelNamesakesByFile(scenarios: readonly PlannedScenario[]): PlannedScenario[] {
  const identify = ({ project }: PlannedScenario, { label }: Candidate): string =>
    JSON.stringify([project, label]);
  const files = new Map<string, Set<string | undefined>>();
  for (const planned of scenarios) {
    for (const candidate of planned.candidates) {
      const key = identify(planned, candidate);
      files.getOrInsert(key, new Set<string | undefined>()).add(candidate.file);
    }
  }
  return scenarios.map((planned) => {
    const namesakes = planned.candidates.filter(
      (candidate) => !candidate.pattern && files.get(identify(planned, candidate))!.size > 1,
    );
    return namesakes.reduce(labelByFile, planned);
  });
}

function labelByFile(planned: PlannedScenario, namesake: Candidate): PlannedScenario {
  const label = namesake.label.replace(namesake.detector, () => formatDetectorReference(namesake));
  // A threshold that names the old label gets the new one. One that names the detector still matches.
  const thresholds = planned.checks.thresholds.map((threshold) =>
    threshold.tags.detector === namesake.label && namesake.label !== namesake.detector
      ? { ...threshold, tags: { ...threshold.tags, detector: label } }
      : threshold,
  );
  return {
    ...planned,
    candidates: planned.candidates.map((candidate) =>
      candidate === namesake ? { ...candidate, label } : candidate,
    ),
    checks: { ...planned.checks, thresholds },
  };
}
