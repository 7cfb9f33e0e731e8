/**
 * Explains why some kinds of run never measure certain metrics. A threshold on such a metric fails, because
 * no number of trials would decide it.
 */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { ClusterKind } from '../../../base/model/cluster.ts';
import { hidesHeartbeats, isDetector, isRealSystem } from '../../../base/subject.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';

/** The candidate that a threshold is applied to, and the kind of run that it is in. */
export interface ThresholdSubject {
  readonly candidate: Pick<Candidate, 'file' | 'pattern'>;
  readonly cluster: ClusterKind;
  /** Whether a client wrote to the system. Undefined before the run. */
  readonly hasWrites?: boolean | undefined;
}

/**
 * A precondition of a metric. Returns the reason and the fix if the precondition is not met, and undefined if
 * the metric is measured.
 */
export type MetricPrecondition = (subject: ThresholdSubject) => string | undefined;

const MOVE_HINT = 'move the threshold to a project that';

export const explainIfNotRealSystem: MetricPrecondition = ({ candidate }) =>
  isRealSystem(candidate.pattern)
    ? undefined
    : `this metric needs a real system; run with --system, or ${MOVE_HINT} has one`;

export const explainIfNotCluster: MetricPrecondition = ({ candidate }) =>
  candidate.pattern?.kind === 'cluster'
    ? undefined
    : `this metric needs a cluster; run one with --system, or ${MOVE_HINT} has one`;

export const explainIfNoClientWrites: MetricPrecondition = (subject) =>
  explainIfNotRealSystem(subject) ??
  (subject.hasWrites === false
    ? 'no client wrote to this system; check that its client can connect, or remove the threshold'
    : undefined);

export const explainIfNotPattern: MetricPrecondition = ({ candidate }) =>
  !isDetector(candidate.pattern)
    ? undefined
    : `this metric needs a protocol; run with --pattern, or ${MOVE_HINT} has one`;

export const explainIfNotDetector: MetricPrecondition = ({ candidate }) =>
  !isDetector(candidate.pattern)
    ? `this metric needs a detector without a protocol or a system; ${MOVE_HINT} has one`
    : undefined;

export const explainIfNoSuspicionStage: MetricPrecondition = ({ candidate }) =>
  candidate.pattern?.counts === 'dead'
    ? undefined
    : 'this metric needs a protocol that suspects a node before declaring it dead; select one with a tag, such as {detector:swim}';

export const explainIfNotSimulatedPattern: MetricPrecondition = (subject) =>
  explainIfNotPattern(subject) ??
  (subject.cluster === 'simulated'
    ? undefined
    : `this metric needs a simulated run; run with --simulate, or ${MOVE_HINT} is simulated`);

export const explainIfStateSizeUnmeasured: MetricPrecondition = ({ candidate }) => {
  if (isRealSystem(candidate.pattern))
    return `flatline cannot measure the memory per peer of a real system; ${MOVE_HINT} has no system`;
  if (hidesHeartbeats(candidate.pattern))
    return 'this protocol does not use a detector, so there is no per-peer state to measure; select other configurations with a tag, such as {detector:phi}';
  if (isExternalProgram(candidate.file))
    return 'flatline cannot measure the memory of a detector that runs as a program; select other configurations with a tag, such as {detector:phi}';
  return undefined;
};
