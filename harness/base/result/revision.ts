/** Measurement revisions, which tell whether two results were measured in the same way. */

import type { Candidate } from '../model/candidate.ts';
import type { HeartbeatExchange } from '../model/exchange.ts';
import type { ScenarioResult } from '../result.ts';
import type { Row } from './row.ts';

/** The kinds of subject. The model of a system counts as a detector. */
export type SubjectKind = 'detector' | 'protocol' | 'connection' | 'cluster';

/**
 * Raise a revision, once per release, if a change moves a figure of an unchanged subject of its kind. If it moves
 * only some detectors or models, add to `ROW_REVISIONS` instead. The test of pinned figures demands either.
 */
export const MEASUREMENT_REVISIONS: Readonly<Record<SubjectKind, number>> = {
  detector: 12,
  protocol: 12,
  connection: 11,
  cluster: 11,
};

export function getSubjectKind(
  scenario: Pick<ScenarioResult, 'cluster' | 'testsConnections' | 'nodes'>,
): SubjectKind {
  if (scenario.testsConnections) return 'connection';
  if (scenario.cluster === 'real') return 'cluster';
  return scenario.nodes === undefined ? 'detector' : 'protocol';
}

type WithRevision = Pick<ScenarioResult, 'revision'>;

export function haveSameRevision(a: WithRevision, b: WithRevision): boolean {
  return a.revision !== null && a.revision === b.revision;
}

type AffectsRow = (candidate: Candidate, exchange: HeartbeatExchange) => boolean;

/**
 * The changes that moved the figures of only some detectors or models, oldest first. Results store the positions,
 * counted from 1, so only append. Empty the list when the revision of all detectors is raised.
 */
const ROW_REVISIONS: readonly AffectsRow[] = [
  // A fit keeps the random delay.
  ({ writtenLabel, params }) => writtenLabel !== undefined && params['randomDelay'] !== undefined,
  // A count that outlives a reply counts failed probes, not empty slots.
  ({ detector, file, params }, { roundTrip }) =>
    detector === 'missed' && !file && params['reset'] !== 'on-success' && roundTrip === true,
  // A paused peer must answer in time. The deadline of a model that waits for over an interval already said so.
  ({ params, modelledSystem, interval = Infinity }, { roundTrip }) => {
    const limit = (params['answerTimeout'] ?? params['cutoff']) as number | undefined;
    return roundTrip === true && limit !== undefined && (modelledSystem === undefined || limit <= interval);
  },
  // A SWIM system tolerates only the pause that fails no probe.
  ({ probe }) => probe !== undefined,
  // Models that their naive timers contradicted, most of them only far from the defaults.
  ({ modelledSystem: system = '', params, interval = 0 }) =>
    system === 'kafka:quorum' ||
    (system === 'scylladb:raft' && params['replyWait'] !== '0%:2') ||
    (system === 'airflow:schedulers' && params['replyWait'] === '100%:2') ||
    (system === 'nats' && params['maxRoundTrip'] !== undefined) ||
    (system === 'rabbitmq:quorum-queues' && params['randomDelay'] === undefined) ||
    (system.startsWith('corosync') && (params['timeout'] as number) < 3 * interval),
  // Models whose transport gives up first, or whose system has changed.
  ({ modelledSystem: system = '' }) =>
    system.startsWith('corosync') ||
    (system.startsWith('orleans') && !system.startsWith('orleans:10.2')) ||
    system === 'cockroachdb:rpc',
  // A sender that awaits each reply also awaits a timeout.
  ({ detector, file, params }, { roundTrip }) =>
    detector === 'missed' &&
    !file &&
    roundTrip === true &&
    params['mode'] === 'ping' &&
    params['replyWait'] !== undefined &&
    params['answerTimeout'] !== undefined,
];

/** Returns the field that a scenario stores beside its `revision`. */
export function describeLatestRowRevision(): Pick<ScenarioResult, 'latestRowRevision'> {
  return ROW_REVISIONS.length > 0 ? { latestRowRevision: ROW_REVISIONS.length } : {};
}

export function describeRowRevision(
  candidate: Candidate,
  exchange: HeartbeatExchange,
): Pick<Row, 'revision'> {
  const revision = 1 + ROW_REVISIONS.findLastIndex((affects) => affects(candidate, exchange));
  return revision > 0 ? { revision } : {};
}

/** Whether a row depends on a change that came after the other scenario was measured. */
export function isRevisedSince(
  { revision = 0 }: Pick<Row, 'revision'>,
  { latestRowRevision = 0 }: Pick<ScenarioResult, 'latestRowRevision'>,
): boolean {
  return revision > latestRowRevision;
}
