/** Asks a client for a connection again, once a trial has shown that it gives up. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { ChaosFault, TrialPlan } from '../../../base/model/trial-plan.ts';
import { requireConnectionSystem } from '../../../base/subject.ts';
import {
  asksForConnection,
  findDutyAfterCalls,
  wasClosedByCall,
} from '../../../judge/scoring/programs/calls.ts';
import { ConnectionHistory } from '../../../judge/scoring/programs/connection-rules/history.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { buildCallFault } from '../../scenario/chaos/aims.ts';

/** Remembers the ways of giving up that one search has seen, because many of its steps lead to the same. */
export class RetryCalls {
  readonly #seen = new Set<string>();

  /**
   * Returns the faults of one trial for each offered function that must connect: those of `plan`, and then the
   * call. Returns none unless the client has given up in `trial`, and in a new way.
   */
  listAfter(plan: TrialPlan, trial: RecordedTrial): ChaosFault[][] {
    const { offering, actions, stops } = requireConnectionSystem(plan.pattern);
    if (offering === undefined || trial.end.early || wasClosedByCall(trial)) return [];
    // The recovery of such a trial already shows whether its function works.
    if (endsWithRequest(trial)) return [];
    const history = new ConnectionHistory(trial);
    const client = history.clients[0]!;
    const { faults } = plan.chaos!;
    const callAt = getLatestCallTime(plan);
    const ending = describeGiveUp(history, plan.scenario.warmup + callAt);
    if (ending === undefined) return [];

    const way = JSON.stringify([faults.map(({ at: _, for: __, ...kind }) => kind), ending]);
    if (this.#seen.has(way)) return [];
    this.#seen.add(way);
    const others = [...(actions?.names ?? []), ...(stops?.names ?? [])];
    return [...new Set(history.list('offered', client).map(({ name }) => name))]
      .filter((name) => !others.includes(name))
      .map((name) => [...faults, buildCallFault(client, name, callAt)]);
  }
}

/** Whether the last call was of a function that must connect, and came when it could. */
function endsWithRequest(trial: RecordedTrial): boolean {
  const call = trial.product?.events?.findLast(({ kind }) => kind === 'called');
  return (
    call !== undefined && asksForConnection(trial.plan, call) && findDutyAfterCalls(trial) === 'connection'
  );
}

/** Leaves the time to recover, and half of the time in which a connection must then hold. Counts from the warm-up. */
function getLatestCallTime({ end, scenario, chaos }: TrialPlan): Ms {
  const { recovery, detection } = chaos!.bounds;
  return Math.floor(end - scenario.warmup - recovery - detection / 2);
}

/**
 * Says how the last socket of the first client ended. Returns undefined unless that was before `time`, and the
 * client then stayed without a connection.
 */
function describeGiveUp(history: ConnectionHistory, time: Ms): string | undefined {
  const client = history.clients[0]!;
  const attempt = history.list('connect', client).at(-1);
  if (!attempt) return undefined;
  const [up, down, closed] = (['up', 'down', 'closed'] as const).map((kind) =>
    history.list(kind, client).findLast(({ connection }) => connection === attempt.connection),
  );
  const ending = down ?? closed;
  if (!ending || ending.at >= time) return undefined;
  // The last socket may have carried only a request, beside the connection.
  const hasOtherSocket = history
    .listOpenSockets(client, history.end)
    .some(({ connection }) => !history.findGivingUp(client, connection));
  if (hasOtherSocket && history.list('up', client).length > history.list('down', client).length)
    return undefined;
  return down?.kind === 'down' ? `down: ${down.reason}` : `${up ? 'connection' : 'attempt'} closed`;
}
