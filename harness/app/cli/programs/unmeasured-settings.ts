import type { Candidate } from '../../../base/model/candidate.ts';
import { createSettingsNotice } from '../../../base/programs/setup-notices.ts';
import { unique } from '../../../base/stats/arrays.ts';

/** Says why the heartbeat of a system could not be measured. A run has that in its report, but a list has none. */
export function describeUnmeasuredSettings(candidates: readonly Candidate[]): string[] {
  const lines = candidates.flatMap(({ label, pattern }) => {
    const setup = pattern?.kind === 'connection' ? pattern.setup : undefined;
    const notice = setup?.measured && createSettingsNotice(setup);
    return notice && notice.id !== 'measured-settings' ? `${label}: ${notice.message}` : [];
  });
  return unique(lines);
}
