/** Describes connection systems as the subjects of a run. */
import type { PatternConfiguration, PlannedScenario } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { CONNECTION_ROLES, type ConnectionDescription } from '../../catalogue/systems/connection/define.ts';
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
  identity: Pick<PatternConfiguration, 'label' | 'name' | 'params'> & { readonly file: string },
  { watchers, clients, roles }: ConnectionDescription,
  values: SettingValues,
): PatternConfiguration {
  const interval = values['interval']!;
  const timeout = values['timeout']!;
  const commands = CONNECTION_ROLES.filter((role) => roles[role].kind === 'command');
  return {
    ...identity,
    counts: 'suspect',
    isProduct: true,
    lacksClient: true,
    heartbeat: { interval, transport: 'stream' },
    allowance: RECONNECT_ALLOWANCE_FACTOR * (interval + timeout),
    connection: {
      interval,
      timeout,
      watchers,
      ...(clients > 1 && { clients }),
      ...(commands.length > 0 && { commands }),
    },
  };
}

/** Throws unless the systems can share the nodes and the checks of a scenario. */
export function rejectIncompatibleSystems(patterns: readonly PatternConfiguration[], where: string): void {
  const kinds = new Set(
    patterns.map(({ connection }) => connection && `${connection.watchers} ${connection.clients}`),
  );
  if (kinds.size === 1) return;
  const message = kinds.has(undefined)
    ? 'a connection system cannot share a run with a system of another kind'
    : 'connection systems with different `watchers` or `clients` cannot share a run';
  throw new FlatlineError('conflicting-options', message, { where, fix: 'run them one at a time' });
}

export function rejectTooManyLiveClients({ label, connection, virtualTime }: PatternConfiguration): void {
  const clients = connection?.clients ?? 1;
  if (virtualTime || clients <= MAX_LIVE_CLIENTS) return;
  throw new FlatlineError(
    'too-large',
    `a live run supports at most ${MAX_LIVE_CLIENTS} clients, but ${label} has ${clients}`,
    {
      fix: 'export a smaller number as `clients`, or use --simulate',
    },
  );
}

export function testsConnectionSystems({ candidates }: Pick<PlannedScenario, 'candidates'>): boolean {
  return candidates.some(({ pattern }) => pattern?.connection);
}

/** Whether the programs of a scenario's real systems are simulated. */
export function runsInVirtualTime({ candidates }: Pick<PlannedScenario, 'candidates'>): boolean {
  return candidates.some(({ pattern }) => pattern?.virtualTime);
}
