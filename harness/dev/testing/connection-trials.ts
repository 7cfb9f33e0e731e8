/**
 * Builds trials of a connection system from short lists of events, for the tests of its rules.
 * The interval and the timeout are 1 s, so a promise is 2 s. There is no warm-up.
 */
import type { TrialEvent } from '../../base/event-log.ts';
import type { ConnectionSystemConfiguration } from '../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { ConnectionEndName } from '../../base/model/connection.ts';
import type { FaultEvent, LinkImpairment } from '../../base/model/fault.ts';
import type { ConnectionRule } from '../../base/model/rules.ts';
import type { Symptom } from '../../base/result/failure.ts';
import type { EarlyEnd, PlannedClose, RecordedTrial } from '../../trace/trace.ts';
import { buildLiteralScenario, buildLiteralTrial, buildTestFaultEvent } from './literal-trials.ts';
import { judgeEventRule } from './rules.ts';

export interface LiteralConnectionTrial {
  /** Fields that replace those of the default plan. */
  readonly plan?: Partial<RecordedTrial['plan']>;
  readonly calls?: RecordedTrial['end']['calls'];
  readonly end: Ms;
  readonly events?: readonly TrialEvent[];
  readonly faults?: readonly FaultEvent[];
  readonly clients?: readonly NodeId[];
  readonly system?: Partial<ConnectionSystemConfiguration>;
  readonly plannedCloses?: readonly PlannedClose[];
  readonly early?: EarlyEnd;
  readonly isInterrupted?: boolean;
}

/** Returns `held`, `not judged: ` with the reason, or `violated: ` with the description. */
export function judgeLiteralTrial(
  name: ConnectionRule['name'],
  trial: LiteralConnectionTrial,
  end?: ConnectionEndName,
): string {
  const outcome = judgeEventRule({ name }, buildConnectionTrial(trial), end);
  if (outcome.kind === 'held') return 'held';
  return outcome.kind === 'violated' ? `violated: ${outcome.violation}` : `not judged: ${outcome.reason}`;
}

/** Returns undefined unless the trial violates the rule. */
export function findLiteralSymptom(
  name: ConnectionRule['name'],
  trial: LiteralConnectionTrial,
): Symptom | undefined {
  const outcome = judgeEventRule({ name }, buildConnectionTrial(trial));
  return outcome.kind === 'violated' ? outcome.symptom : undefined;
}

export function buildConnectionTrial(trial: LiteralConnectionTrial): RecordedTrial {
  const { end, faults = [], clients = ['client'], system, plannedCloses, early, isInterrupted } = trial;
  const events = (trial.events ?? []).toSorted((a, b) => a.at - b.at);
  const pattern = {
    kind: 'connection',
    mode: 'virtual',
    heartbeat: { interval: 1000 },
    timeout: 1000,
    watchers: ['server', 'client'],
    commands: [],
    ...system,
  } as ConnectionSystemConfiguration;
  const nodes = ['server', ...clients].map((id) => ({ id, offset: 0 }));
  const drops = events.flatMap((event) => (event.kind === 'down' ? { ...event, upAt: 0 } : []));
  return buildLiteralTrial(
    {
      scenario: buildLiteralScenario({ warmup: 0 }),
      pattern,
      nodes,
      links: [],
      faultEvents: faults,
      end,
      ...trial.plan,
    },
    {
      end: {
        end,
        how: isInterrupted ? 'interrupted' : 'complete',
        detectorFailures: [],
        ...(early && { early }),
        ...(trial.calls && { calls: trial.calls }),
      },
      product: { events, drops, plannedCloses } as unknown as NonNullable<RecordedTrial['product']>,
    },
  );
}

export function impairAt(
  impairment: LinkImpairment,
  from: Ms,
  until: Ms = from + 1,
  client = 'client',
): FaultEvent {
  const links = [{ from: client, to: 'server' }];
  return buildTestFaultEvent({ kind: 'impairment', links, impairment }, from, until);
}

export function resetAt(at: Ms, client = 'client'): FaultEvent {
  return impairAt({ reset: true }, at, at + 1, client);
}

export function forgetAt(at: Ms): FaultEvent {
  return impairAt({ middlebox: { does: 'forget' } }, at);
}

export function stallNodeDuring(from: Ms, until: Ms, node = 'client'): FaultEvent {
  return buildTestFaultEvent({ kind: 'stalled', node }, from, until);
}

/** The client's application sends one message per second, after a burst. */
export function sendDuring(from: Ms, until: Ms, burst = 0): FaultEvent {
  return buildTestFaultEvent(
    { kind: 'traffic', node: 'client', bytes: 20, perSecond: 1, burst },
    from,
    until,
  );
}

export function attemptAt(at: Ms, connection: number, client = 'client'): TrialEvent {
  return { kind: 'connect', node: client, peer: 'server', connection, at };
}

/** A client connects, and both ends call `up()`. */
export function connectAt(at: Ms, connection: number, client = 'client'): TrialEvent[] {
  const ends = [
    { node: client, peer: 'server' },
    { node: 'server', peer: client },
  ];
  return [
    attemptAt(at, connection, client),
    ...ends.flatMap((end): TrialEvent[] => [
      { kind: 'open', ...end, connection, at },
      { kind: 'up', ...end, connection, report: connection, at },
    ]),
  ];
}

export function giveUpAt(at: Ms, connection: number, node = 'client'): TrialEvent {
  return { kind: 'down', node, peer: getPeer(node), connection, report: connection, reason: 'lost', at };
}

export function closeSocketAt(at: Ms, connection: number, node = 'client'): TrialEvent {
  return { kind: 'closed', node, peer: getPeer(node), connection, at };
}

/** Both ends call `down()` and close their sockets. */
export function disconnectAt(at: Ms, connection: number): TrialEvent[] {
  return ['client', 'server'].flatMap((node) => [
    giveUpAt(at, connection, node),
    closeSocketAt(at, connection, node),
  ]);
}

export function exitAt(at: Ms, node = 'client'): TrialEvent {
  return { kind: 'exited', node, at };
}

export function hearNothingDuring(at: Ms, until?: Ms): TrialEvent {
  return { kind: 'quiet', node: 'client', peer: 'server', at, ...(until !== undefined && { until }) };
}

export function omitDuring(at: Ms, until: Ms, attempts = 0): Extract<TrialEvent, { kind: 'omitted' }> {
  return { kind: 'omitted', at, until, events: attempts, messages: 0, attempts };
}

export interface LiteralCounts {
  readonly timers?: number;
  readonly intervals?: number;
  readonly longTimers?: number;
  readonly timersByLine?: readonly number[];
  readonly keepalive?: Ms;
  readonly upCalls?: number;
  readonly messages?: number;
}

/** Counts a node every second. By default, it sends one message per second, and its timers are not seen. */
export function countEachSecond(
  node: NodeId,
  end: Ms,
  getCounts: (at: Ms) => LiteralCounts = () => ({}),
): TrialEvent[] {
  return Array.from({ length: Math.floor(end / 1000) + 1 }, (_, second): TrialEvent => {
    const at = second * 1000;
    return { kind: 'counts', node, at, upCalls: 1, messages: second, bytes: 0, ...getCounts(at) };
  });
}

function getPeer(node: NodeId): NodeId {
  return node === 'server' ? 'client' : 'server';
}
