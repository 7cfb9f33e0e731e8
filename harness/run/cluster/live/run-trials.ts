/** Runs live trials, as many at once as the CPU cores can handle. */
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import { type DrivenTrialsOutcome, type RequestedScenario, TrialDriver } from '../trial-driver.ts';
import { TrialSlots } from '../trial-slots.ts';
import { type RunTrialsRequest, runTrialsInRounds } from '../trials.ts';
import type { HeartbeatDelayLine } from './delay-line.ts';
import { PortPool } from './ports.ts';
import { startOrphanReaper } from './reaper.ts';
import { RelayThread } from './relay-handle.ts';
import { openToxiproxyEngine } from './toxiproxy/engine.ts';
import type { ToxiproxyLocation } from './toxiproxy/install.ts';
import { runLiveTrial, type SharedTrialResources } from './trial.ts';

interface LiveRequest extends RunTrialsRequest {
  readonly toxiproxy: ToxiproxyLocation;
}

/**
 * Runs the trials of all scenarios on live processes.
 * @param folder The run's directory.
 */
export async function runLiveTrials(request: LiveRequest, folder: string): Promise<DrivenTrialsOutcome> {
  const reaper = await startOrphanReaper();
  try {
    const ports = await PortPool.open();
    const engine = await openToxiproxyEngine(request.toxiproxy, ports, reaper, folder);
    const { name, origin } = engine;
    request.begin({ name, origin });
    // Most runs need no delay line, and so no thread.
    let relays: RelayThread<HeartbeatDelayLine> | undefined;
    const getRelays = (): RelayThread<HeartbeatDelayLine> =>
      (relays ??= new RelayThread(childProcessScriptPath('delay-line-thread', import.meta.url)));
    try {
      const driver = new TrialDriver(request, folder);
      await runAll(request, driver, { engine, ports, getRelays, reaper, stop: driver.stop });
      return driver.outcome;
    } finally {
      await Promise.all([engine.close(), relays?.close()]);
    }
  } finally {
    await reaper.close();
  }
}

async function runAll(
  request: LiveRequest,
  driver: TrialDriver,
  resources: SharedTrialResources,
): Promise<void> {
  const { jobs, bail } = request;
  const { stop } = driver;
  const runOne = (planned: RequestedScenario, plan: TrialPlan): Promise<void> =>
    driver.run(planned, plan, async ({ folder, started }) => {
      const end = await runLiveTrial(plan, planned.candidates, folder, resources, started);
      return end.how;
    });
  const slots = new TrialSlots('own-nodes', jobs);
  // Reading journals and scoring are CPU-heavy, and would disturb the timing of running trials.
  // Going first holds back the waiting trials until the running ones have ended, which prolongs a parallel run.
  const place = bail || jobs === 1 ? 'first' : 'last';
  const runExclusively = <T>(work: () => Promise<T>): Promise<T> => slots.useAll(work, place);
  await Promise.all(
    slots.schedule(request).map(async (planned) => {
      const { trials, planOf, look, record } = planned;
      const schedule = (plan: TrialPlan): Promise<void> =>
        slots.use(planned, plan, async () => {
          if (!stop.aborted) await runOne(planned, plan);
        });
      const conclude = async (): Promise<void> => (stop.aborted ? undefined : planned.conclude?.());
      let unrecorded = trials.length;
      await runTrialsInRounds(
        trials,
        look && ((...args) => runExclusively(async () => !stop.aborted && (await look(...args)))),
        () => stop.aborted,
        async (round) => {
          await Promise.all(round.map(planOf).map(schedule));
          await runExclusively(async () => {
            for (const trialIndex of round) {
              const trial = driver.collect(planned, planOf(trialIndex));
              if (trial) record(trial);
            }
            unrecorded -= round.length;
            if (unrecorded === 0) await conclude();
          });
        },
      );
      // The scenario has ended early.
      if (unrecorded > 0) await runExclusively(conclude);
    }),
  );
}
