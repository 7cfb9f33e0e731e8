/** Runs one trial of a connection system, and records it in a directory. */

import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { hasProcFiles } from '../../../base/platform/proc.ts';
import { isPageSystem } from '../../../base/subject.ts';
import { asDiskFullError, getErrorMessage } from '../../../base/util/errors.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { appendFaultChange, writeTrialEnd, writeTrialPlan } from '../../../trace/live-trial.ts';
import type { EarlyEnd, TrialEnd } from '../../../trace/trace.ts';
import { HostInterferenceError } from '../../cluster/host-interference.ts';
import { injectFaults } from '../../cluster/inject-faults.ts';
import { NetworkEngineDiedError } from '../../cluster/live/network.ts';
import { PortTakenError } from '../../cluster/live/processes.ts';
import type { ProcessWatcher } from '../../cluster/live/reaper.ts';
import { ProxyPortTakenError } from '../../cluster/live/toxiproxy/client.ts';
import type { ToxiproxyStallProbe } from '../../cluster/live/toxiproxy/stall-probe.ts';
import { Semaphore } from '../../cluster/semaphore.ts';
import type { NetworkBackend } from './client-link.ts';
import { ConnectionCluster } from './cluster.ts';
import { stepsWallClockOf, verifyCommands } from './command/verify.ts';
import type { TrialWallClock } from './command/wall-clock-fallback.ts';
import { ConnectionEnd } from './end.ts';
import { ConnectionNetwork } from './network.ts';
import { waitUntilReady } from './startup.ts';
import { LiveTrialLog } from './trial-log.ts';

const SAMPLE_PERIOD_MS: Ms = 1000;

export type ConnectionTrialOutcome = 'complete' | 'interrupted' | 'skipped';

export interface ConnectionTrialResources {
  readonly backend: NetworkBackend;
  /** Resolves with the reason if Toxiproxy dies. */
  readonly proxyDied?: Promise<string>;
  readonly proxyStalls?: ToxiproxyStallProbe;
  /** Undefined if no trial of the run steps the wall clock of a command. */
  readonly wallClock: TrialWallClock | undefined;
  readonly reaper: ProcessWatcher;
  /** Aborted when the run must stop. */
  readonly stop: AbortSignal;
}

export interface TrialHooks {
  /** Called when the ends have loaded, which is most of a trial's work. */
  loaded(): void;
  /** Called at time 0, when the ends are connected. */
  started(): void;
  /** Called instead of `started` if the scenario cannot apply to the system. */
  skip(reason: string): void;
}

/**
 * Runs a trial in an empty directory.
 * @throws If the trial fails. Everything recorded up to that point is saved first.
 */
export async function runConnectionTrial(
  plan: TrialPlan,
  folder: string,
  resources: ConnectionTrialResources,
  { loaded, started, skip }: TrialHooks,
): Promise<ConnectionTrialOutcome> {
  const { backend, reaper, proxyStalls, wallClock } = resources;
  rmSync(folder, { recursive: true, force: true });
  ensureFolder(folder);
  writeTrialPlan(folder, plan);

  const trialEnded = new AbortController();
  const stop = AbortSignal.any([resources.stop, trialEnded.signal]);
  const { promise: failure, reject: onFailure } = Promise.withResolvers<never>();
  failure.catch(() => undefined);
  void resources.proxyDied?.then((reason) => onFailure(new NetworkEngineDiedError(reason)));
  const stopped = once(stop, 'abort');
  const unlessEnded = async <T>(work: Promise<T>): Promise<T> => {
    await Promise.race([failure, work, stopped]);
    stop.throwIfAborted();
    return work;
  };

  const network = new ConnectionNetwork(backend, plan);
  const log = new LiveTrialLog(plan, network);
  const library = wallClock?.kind === 'library' ? wallClock.path : undefined;
  const ends = plan.nodes.map(({ id: node }) => {
    const wallClockLibrary = stepsWallClockOf(node, plan) ? library : undefined;
    return new ConnectionEnd({ node, plan, folder, network, log, reaper, wallClockLibrary, onFailure });
  });
  const cluster = new ConnectionCluster(ends, network, reaper, log.arrivals);
  const loading = new Semaphore(availableParallelism());
  const loads = ends.map(async (end) => {
    await network.open();
    await loading.use(1, async () => {
      if (!stop.aborted) await end.load();
      if (!stop.aborted && startsEarly(end)) await end.start();
    });
  });

  let clock: LiveClock | undefined;
  const keepaliveNodes = new Set<NodeId>();
  const findKeepalive = async (): Promise<void> => {
    // The keepalive of a page is the browser's, and too slow to rely on.
    for (const node of await network.listHiddenKeepalives())
      if (node === 'server' || !isPageSystem(plan.pattern)) keepaliveNodes.add(node);
  };
  const finish = <How extends TrialEnd['how']>(how: How, reason?: unknown, early?: EarlyEnd): How => {
    const arrivals = clock && log.arrivals.summarise(plan, clock.origin);
    const logs = [proxyStalls, network.delays, ...ends.map(({ delays }) => delays)];
    const hostDelays = logs.flatMap((delays) => (clock && delays?.listSince(clock.origin)) ?? []);
    writeTrialEnd(folder, {
      end: Math.min(plan.end, clock?.now() ?? 0),
      how,
      ...(reason !== undefined && { failure: getErrorMessage(reason) }),
      ...(early && { early }),
      ...((keepaliveNodes.size > 0 || !hasProcFiles()) && { keepaliveNodes: [...keepaliveNodes].sort() }),
      ...(arrivals && { arrivals }),
      ...(hostDelays.length > 0 && { hostDelays }),
      detectorFailures: [],
    });
    return how;
  };
  try {
    await unlessEnded(Promise.all(loads));
    loaded();
    for (const end of ends) if (!startsEarly(end)) await unlessEnded(end.start());
    collectUntilStopped(log, stop).catch(onFailure);
    const sinceStart = LiveClock.fromNow();
    const startupClock = {
      now: () => sinceStart.now(),
      sleep: (length: Ms) => sleep(length, undefined, { signal: stop }),
    };
    const skipReason =
      (await unlessEnded(waitUntilReady(ends, plan, startupClock))) ??
      (await unlessEnded(verifyCommands(ends, plan, network, wallClock)));
    if (skipReason !== undefined) {
      skip(skipReason);
      finish('interrupted');
      return 'skipped';
    }

    clock = LiveClock.fromNow();
    for (const end of ends) end.go(clock);
    started();
    sampleUntilStopped(ends, stop).catch(onFailure);
    findKeepalive().catch(onFailure);
    await Promise.race([failure, injectAndRecord(plan, cluster, clock, { folder, log }, stop)]);
    await unlessEnded(Promise.all([...ends.map((end) => end.sample()), findKeepalive(), log.collect()]));
    return finish('complete');
  } catch (error) {
    const diskFullError = asDiskFullError(error, folder);
    if (resources.stop.aborted && !diskFullError) return finish('interrupted');
    const crash = clock && !diskFullError && ends.find(({ crashed }) => crashed)?.crashed;
    if (crash) return finish('complete', undefined, crash);
    const reason = diskFullError ?? explainTakenPort(error);
    try {
      finish('failed', reason);
    } catch {
      // The disk is full, but the trial can still be recovered from its directory.
    }
    throw reason;
  } finally {
    trialEnded.abort();
    // No end may see another one die, which its log would show as a lost connection.
    for (const end of ends) end.freeze();
    // A full disk is reported when the trace is written.
    await log.save(folder, clock?.origin).catch(() => undefined);
    await Promise.allSettled([...ends.map((end) => end.close()), cluster.close(), ...loads]);
    await network.close().catch(() => undefined);
  }
}

/**
 * Whether an end starts while the others still load. A command cannot load without starting, which is
 * harmless for a server, because it waits for its clients.
 */
function startsEarly({ node, isCommand }: ConnectionEnd): boolean {
  return isCommand && node === 'server';
}

async function sampleUntilStopped(ends: readonly ConnectionEnd[], stop: AbortSignal): Promise<void> {
  await Promise.all(
    ends.map(async (end) => {
      while (!stop.aborted) {
        await end.sample();
        await sleep(SAMPLE_PERIOD_MS, undefined, { signal: stop }).catch(() => undefined);
      }
    }),
  );
}

async function collectUntilStopped(log: LiveTrialLog, stop: AbortSignal): Promise<void> {
  while (!stop.aborted) {
    await log.collect();
    await sleep(SAMPLE_PERIOD_MS, undefined, { signal: stop }).catch(() => undefined);
  }
}

async function injectAndRecord(
  plan: TrialPlan,
  cluster: ConnectionCluster,
  clock: LiveClock,
  { folder, log }: { readonly folder: string; readonly log: LiveTrialLog },
  stop: AbortSignal,
): Promise<void> {
  await injectFaults(plan, cluster, clock, stop, (change) => {
    appendFaultChange(folder, change);
    log.recorder.addFaultChange(change, clock.origin);
  });
}

/** Another program can take a port between the check that it is free and its use. */
function explainTakenPort(error: unknown): unknown {
  const isTaken = error instanceof PortTakenError || error instanceof ProxyPortTakenError;
  return isTaken ? new HostInterferenceError('another program took one of its ports') : error;
}
