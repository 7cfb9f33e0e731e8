/** Finds out which offered functions are actions, by calling each once on a healthy connection. */
import { isDeepStrictEqual } from 'node:util';
import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { OfferedActions } from '../../../../base/model/connection.ts';
import { getOutageLength, getSettlingTime } from '../../../../base/programs/aim-times.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import { getPromise, getRecoveryLimit } from '../../../../base/subject.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { ConnectionHistory } from '../../../../judge/scoring/programs/connection-rules/history.ts';
import type { LoggedTrial } from '../../../../trace/trace.ts';
import { VirtualTrialPool } from '../../../programs/virtual/pool.ts';
import type { ScenarioInput } from '../../schema.ts';
import { limitCalibrationTime } from './time-limit.ts';
import type { PlanCalibrationTrial } from './trials.ts';
import { COMMON_KEYS } from './trials.ts';

/** A client may collect messages for this long before it sends them. A judgement call. */
const MAX_SEND_DELAY_MS: Ms = 2000;

type Faults = NonNullable<ScenarioInput['faults']>;
type Simulate = (length: Ms, faults: Faults) => Promise<LoggedTrial>;

/** Returns undefined if there is no action, or if the programs cannot run in virtual time. */
export function findOfferedActions(
  system: ConnectionSystemConfiguration,
  plan: PlanCalibrationTrial,
): Promise<OfferedActions | undefined> {
  return limitCalibrationTime(system, async (stop) => {
    let pool: VirtualTrialPool | undefined;
    const simulate: Simulate = async (length, faults) => {
      const planned = await plan({ ...COMMON_KEYS, duration: `${Math.ceil(length)}ms`, faults });
      pool ??= await VirtualTrialPool.open({ jobs: 1, stop });
      const pattern: ConnectionSystemConfiguration = { ...system, mode: 'virtual' };
      return pool.simulateWithMessages({ ...planned, pattern });
    };
    try {
      const names = await listActions(simulate, getPromise(system));
      return names.length > 0 ? { names, reconnects: await measureRetries(simulate, system) } : undefined;
    } catch (error) {
      // A simulated run meets the same error in its first trial, and reports it there.
      if (error instanceof FlatlineError) return undefined;
      throw error;
    } finally {
      await pool?.close();
    }
  });
}

/** A trial without a call shows the heartbeats, from which the data of a call must differ. */
async function listActions(simulate: Simulate, promise: Ms): Promise<string[]> {
  const callAt = Math.ceil(getSettlingTime(promise));
  const end = Math.ceil(callAt + promise + MAX_SEND_DELAY_MS);
  const control = await simulate(end, []);
  const controlHistory = new ConnectionHistory(control.trial);
  const client = controlHistory.clients[0]!;
  const countSentBytes = ({ log }: LoggedTrial): number =>
    sumBy(log.events, (event) => {
      const isAfterCall = callAt <= event.at && event.at <= callAt + MAX_SEND_DELAY_MS;
      return isAfterCall && event.kind === 'sent' && event.node === client ? event.bytes : 0;
    });
  const usual = listOpenReports(controlHistory, client);

  const names: string[] = [];
  for (const { name } of controlHistory.list('offered', client)) {
    const call = { fault: 'call', node: client, function: name, at: `${callAt}ms`, for: '1ms' } as const;
    const called = await simulate(end, [call]);
    // A message may take the place of a heartbeat, so fewer bytes show one too.
    const hasSent = ![0, countSentBytes(control)].includes(countSentBytes(called));
    const open = listOpenReports(new ConnectionHistory(called.trial), client);
    if (hasSent && isDeepStrictEqual(open, usual)) names.push(name);
  }
  return names;
}

/** The outage is as long as that of `call-after-outage`. */
async function measureRetries(
  simulate: Simulate,
  system: ConnectionSystemConfiguration,
): Promise<OfferedActions['reconnects']> {
  const promise = getPromise(system);
  const from = Math.ceil(getSettlingTime(promise));
  const until = from + Math.ceil(getOutageLength('give-up', promise));
  const outage = { fault: 'partition', kind: 'refuse', at: `${from}ms`, for: `${until - from}ms` } as const;
  const { trial } = await simulate(until + getRecoveryLimit(system), [outage]);
  const lastAttemptAt = new ConnectionHistory(trial).list('connect').at(-1)?.at ?? 0;
  if (lastAttemptAt >= until) return 'after-outage';
  return lastAttemptAt >= from ? 'after-reset' : 'never';
}

/** Lists the connections that a client reports as up when the trial ends. */
function listOpenReports(history: ConnectionHistory, client: NodeId): number[] {
  const ended = new Set(history.list('down', client).map(({ report }) => report));
  return history
    .list('up', client)
    .map(({ report }) => report)
    .filter((report) => !ended.has(report));
}
