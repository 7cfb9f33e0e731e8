/** Keeps a run with `--network` from claiming more about false positives than its part of the recording shows. */
import type { RecordingCoverage, Scenario } from '../../../base/model/scenario.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { isFalsePositiveCheck } from '../totals/budget.ts';

export const RECORDING_REPEATED_WARNING = 'recording-repeated';

/** @param trialCount the trials that were scored, which in a shard are fewer than the scenario has */
export function warnOfRecordingCoverage(scenario: Scenario, trialCount: number): ResultWarning[] {
  const { recording, chaos } = scenario;
  const omissions = listOmissions(scenario, trialCount);
  if (!recording || chaos || recording.unreached > 0 || recording.passes === 1) return omissions;
  const effect =
    recording.counts === 'first pass'
      ? 'false positives count only until then'
      : 'further trials do not narrow the CIs of false-positive rates';
  const message = `the recording (${formatDurationSpaced(recording.length)}) ends after ${pluralize(recording.trialsPerPass, 'trial')}, and ${effect}`;
  return [
    ...omissions,
    { id: RECORDING_REPEATED_WARNING, message, advice: 'for more confidence, record for longer' },
  ];
}

function listOmissions({ recording, chaos, trials }: Scenario, trialCount: number): ResultWarning[] {
  if (!recording) return [];
  const { length, unreached, skippedGaps, trialsPerPass } = recording;
  const omissions: ResultWarning[] = [];
  if (skippedGaps.count > 0) {
    const longest = formatDurationSpaced(skippedGaps.longest);
    const gaps =
      skippedGaps.count === 1 ? `a gap of ${longest}` : `${skippedGaps.count} gaps of up to ${longest}`;
    omissions.push({
      id: 'recording-gap-left-out',
      message: `the replay leaves out ${gaps}, for which a trial is too short`,
      advice: `use a scenario with a scored phase without crashes that is longer than ${longest}`,
    });
  }
  if (unreached > 0)
    omissions.push({
      id: 'recording-left-out',
      message: `the replay starts at the worst part of the recording and leaves out ${formatDurationSpaced(unreached)} of ${formatDurationSpaced(length)}, so its false-positive rate is not the rate of the recording`,
      advice: chaos
        ? 'a search replays that part in every trial, so measure rates with another scenario'
        : `replay all of it with --trials ${trialsPerPass}`,
    });
  else if (trialCount < trials)
    omissions.push({
      id: 'recording-left-out',
      message: `the replay has only ${trialCount} of its ${trials} trials, so it may leave out parts of the recording`,
      advice: 'run all trials, or merge the shards',
    });
  return omissions;
}

/** Makes a threshold on false positives inconclusive if what the replay left out could change its verdict. */
export function limitChecksToRecording(
  checks: readonly CheckResult[],
  scenario: Scenario,
  trialCount: number,
): CheckResult[] {
  const { recording } = scenario;
  if (!recording) return [...checks];
  const [omission] = listOmissions(scenario, trialCount);
  const share = (1 - recording.unreached / recording.length) * (trialCount / scenario.trials);
  return checks.map((original): CheckResult => {
    if (!isFalsePositiveCheck(original)) return original;
    const { moreObservedTime, ...check } = original;
    if (!omission)
      return moreObservedTime ? { ...check, why: `${check.why}, which takes a longer recording` } : original;
    if (check.verdict === 'fail' && !canRestUndoFailure(check, recording, share)) return original;
    return { ...check, verdict: 'inconclusive', why: `${omission.message}; ${omission.advice}` };
  });
}

/**
 * A rate in the worst part of a recording fails only if it would still be too high with a flawless rest. The
 * scenario's own faults would go on in the rest, so their failures stand.
 * @param share the fraction of the recording that was replayed
 */
function canRestUndoFailure(
  { measured, endless }: CheckResult,
  { counts }: RecordingCoverage,
  share: number,
): boolean {
  if (!measured || endless || counts === 'all passes') return false;
  const { unit, low, high, limit } = measured;
  if (unit === '1/h') return low !== null && low * share < limit;
  return unit === 'share' && high !== null && 1 - (1 - high) * share > limit;
}
