/** Runs each trial of a real system in its own sandbox, and simulates the trials of the systems' models. */
import { join } from 'node:path';
import { selectClusterForPattern } from '../../../base/model/candidate.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { requireClusterSystem } from '../../../base/subject.ts';
import { asFlatlineError, FlatlineError } from '../../../base/util/errors.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import { writeTrialPlan } from '../../../trace/live-trial.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { openChildLogFile } from '../../cluster/live/processes.ts';
import { startOrphanReaper } from '../../cluster/live/reaper.ts';
import { simulateTrial } from '../../cluster/simulated/simulate.ts';
import { isTerminalSignal, waitForPossibleInterrupt } from '../../cluster/terminal-signals.ts';
import {
  type DrivenTrialsOutcome,
  type DrivenTrialsRequest,
  TrialDriver,
} from '../../cluster/trial-driver.ts';
import { TrialSlots } from '../../cluster/trial-slots.ts';
import { type RunTrialsRequest, runTrialsInRounds } from '../../cluster/trials.ts';
import type { MessageFromSandbox, MessageToSandbox } from './messages.ts';
import type { ProvisionedPrograms } from './provision.ts';
import { startInSandbox } from './sandbox.ts';

/**
 * Runs the trials of all scenarios against real systems. A trial that throws an error with the code
 * `unsupported` skips its scenario.
 */
export async function runRealSystemTrials(
  request: DrivenTrialsRequest & { readonly programs: ProvisionedPrograms },
  runFolder: string,
): Promise<DrivenTrialsOutcome> {
  const { scenarios, jobs, progress, begin, programs } = request;
  const slots = new TrialSlots('cluster', jobs);
  logStretchedScenarios(request);
  const allCandidates = scenarios.flatMap(({ candidates }) => candidates);
  begin(programs.engineOf(allCandidates.flatMap(({ pattern }) => pattern ?? [])));
  const driver = new TrialDriver(request, runFolder);
  const { stop } = driver;
  const reaper = await startOrphanReaper();
  await Promise.all(
    slots.schedule(request).map(async (planned) => {
      const { trials, planOf, look, record, skip } = planned;
      let isSkipped = false;
      const runOne = (plan: TrialPlan, onStarted: () => void): Promise<void> =>
        driver.run(planned, plan, async ({ folder, started }) => {
          // A system's data directories can be large, and are not needed after the trial.
          for (const { id: node } of plan.nodes) reaper.remove(join(folder, node));
          try {
            return await runInSandbox(
              plan,
              folder,
              programs.foldersOf(requireClusterSystem(plan.pattern)),
              stop,
              {
                started: () => {
                  started();
                  onStarted();
                },
                say: (line) => progress.log(line),
              },
            );
          } catch (error) {
            const { code, message } = asFlatlineError(error, runFolder);
            if (!skip || code !== 'unsupported') throw error;
            isSkipped = true;
            skip(message);
            progress.ended(describeTrialForProgress(planned, plan), 'skipped', message);
            return 'not-begun';
          }
        });
      let hasBegun = false;
      await runTrialsInRounds(
        trials,
        look,
        () => stop.aborted || isSkipped,
        async (round) => {
          const firstTrialStarted = Promise.withResolvers<void>();
          const plans = round.map(planOf);
          const running = plans.filter(usesRealSystem).map(async (plan) => {
            await slots.use(planned, plan, async (onStarted) => {
              if (stop.aborted || isSkipped) return;
              hasBegun = true;
              firstTrialStarted.resolve();
              await runOne(plan, onStarted);
            });
            const trial = driver.collect(planned, plan);
            if (trial) record(trial);
          });
          await Promise.race([firstTrialStarted.promise, Promise.all(running)]);
          const models = plans.filter((plan) => !usesRealSystem(plan));
          // If the user stopped the run before any trial of the real system began, skip its simulated model
          // too. The model's results alone could be mistaken for the system's.
          if (hasBegun || !stop.aborted)
            for (const plan of models) record(await simulateModelTrial(plan, stop));
          await Promise.all(running);
        },
      );
      if (!stop.aborted) await planned.conclude?.();
    }),
  );
  await reaper.close();
  return driver.outcome;
}

/** Names the scenarios that were lengthened to suit the system's timeouts. */
function logStretchedScenarios({ scenarios, progress }: RunTrialsRequest): void {
  // The result itself names the user's own scenarios.
  for (const { title, stretched = 1, stretch } of scenarios)
    if (stretched > 1 && !stretch)
      progress.log(
        `${title}: scenario stretched ${stretched}× so that each fault outlasts the longest timeout and any detection-time threshold`,
      );
}

const usesRealSystem = ({ pattern }: TrialPlan): boolean =>
  selectClusterForPattern('real', pattern) === 'real';

/** Simulates the trial of a model. Progress is not reported, because a simulation takes only moments. */
function simulateModelTrial(plan: TrialPlan, stop: AbortSignal): Promise<RecordedTrial> {
  return simulateTrial(plan, { stopped: () => stop.aborted, reached: () => undefined });
}

/**
 * Runs a trial in a new sandbox. If the trial fails, everything recorded so far is saved before this function
 * throws.
 */
async function runInSandbox(
  plan: TrialPlan,
  folder: string,
  programs: readonly string[],
  stop: AbortSignal,
  { started, say }: { started(): void; say(line: string): void },
): Promise<'complete' | 'interrupted'> {
  ensureFolder(folder);
  writeTrialPlan(folder, plan);
  const log = openChildLogFile(join(folder, 'lab.log'));
  const sandbox = startInSandbox(childProcessScriptPath('lab', import.meta.url), log);
  // `sendMessage` throws synchronously after the sandbox has exited. `async` turns that error into a
  // rejection.
  const send = async (message: MessageToSandbox): Promise<void> => sandbox.sendMessage(message as never);
  const halt = (): void => void send({ kind: 'stop' }).catch(() => undefined);
  stop.addEventListener('abort', halt, { once: true });
  try {
    for await (const message of sandbox.getEachMessage() as AsyncIterable<MessageFromSandbox>) {
      if (message.kind === 'ready') await send({ kind: 'run', plan, folder, programs });
      else if (message.kind === 'started') started();
      else if (message.kind === 'log') say(message.line);
      else if (message.kind === 'ended') return message.how;
      else throw FlatlineError.from(message.error);
    }
    const { exitCode, signal } = await sandbox;
    if (isTerminalSignal(signal) && (await waitForPossibleInterrupt(stop))) return 'interrupted';
    throw new FlatlineError(
      'invalid-run',
      `the sandbox exited unexpectedly (${signal ?? `exit code ${exitCode}`})`,
      {
        where: join(folder, 'lab.log'),
      },
    );
  } finally {
    stop.removeEventListener('abort', halt);
    sandbox.kill('SIGKILL');
    await sandbox;
    log.destroy();
  }
}
