/**
 * Finds out which of a client's offered functions need not connect (actions) and which stop the client, by
 * calling each on a healthy link, and if need be in an outage.
 */

import { isDeepStrictEqual } from 'node:util';
import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { OfferedActions } from '../../../../base/model/connection.ts';
import { getOutageLength, getSettlingTime } from '../../../../base/programs/aim-times.ts';
import { isConnectFunctionName, isStopFunctionName } from '../../../../base/programs/function-names.ts';
import { sumBy } from '../../../../base/stats/arrays.ts';
import { getPromise, getRecoveryLimit } from '../../../../base/subject.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { ConnectionHistory } from '../../../../judge/scoring/programs/connection-rules/history.ts';
import type { LoggedTrial, RecordedTrial } from '../../../../trace/trace.ts';
import { VirtualTrialPool } from '../../../programs/virtual/pool.ts';
import type { ScenarioInput } from '../../schema.ts';
import { limitCalibrationTime } from './time-limit.ts';
import type { PlanCalibrationTrial } from './trials.ts';
import { COMMON_KEYS } from './trials.ts';

/** A client may collect messages for this long before it sends them. A judgement call. */
const MAX_SEND_DELAY_MS: Ms = 2000;

/** An attempt that a call has begun follows within this time, which covers fetching a token. A judgement call. */
const MAX_DIAL_DELAY_MS: Ms = 2000;
/** By then a client has seen its connection reset, and waits to retry. A judgement call. */
const RETRY_WAIT_OFFSET_MS: Ms = 20;

type Faults = NonNullable<ScenarioInput['faults']>;
type Simulate = (length: Ms, faults: Faults) => Promise<LoggedTrial>;

type ClassifiedOffers = Pick<ConnectionSystemConfiguration, 'actions' | 'stops'>;

interface ProbedOffer {
  readonly name: string;
  /** What a call does on a healthy link. A function that `asks` is expected to connect. */
  readonly kind: 'sends' | 'stop' | 'asks' | 'quiet';
}

/** A trial in which connections are refused for as long as in `call-after-outage`, without a call. */
interface Outage {
  readonly from: Ms;
  readonly until: Ms;
  readonly fault: Faults[number];
  readonly trial: RecordedTrial;
}

/**
 * Finds the offered functions of a client that need not connect (`actions`), and those that stop it (`stops`). Finds
 * nothing if the programs cannot run in virtual time.
 */
export function classifyOfferedFunctions(
  system: ConnectionSystemConfiguration,
  plan: PlanCalibrationTrial,
): Promise<ClassifiedOffers> {
  return limitCalibrationTime(system, async (stop) => {
    let pool: VirtualTrialPool | undefined;
    const simulate: Simulate = async (length, faults) => {
      const planned = await plan({ ...COMMON_KEYS, duration: `${Math.ceil(length)}ms`, faults });
      pool ??= await VirtualTrialPool.open({ jobs: 1, stop });
      const pattern: ConnectionSystemConfiguration = { ...system, mode: 'virtual' };
      return pool.simulateWithMessages({ ...planned, pattern });
    };
    try {
      const offers = await probeOffers(simulate, getPromise(system));
      const listNames = (wanted: ProbedOffer['kind']): string[] =>
        offers.filter(({ kind }) => kind === wanted).map(({ name }) => name);
      const actions = await findActions(simulate, system, listNames('sends'), listNames('quiet'));
      const stops = listNames('stop');
      return {
        ...(actions && { actions }),
        ...(stops.length > 0 && { stops: { names: stops, areOnlyOffers: stops.length === offers.length } }),
      };
    } catch (error) {
      // A simulated run meets the same error in its first trial, and reports it there.
      if (error instanceof FlatlineError) return {};
      throw error;
    } finally {
      await pool?.close();
    }
  });
}

/** A trial without a call shows the heartbeats, from which the data of a call must differ. */
async function probeOffers(simulate: Simulate, promise: Ms): Promise<ProbedOffer[]> {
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

  const offers: ProbedOffer[] = [];
  for (const { name } of controlHistory.list('offered', client)) {
    const called = await simulate(end, [buildCall(client, name, callAt)]);
    // A message may take the place of a heartbeat, so fewer bytes show one too.
    const hasSent = ![0, countSentBytes(control)].includes(countSentBytes(called));
    const history = new ConnectionHistory(called.trial);
    const hasSameConnections = isDeepStrictEqual(listOpenReports(history, client), usual);
    const hasClosed =
      countSurvivors(history, client, callAt) === 0 && countSurvivors(controlHistory, client, callAt) > 0;
    if (hasClosed && isStopFunctionName(name)) offers.push({ name, kind: 'stop' });
    else if (hasSameConnections && hasSent) offers.push({ name, kind: 'sends' });
    else {
      // A function that ends a connection, and is no stop function, must replace it.
      const hasActed = !hasSameConnections || connectsSooner(called.trial, control.trial, callAt);
      offers.push({ name, kind: hasActed || isConnectFunctionName(name) ? 'asks' : 'quiet' });
    }
  }
  return offers;
}

/** @param quietWhileConnected the functions that did nothing on a healthy link, and are not named to connect */
async function findActions(
  simulate: Simulate,
  system: ConnectionSystemConfiguration,
  sending: readonly string[],
  quietWhileConnected: readonly string[],
): Promise<OfferedActions | undefined> {
  if (sending.length + quietWhileConnected.length === 0) return undefined;
  const outage = await simulateOutage(simulate, system);
  const quietNames: string[] = [];
  for (const name of quietWhileConnected)
    if (!(await connectsWhileDown(simulate, outage, name))) quietNames.push(name);
  const names = [...sending, ...quietNames];
  if (names.length === 0) return undefined;
  return { names, ...(quietNames.length > 0 && { quietNames }), reconnects: readRetries(outage) };
}

/** Calls a function while the client waits to retry, and after the outage, when it may have given up. */
async function connectsWhileDown(simulate: Simulate, outage: Outage, name: string): Promise<boolean> {
  const client = new ConnectionHistory(outage.trial).clients[0]!;
  for (const callAt of [outage.from, outage.until].map((at) => at + RETRY_WAIT_OFFSET_MS)) {
    const length = Math.max(callAt + MAX_DIAL_DELAY_MS, outage.until);
    const { trial } = await simulate(length, [outage.fault, buildCall(client, name, callAt)]);
    if (connectsSooner(trial, outage.trial, callAt)) return true;
  }
  return false;
}

/** Whether an attempt follows a call sooner than in the same trial without that call. */
function connectsSooner(called: RecordedTrial, control: RecordedTrial, callAt: Ms): boolean {
  const findAttemptTime = (trial: RecordedTrial): Ms =>
    new ConnectionHistory(trial).list('connect').find(({ at }) => at >= callAt)?.at ?? Infinity;
  return findAttemptTime(called) < Math.min(findAttemptTime(control), callAt + MAX_DIAL_DELAY_MS);
}

function buildCall(client: NodeId, name: string, at: Ms): Faults[number] {
  return { fault: 'call', node: client, function: name, at: `${at}ms`, for: '1ms' };
}

/**
 * Counts a client's connections that came up before `time`, and are open at the end of the trial. A closed
 * socket ends a connection too, because a client that stops need not call `down()`.
 */
function countSurvivors(history: ConnectionHistory, client: NodeId, time: Ms): number {
  const open = listOpenReports(history, client);
  const closed = history.list('closed', client).map(({ connection }) => connection);
  return history
    .list('up', client)
    .filter(
      ({ at, report, connection }) => at < time && open.includes(report) && !closed.includes(connection),
    ).length;
}

async function simulateOutage(simulate: Simulate, system: ConnectionSystemConfiguration): Promise<Outage> {
  const promise = getPromise(system);
  const from = Math.ceil(getSettlingTime(promise));
  const until = from + Math.ceil(getOutageLength('give-up', promise));
  const fault = { fault: 'partition', kind: 'refuse', at: `${from}ms`, for: `${until - from}ms` } as const;
  const { trial } = await simulate(until + getRecoveryLimit(system), [fault]);
  return { from, until, fault, trial };
}

function readRetries({ from, until, trial }: Outage): OfferedActions['reconnects'] {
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
