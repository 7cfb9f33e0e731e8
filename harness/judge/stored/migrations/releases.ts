/** What results and baselines from before measurement revisions need to be compared. */
import { type ScenarioResult, UNKNOWN_CONTENT_HASH } from '../../../base/result.ts';

/** Each release up to 0.10 has a revision of its own for all kinds of subject: its minor version. */
export function getRevisionOfRelease(flatline: string): number | null {
  const minor = /^0\.(\d+)\./.exec(flatline)?.[1];
  return minor === undefined ? null : Number(minor);
}

/** Up to 0.10, these built-in scenarios were hashed with the faults of their first release. */
const HASHED_AS_FIRST_RELEASED = new Set([
  'client-stall',
  'clock-back',
  'clock-forward',
  'frozen',
  'only-receives',
  'only-sends',
  'reconnect',
  'reset-mid-ping',
  'server-stall',
  'short-stall',
  'silent',
  'silent-receiving',
  'silent-sending',
  'sleep',
  'slow-download',
  'slow-upload',
  'wan-spikes',
]);

/**
 * Marks the hashes that do not describe the faults that ran.
 * @param title the scenario's name, or a title that contains it, as in `wan-spikes, every 1 s (project)`
 */
export function forgetOutdatedHashes(
  content: ScenarioResult['content'],
  title: string,
): ScenarioResult['content'] {
  if (!title.split(/[\s,:()]+/).some((word) => HASHED_AS_FIRST_RELEASED.has(word))) return content;
  return { ...content, phases: UNKNOWN_CONTENT_HASH, background: UNKNOWN_CONTENT_HASH };
}
