/** The planted bugs of detectors and protocols, and the checks that each must fail in simulation. */
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import {
  buildBuggySubjectSpec,
  createStrictProject,
  listFailedCheckMetrics,
  type PlantedBugSubjectKind,
} from './subjects/project.ts';

const UNDETECTED = ['detection_time', 'missed', 'undetected'];
export const DISTRUSTFUL = ['false_positive_rate', 'query_accuracy'];
/**
 * The checks that fail for a subject that never trusts a peer. The detection checks fail too, because a crash
 * of an already suspected peer does not count as detected.
 */
const NEVER_TRUSTING = ['detection_time', 'false_positive_rate', 'missed', 'query_accuracy', 'undetected'];
/**
 * The checks that fail if an observer never hears from one of its peers, because that link contributes no
 * data to them.
 */
const SILENT_PAIRS = NEVER_TRUSTING;

type BrokenSubject = readonly [bug: string, scenario: 'first' | 'soak', failed: readonly string[]];

const BROKEN: Readonly<Record<PlantedBugSubjectKind, readonly BrokenSubject[]>> = {
  // Detectors have fewer kinds of bug: they send no messages, store no writes, and are replaced when their
  // peer restarts.
  detector: [
    ['never-suspects', 'first', UNDETECTED],
    ['always-suspects', 'first', NEVER_TRUSTING],
    ['grudge-after-partition', 'first', DISTRUSTFUL],
    ['grudge-after-false-positive', 'first', ['false_positive_rate', 'query_accuracy']],
    ['slow-to-forgive', 'first', DISTRUSTFUL],
    ['hesitates-after-heal', 'soak', ['false_positives']],
    ['blind-after-heal', 'soak', ['missed']],
    ['flaps-late', 'soak', ['false_positives']],
    ['brief-blackout', 'soak', ['false_positives']],
    ['stops-suspecting', 'soak', ['detection_time', 'missed']],
    ['stops-trusting', 'soak', [...DISTRUSTFUL, 'false_positives']],
    ['too-slow', 'first', ['detection_time']],
    ['too-eager', 'first', DISTRUSTFUL],
  ],
  'judged-pattern': [
    ['never-suspects', 'first', UNDETECTED],
    ['always-suspects', 'first', NEVER_TRUSTING],
    ['grudge-after-restart', 'first', DISTRUSTFUL],
    ['grudge-after-partition', 'first', DISTRUSTFUL],
    ['ignores-all-peers', 'first', ['crashes_unobserved', ...SILENT_PAIRS]],
    ['ignores-one-peer', 'first', ['crashes_unobserved', ...SILENT_PAIRS]],
    ['deaf-observer', 'first', SILENT_PAIRS],
    ['mute-observer', 'first', SILENT_PAIRS],
    ['skips-one-link', 'first', SILENT_PAIRS],
    ['stops-sending', 'soak', [...DISTRUSTFUL, 'false_positives']],
    ['too-slow', 'first', ['detection_time']],
    ['too-many-messages', 'first', ['messages_sent']],
    ['too-many-bytes', 'first', ['bytes_sent']],
    ['undeclared-payload', 'first', ['bytes_sent']],
    ['never-recovers', 'first', ['crashes_unobserved', ...DISTRUSTFUL]],
  ],
  'deciding-pattern': [
    ['never-suspects', 'first', UNDETECTED],
    ['always-suspects', 'first', NEVER_TRUSTING],
    ['grudge-after-restart', 'first', DISTRUSTFUL],
    ['grudge-after-partition', 'first', DISTRUSTFUL],
    ['grudge-after-false-positive', 'first', ['false_positive_rate']],
    ['grudge-with-long-allowance', 'first', DISTRUSTFUL],
    ['revives-the-dead', 'soak', ['wavered']],
    ['stops-suspecting', 'soak', ['detection_time', 'missed']],
    ['too-slow', 'first', ['detection_time']],
    ['too-many-messages', 'first', ['messages_sent']],
    ['never-recovers', 'first', NEVER_TRUSTING],
  ],
};

export const SIMULATED = ['--project', 'simulated', '-o', 'out', ...SINGLE_JOB_FLAGS];

/**
 * Between them, these bugs fail every check of the project but those of traffic, which
 * `guide-requirements.long.test.ts` has. Only the nightly tier runs the others.
 */
const SAMPLED_BUGS: Readonly<Record<PlantedBugSubjectKind, readonly string[]>> = {
  detector: ['always-suspects', 'brief-blackout'],
  'judged-pattern': ['ignores-one-peer'],
  'deciding-pattern': ['revives-the-dead'],
};

export const SUBJECT_KINDS = Object.keys(BROKEN) as PlantedBugSubjectKind[];

export function selectSubject(kind: PlantedBugSubjectKind, bug: string): string[] {
  return [kind === 'detector' ? '-d' : '-p', buildBuggySubjectSpec(kind, bug)];
}

export function defineBrokenSubjectTests(kind: PlantedBugSubjectKind, tier: 'long' | 'nightly'): void {
  const subjects = BROKEN[kind].filter(([bug]) => SAMPLED_BUGS[kind].includes(bug) === (tier === 'long'));
  test.for(subjects)('with the bug %s fails in %s', async ([bug, scenario, failed], context) => {
    const cwd = createStrictProject(context);
    const { exitCode, stderr } = await flatline(
      ['run', scenario, ...SIMULATED, ...JSON_REPORTER_ONLY_FLAGS, ...selectSubject(kind, bug)],
      { cwd },
    );
    expect.soft(exitCode, stderr).toBe(1);
    expect(listFailedCheckMetrics(readLatestResult(cwd))).toEqual(failed.toSorted());
  });
}
