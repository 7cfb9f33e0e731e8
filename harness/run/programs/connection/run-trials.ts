/** Runs the trials of connection systems side by side, through one Toxiproxy server or on kernel networks. */
import { release } from 'node:os';
import { getWallClockStep } from '../../../base/effects.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { KERNEL_NETWORK_ENGINE } from '../../../base/subject.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import { PortPool } from '../../cluster/live/ports.ts';
import { startOrphanReaper } from '../../cluster/live/reaper.ts';
import { RelayThread } from '../../cluster/live/relay-handle.ts';
import { ToxiproxyApiClient } from '../../cluster/live/toxiproxy/client.ts';
import { openToxiproxyServer } from '../../cluster/live/toxiproxy/engine.ts';
import { TOXIPROXY_VERSION, type ToxiproxyLocation } from '../../cluster/live/toxiproxy/install.ts';
import { ToxiproxyStallProbe } from '../../cluster/live/toxiproxy/stall-probe.ts';
import {
  type DrivenTrialsOutcome,
  type DrivenTrialsRequest,
  type RequestedScenario,
  TrialDriver,
} from '../../cluster/trial-driver.ts';
import { TrialSlots } from '../../cluster/trial-slots.ts';
import { runTrialsInRounds } from '../../cluster/trials.ts';
import { findWallClockFallback, type TrialWallClock } from './command/wall-clock-fallback.ts';
import { provisionWallClockLibrary, type WallClockSupport } from './command/wall-clock-library.ts';
import { runKernelTrial } from './kernel/run-in-sandbox.ts';
import { ProxyBackend } from './proxy-backend.ts';
import type { LinkRelay } from './relay/link-relay.ts';
import { getTestedSystem } from './tested-system.ts';
import {
  type ConnectionTrialOutcome,
  type ConnectionTrialResources,
  runConnectionTrial,
  type TrialHooks,
} from './trial.ts';

/**
 * How long a trial that has loaded keeps its core to connect. A JVM needs about this long, and a slower
 * program is probably only waiting for a heartbeat. A judgement call.
 */
const MAX_CONNECTING_TIME_MS: Ms = 1000;

/** Runs one trial on the network of the run. */
type TrialRunner = (
  plan: TrialPlan,
  folder: string,
  shared: Pick<ConnectionTrialResources, 'wallClock' | 'stop'>,
  hooks: TrialHooks,
) => Promise<ConnectionTrialOutcome>;

export async function runProxiedTrials(
  request: DrivenTrialsRequest,
  toxiproxy: ToxiproxyLocation,
  runFolder: string,
): Promise<DrivenTrialsOutcome> {
  const reaper = await startOrphanReaper();
  try {
    const ports = await PortPool.open();
    const server = await openToxiproxyServer(toxiproxy, ports, reaper, runFolder);
    const control = new ToxiproxyApiClient(server.url);
    const proxyStalls = new ToxiproxyStallProbe(server.url);
    const relays = new RelayThread<LinkRelay>(childProcessScriptPath('relay/thread', import.meta.url));
    try {
      request.begin({ name: `toxiproxy ${TOXIPROXY_VERSION}`, origin: toxiproxy.origin });
      const keepsPayloads = request.keepPayloads ?? false;
      return await runAll(request, runFolder, (plan, folder, shared, hooks) => {
        const backend = new ProxyBackend({ control, relays, ports, keepsPayloads }, plan);
        return runConnectionTrial(
          plan,
          folder,
          { ...shared, backend, reaper, proxyDied: server.died, proxyStalls },
          hooks,
        );
      });
    } finally {
      proxyStalls.close();
      control.close();
      await Promise.all([relays.close(), server.stop()]);
    }
  } finally {
    await reaper.close();
  }
}

export function runKernelTrials(
  request: DrivenTrialsRequest,
  runFolder: string,
): Promise<DrivenTrialsOutcome> {
  request.begin({ name: KERNEL_NETWORK_ENGINE, origin: `Linux ${release()}` });
  const keepsPayloads = request.keepPayloads ?? false;
  return runAll(request, runFolder, (plan, folder, shared, hooks) =>
    runKernelTrial({ plan, folder, keepsPayloads, wallClock: shared.wallClock }, shared.stop, hooks),
  );
}

async function runAll(
  request: DrivenTrialsRequest,
  runFolder: string,
  runTrial: TrialRunner,
): Promise<DrivenTrialsOutcome> {
  const driver = new TrialDriver(request, runFolder);
  const { stop } = driver;
  const wallClock = await provisionWallClockIfNeeded(request);
  const slots = new TrialSlots('connection', request.jobs);

  const runOne = (planned: RequestedScenario, plan: TrialPlan, freeCore: () => void): Promise<void> =>
    driver.run(planned, plan, async ({ folder, started }) => {
      let hasStarted = false;
      const hooks: TrialHooks = {
        loaded: () => void setTimeout(freeCore, MAX_CONNECTING_TIME_MS).unref(),
        started() {
          hasStarted = true;
          freeCore();
          started();
        },
        skip: (reason) => planned.skip?.(reason, plan),
      };
      let trialWallClock: TrialWallClock | undefined = wallClock;
      while (!stop.aborted) {
        try {
          const how = await runTrial(plan, folder, { wallClock: trialWallClock, stop }, hooks);
          return how === 'skipped' ? 'not-begun' : how;
        } catch (error) {
          trialWallClock = hasStarted ? undefined : findWallClockFallback(trialWallClock, plan, error);
          if (!trialWallClock) throw error;
        }
      }
      return 'not-begun';
    });

  const runRound = async (planned: RequestedScenario, round: readonly number[]): Promise<void> => {
    const plans = round.map(planned.planOf);
    await Promise.all(
      plans.map((plan) => slots.use(planned, plan, (freeCore) => runOne(planned, plan, freeCore))),
    );
    for (const plan of plans) {
      const trial = driver.collect(planned, plan);
      if (trial) planned.record(trial);
    }
  };

  await Promise.all(
    slots.schedule(request).map(async (planned) => {
      await runTrialsInRounds(
        planned.trials,
        planned.look,
        () => stop.aborted,
        (round) => runRound(planned, round),
      );
      if (!stop.aborted) await planned.conclude?.();
    }),
  );
  return driver.outcome;
}

/** A search steps no clock of a command, and the trials of any other scenario have the same kinds of fault. */
async function provisionWallClockIfNeeded({
  scenarios,
  stop,
}: DrivenTrialsRequest): Promise<WallClockSupport | undefined> {
  const isNeeded = scenarios.some(
    ({ trials, planOf, candidates }) =>
      candidates.some((candidate) => getTestedSystem(candidate).commands.length > 0) &&
      trials
        .slice(0, 1)
        .some((trial) => planOf(trial).faultEvents.some(({ effect }) => getWallClockStep(effect))),
  );
  return isNeeded ? provisionWallClockLibrary(stop) : undefined;
}
