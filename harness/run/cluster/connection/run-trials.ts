/** Runs the trials of connection systems side by side, through one Toxiproxy server. */
import { availableParallelism } from 'node:os';
import { targetsHost } from '../../../base/effects.ts';
import type { Ms, TrialPlan } from '../../../base/model.ts';
import { PortPool } from '../live/ports.ts';
import { startOrphanReaper } from '../live/reaper.ts';
import { ToxiproxyApiClient } from '../live/toxiproxy/client.ts';
import { openToxiproxyServer } from '../live/toxiproxy/engine.ts';
import { TOXIPROXY_VERSION, type ToxiproxyLocation } from '../live/toxiproxy/install.ts';
import { Semaphore } from '../semaphore.ts';
import {
  type DrivenTrialsOutcome,
  type DrivenTrialsRequest,
  type RequestedScenario,
  TrialDriver,
} from '../trial-driver.ts';
import { runTrialsInRounds } from '../trials.ts';
import { RelayThread } from './relay/handle.ts';
import { type ConnectionTrialResources, HostInterferenceError, runConnectionTrial } from './trial.ts';
import { TrialWaves } from './waves.ts';

/**
 * How many processes run at once, unless `--jobs` sets a limit. They mostly sleep, so memory is the limit,
 * and not the number of cores. A judgement call: this many need about 3 GB.
 */
const MAX_PROCESSES = 52;
/**
 * The CPU time that a trial gets to connect before the next one starts on its core. A library does much of
 * its setup on the first connection, and a whole wave doing so at once delays its own timers. A judgement
 * call.
 */
const CONNECT_CPU_TIME_MS: Ms = 300;
/** How often a trial runs before a busy host makes it invalid. A judgement call. */
const MAX_ATTEMPTS = 3;

interface ConnectionTrialsRequest extends DrivenTrialsRequest {
  readonly toxiproxy: ToxiproxyLocation;
}

/** Runs the trials of all scenarios against connection systems. */
export async function runConnectionTrials(
  request: ConnectionTrialsRequest,
  runFolder: string,
): Promise<DrivenTrialsOutcome> {
  const reaper = await startOrphanReaper();
  try {
    const ports = await PortPool.open();
    const server = await openToxiproxyServer(request.toxiproxy, ports, reaper, runFolder);
    const control = new ToxiproxyApiClient(server.url);
    const relays = new RelayThread();
    try {
      request.begin({ name: `toxiproxy ${TOXIPROXY_VERSION}`, origin: request.toxiproxy.origin });
      const loading = new Semaphore(2 * availableParallelism());
      const driver = new TrialDriver(request, runFolder);
      const resources = {
        control,
        relays,
        proxyDied: server.died,
        ports,
        reaper,
        loading,
        keepsPayloads: request.keepPayloads ?? false,
        stop: driver.stop,
      };
      await runAll(request, driver, resources);
      return driver.outcome;
    } finally {
      control.close();
      await Promise.all([relays.close(), server.stop()]);
    }
  } finally {
    await reaper.close();
  }
}

async function runAll(
  { scenarios, jobs, progress }: ConnectionTrialsRequest,
  driver: TrialDriver,
  resources: ConnectionTrialResources,
): Promise<void> {
  const { stop } = driver;
  const waves = new TrialWaves(jobs ?? MAX_PROCESSES, CONNECT_CPU_TIME_MS / availableParallelism());
  const countSlots = ({ nodes, faultEvents }: TrialPlan): number => {
    // A trial that puts CPU load on the host must run alone.
    if (faultEvents.some(({ effect }) => targetsHost(effect))) return waves.size;
    return jobs === undefined ? nodes.length : 1;
  };

  /** Why a trial was last repeated, by its directory. */
  const repeatReasons = new Map<string, string>();

  const runOne = (planned: RequestedScenario, plan: TrialPlan): Promise<void> =>
    driver.run(planned, plan, async ({ folder, started }) => {
      const skip = (reason: string): void => planned.skip?.(reason);
      for (let attempt = 1; ; attempt++) {
        try {
          const how = await waves.join(countSlots(plan), async (waitForWave) =>
            stop.aborted
              ? 'skipped'
              : runConnectionTrial(plan, folder, resources, { waitForWave, started, skip }),
          );
          return how === 'skipped' ? 'not-begun' : how;
        } catch (error) {
          if (!(error instanceof HostInterferenceError) || attempt === MAX_ATTEMPTS || stop.aborted)
            throw error;
          progress.log(`${planned.title}: repeating a trial, because ${error.message}`);
          repeatReasons.set(folder, error.message);
        }
      }
    });

  const runRound = async (planned: RequestedScenario, round: readonly number[]): Promise<void> => {
    const plans = round.map(planned.planOf);
    await Promise.all(plans.map((plan) => runOne(planned, plan)));
    for (const plan of plans) {
      const trial = driver.collect(planned, plan);
      if (!trial) continue;
      const repeatedBecause = repeatReasons.get(driver.getFolder(planned, plan));
      planned.record(repeatedBecause ? { ...trial, end: { ...trial.end, repeatedBecause } } : trial);
    }
  };

  await Promise.all(
    scenarios.map((planned) =>
      runTrialsInRounds(
        planned.trials,
        planned.look,
        () => stop.aborted,
        (round) => runRound(planned, round),
      ),
    ),
  );
}
