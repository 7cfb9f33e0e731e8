/**
 * Runs one trial inside the sandbox: starts the system, injects the planned faults, and records what happens.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { targetsLinks } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { redactProgramError } from '../../../base/secrets/hide.ts';
import { Rng } from '../../../base/stats/random.ts';
import { requireClusterSystem } from '../../../base/subject.ts';
import { asDiskFullError, FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { getDefaultSettingValues, type SettingValues } from '../../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { appendFaultChange, writeTrialEnd } from '../../../trace/live-trial.ts';
import { mustLogSuspicion } from '../../../trace/programs/judged-pairs.ts';
import type { TrialEnd } from '../../../trace/trace.ts';
import { injectFaults } from '../../cluster/inject-faults.ts';
import { DEFAULT_SETTLE_MS, FORM_CLUSTER_TIMEOUT_MS } from '../system-processes.ts';
import { createRequesterWithTimeout } from './ask.ts';
import { RealSystemCluster } from './cluster.ts';
import { findSoleServerNode } from './listening.ts';
import { SystemNodeManager } from './members.ts';
import { NamespaceNetwork } from './network.ts';
import { LiveClusterObserver } from './observer.ts';
import { PairCounters } from './pair-counters.ts';
import { findQuietTimesBeforeFaults } from './quiet-moments.ts';
import { HostStallMeter } from './stall-meter.ts';
import { startSystemClients } from './start-clients.ts';

/** The delay between the cluster becoming ready and the start of the trial. */
const START_DELAY_MS: Ms = 100;

interface SandboxTrialOptions {
  readonly plan: TrialPlan;
  readonly folder: string;
  readonly programs: readonly string[];
  readonly stop: AbortSignal;
  /** Called when the trial starts, after the cluster is ready. */
  started(): void;
  /** Shows the user a message about what the trial is waiting for. */
  say(line: string): void;
}

/** Runs one trial of a real system. Its processes are left running, because they die with the sandbox. */
export async function runTrialInSandbox({
  plan,
  folder,
  programs,
  stop,
  started,
  say,
}: SandboxTrialOptions): Promise<'complete' | 'interrupted'> {
  let clock: LiveClock | undefined;
  let cluster: RealSystemCluster | undefined;
  let observer: LiveClusterObserver | undefined;
  let stallMeter: HostStallMeter | undefined;
  const finish = (how: TrialEnd['how'], failure?: unknown): void => {
    stallMeter?.stop();
    const arrivals = clock && cluster?.arrivals.summarise(plan, clock.origin);
    writeTrialEnd(folder, {
      end: Math.min(plan.end, Math.max(0, clock?.now() ?? 0)),
      how,
      ...(failure !== undefined && { failure: getErrorMessage(failure) }),
      ...(arrivals && { arrivals }),
      detectorFailures: [],
    });
    observer?.finish(folder);
  };
  try {
    const { name, file, params, stores } = requireClusterSystem(plan.pattern);
    const { system } = await loadSystem(file ?? name, folder);
    const nodes = plan.nodes.map(({ id }) => id);
    const network = await NamespaceNetwork.create(nodes.length, new Rng(plan.seed, 'network'));
    for (const { effect } of plan.faultEvents)
      if (targetsLinks(effect)) network.requireFor(effect.impairment);
    const values = { ...getDefaultSettingValues(system), ...params } as SettingValues;
    observer = new LiveClusterObserver(plan, await PairCounters.open(network));
    const members = new SystemNodeManager({
      nodes,
      system,
      values,
      folder,
      programs,
      network,
      observer,
      stop,
      say,
    });
    const prepare = async (): Promise<void> => {
      await members.startAll();
      await system.run!.form?.(members.all, values, createRequesterWithTimeout(FORM_CLUSTER_TIMEOUT_MS));
      await sleep((system.run!.settle ?? DEFAULT_SETTLE_MS) + (plan.headStart ?? 0), undefined, {
        signal: stop,
      });
    };
    const aborted = new Promise<void>((resolve) => {
      if (stop.aborted) resolve();
      else stop.addEventListener('abort', () => resolve(), { once: true });
    });
    await Promise.race([prepare().catch(rethrowUnlessStopped(stop)), members.failure, aborted]);
    if (stop.aborted) {
      finish('interrupted');
      return 'interrupted';
    }
    const clients = startSystemClients(members, network, {
      system: file ?? name,
      client: system.run!.client,
      folder,
      quiet: findQuietTimesBeforeFaults(plan.faultEvents),
      patience: plan.scenario.patience,
      pace: plan.scenario.pace,
    });
    await Promise.race([clients.ready, clients.failure, members.failure, aborted]);
    const server = system.run!.judges === 'all' ? undefined : findSoleServerNode(network);
    const origin = process.hrtime.bigint() + BigInt(START_DELAY_MS * 1e6);
    clock = new LiveClock(origin);
    observer.begin(origin);
    members.go(clock, server);
    members.measureUntil(plan.end);
    // Reading the times of all threads is costly, and only the owners of a lease need that precision.
    const metered = stores ? members.all.filter((member) => !stores.includes(member.name)) : [];
    stallMeter = new HostStallMeter(folder, clock, () =>
      metered.flatMap(({ number }) => network.pids(number)),
    );
    clients.go(origin);
    clock.at(0, started);
    await clients.findLeader();
    cluster = new RealSystemCluster(members, network);
    const faults = injectFaults(plan, cluster, clock, stop, (change) => {
      appendFaultChange(folder, change);
      observer?.recordFaultChange(change);
    });
    await Promise.race([faults, members.failure, clients.failure]);
    const how = stop.aborted ? 'interrupted' : 'complete';
    members.end();
    await clients.end();
    // A user-defined system that logs no suspicion despite crashes probably has wrong log patterns. The
    // patterns of built-in systems are known to match, so for them this is a valid result.
    if (how === 'complete' && file !== undefined && mustLogSuspicion(plan) && members.silence)
      throw members.silence;
    finish(how);
    return how;
  } catch (error) {
    const reason = asDiskFullError(error, folder) ?? error;
    try {
      finish('failed', reason);
    } catch {
      // The disk is full, but the trial can still be recovered from its directory.
    }
    throw reason;
  }
}

function rethrowUnlessStopped(stop: AbortSignal): (error: unknown) => void {
  return (error) => {
    if (!stop.aborted) throw error instanceof FlatlineError ? error : redactProgramError(error);
  };
}
