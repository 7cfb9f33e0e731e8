/** Describes connection systems as the subjects of a run. */
import type { ConnectionSystemConfiguration, RealSystemConfiguration } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { getPromise } from '../../base/subject.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { CONNECTION_ROLES } from '../../base/watching.ts';
import type { ConnectionDescription } from '../../catalogue/systems/connection/define.ts';
import type { SettingValues } from '../../catalogue/systems/model/define.ts';

/**
 * A client has this many times the interval plus the timeout to connect again after a fault. A judgement call
 * that leaves room for a backoff.
 */
const RECONNECT_ALLOWANCE_FACTOR = 5;

/** In a live run, each client is a process in every trial, and trials run side by side. A judgement call. */
const MAX_LIVE_CLIENTS = 16;

/**
 * Builds the configuration of a connection system.
 * @param values all of its settings, whereas `identity.params` has only those that the user changed
 */
export function buildConnectionPattern(
  identity: Pick<
    ConnectionSystemConfiguration,
    'label' | 'name' | 'file' | 'params' | 'writtenParams' | 'mode'
  >,
  {
    watchers,
    clients,
    roles,
    recoveryLimit,
    attemptLimit,
    connectsOnDemand,
    offering,
    setup,
  }: ConnectionDescription,
  values: SettingValues,
): ConnectionSystemConfiguration {
  return {
    kind: 'connection',
    ...identity,
    counts: 'suspect',
    ...buildTiming({ interval: values['interval']!, timeout: values['timeout']! }),
    watchers,
    clients,
    ...(recoveryLimit !== undefined && { recoveryLimit }),
    ...(attemptLimit !== undefined && { attemptLimit }),
    ...(connectsOnDemand && { connectsOnDemand }),
    commands: CONNECTION_ROLES.filter((role) => roles[role].kind === 'command'),
    ...(CONNECTION_ROLES.some((role) => roles[role].exitsWhenDown) && { exitsWhenDown: true }),
    ...(offering && { offering }),
    ...(setup && { setup }),
  };
}

export interface IntervalAndTimeout {
  readonly interval: Ms;
  readonly timeout: Ms;
}

export function withHeartbeatTimes(
  system: ConnectionSystemConfiguration,
  times: IntervalAndTimeout,
): ConnectionSystemConfiguration {
  return { ...system, ...buildTiming(times) };
}

function buildTiming({
  interval,
  timeout,
}: IntervalAndTimeout): Pick<ConnectionSystemConfiguration, 'heartbeat' | 'allowance' | 'timeout'> {
  return {
    heartbeat: { interval, transport: 'stream' },
    allowance: {
      duration: RECONNECT_ALLOWANCE_FACTOR * getPromise({ interval, timeout }),
      isEstimate: false,
    },
    timeout,
  };
}

/** Throws unless the systems can share the nodes and the checks of a scenario. */
export function rejectIncompatibleSystems(systems: readonly RealSystemConfiguration[], where: string): void {
  const kinds = new Set(
    systems.map((system) =>
      system.kind === 'connection' ? `${system.watchers} ${system.clients}` : undefined,
    ),
  );
  if (kinds.size === 1) return;
  const message = kinds.has(undefined)
    ? 'a connection system cannot share a run with a system of another kind'
    : 'connection systems with different `watchers` or `clients` cannot share a run';
  throw new FlatlineError('conflicting-options', message, { where, fix: 'run them one at a time' });
}

export function rejectTooManyLiveClients({ label, clients, mode }: ConnectionSystemConfiguration): void {
  if (mode === 'virtual' || clients <= MAX_LIVE_CLIENTS) return;
  throw new FlatlineError(
    'too-large',
    `a live run supports at most ${MAX_LIVE_CLIENTS} clients, but ${label} has ${clients}`,
    {
      fix: 'export a smaller number as `clients`, or use --simulate',
    },
  );
}
