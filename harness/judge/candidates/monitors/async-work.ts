/**
 * Refuses a monitor whose opinions depend on work that a replay cannot wait for. A replay is synchronous, so code
 * after an `await` would run only when it has ended.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { callAtTrialTime } from '../clock/stand-ins.ts';
import { MonitorInstance, type MonitorSource } from './instance.ts';
import { DetectorRefusal, refuseMonitor } from './refusal.ts';
import { buildMonitorSource, hasReportedStray, STRAY_REPORT_BEHAVIOUR } from './supply.ts';

const INTERVAL_MS: Ms = 1000;
/** The sequence numbers of the script: a calm start, a loss, an outage and a recovery. */
const SCRIPT = [0, 1, 2, 3, 4, 5, 7, 8, 9, 10, 250, 251, 252, 253, 254, 255];
/** A sweep fires more timers in the outage. The script pauses only after this many of each gap. */
const MAX_STEPS_PER_GAP = 40;

const isInScript = new AsyncLocalStorage<true>();

/** Runs a script twice, with and without a turn of the event loop after each call, and compares the opinions. */
export async function rejectAsynchronousMonitor(definition: DetectorDefinition): Promise<void> {
  const params = definition.params.safeParse({}).data;
  if (!params) return;
  const source = buildMonitorSource(definition, params, { interval: INTERVAL_MS });
  const realTimers: NodeJS.Timeout[] = [];
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'Timeout' && isInScript.getStore()) realTimers.push(resource as NodeJS.Timeout);
    },
  }).enable();
  const isSynchronous = await isInScript
    .run(true, () => hasSameOpinionsWithTurns(source))
    .finally(() => {
      hook.disable();
      realTimers.forEach(clearTimeout);
    });
  if (realTimers.length > 0)
    throw refuseMonitor(
      'sets a real timer, through node:timers/promises or AbortSignal.timeout, or after an await',
    );
  if (!isSynchronous || hasReportedStray(definition)) throw refuseMonitor(STRAY_REPORT_BEHAVIOUR);
}

async function hasSameOpinionsWithTurns(source: MonitorSource): Promise<boolean> {
  try {
    const withoutTurns = Array.from(runScript(source), readOpinion);
    const withTurns: boolean[] = [];
    for (const instance of runScript(source)) {
      await nextTurn();
      withTurns.push(readOpinion(instance));
    }
    // Random delays also change the opinions, and get their own error.
    const isRepeatable = isDeepStrictEqual(Array.from(runScript(source), readOpinion), withoutTurns);
    await nextTurn();
    return !isRepeatable || isDeepStrictEqual(withTurns, withoutTurns);
  } catch (error) {
    if (error instanceof DetectorRefusal) throw error;
    // The smoke test reports the monitor's own error, with its input.
    return true;
  }
}

function readOpinion(instance: MonitorInstance): boolean {
  return callAtTrialTime(0, 0, () => instance.readOpinion());
}

/** Yields a new instance after each of its heartbeats and timers. */
function* runScript(source: MonitorSource): Generator<MonitorInstance> {
  const instance = callAtTrialTime(0, 0, () => new MonitorInstance(source, 0));
  for (const seq of SCRIPT) {
    const at = seq * INTERVAL_MS;
    for (let step = 0; step < MAX_STEPS_PER_GAP && instance.timers.nextDue < at; step++) {
      callAtTrialTime(at, 0, () => instance.fireNext(at));
      yield instance;
    }
    callAtTrialTime(at, 0, () => instance.hear(at, seq, at));
    yield instance;
  }
}
