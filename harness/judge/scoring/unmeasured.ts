/** Metrics that some kinds of run never measure. A threshold on one of them fails there, because no number of trials would decide it. */
import type { Candidate, ClusterKind } from '../../base/model.ts';
import { isProgram } from '../candidates/kinds.ts';

/** What a threshold is applied to. */
export interface JudgedSubject {
  readonly candidate: Pick<Candidate, 'file' | 'pattern'>;
  readonly cluster: ClusterKind;
  /** Whether a client wrote to the system; undefined before the run. */
  readonly hasWrites?: boolean | undefined;
}

/** Returns the cause and the remedy, or undefined if the metric is measured. */
export type WhyUnmeasured = (subject: JudgedSubject) => string | undefined;

const MOVE = 'move the threshold to a project that';

export const needsSystem: WhyUnmeasured = ({ candidate }) =>
  candidate.pattern?.isProduct
    ? undefined
    : `only a real system has this metric; run with --system, or ${MOVE} has one`;

export const needsWrites: WhyUnmeasured = (subject) =>
  needsSystem(subject) ??
  (subject.hasWrites === false
    ? 'no client wrote to this system; check that it has a client that can connect, or remove the threshold'
    : undefined);

export const needsPattern: WhyUnmeasured = ({ candidate }) =>
  candidate.pattern
    ? undefined
    : `only a cluster with a heartbeat pattern has this metric; run with --pattern, or ${MOVE} has one`;

export const needsRefutation: WhyUnmeasured = ({ candidate }) =>
  candidate.pattern?.counts === 'dead'
    ? undefined
    : 'only a pattern that suspects a node before it declares it dead has this metric; select one with a tag, such as {detector:swim}';

export const needsSimulatedPattern: WhyUnmeasured = (subject) =>
  needsPattern(subject) ??
  (subject.cluster === 'simulated'
    ? undefined
    : `only a simulation has this metric; run with --simulate, or ${MOVE} is simulated`);

export const needsCountedTraffic: WhyUnmeasured = ({ candidate }) =>
  candidate.pattern?.isProduct
    ? `flatline does not count the traffic of a real system, and that of its model is no substitute; ${MOVE} has no system`
    : undefined;

export const needsDetectorState: WhyUnmeasured = ({ candidate }) => {
  if (candidate.pattern?.isProduct)
    return `flatline cannot see the memory of a real system; ${MOVE} has no system`;
  if (candidate.pattern?.counts !== undefined)
    return 'this pattern decides without a detector, so it has no state per peer to measure; select others with a tag, such as {detector:phi}';
  if (isProgram(candidate.file))
    return 'flatline cannot see the memory of a detector that runs as a program; select others with a tag, such as {detector:phi}';
  return undefined;
};
