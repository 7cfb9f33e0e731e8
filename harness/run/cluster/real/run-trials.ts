/** Runs trials with real systems, each in a sandbox of its own, and simulates those of their models. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { clusterFor, type Ms, type TrialPlan } from '../../../base/model.ts';
import { trialNameOf } from '../../../base/progress.ts';
import { greatest, sum } from '../../../base/stats/arrays.ts';
import { asFlatlineError, EXIT, FlatlineError, messageOf } from '../../../base/util/errors.ts';
import { makeFolder } from '../../../base/util/files.ts';
import { formatDurationMinutesSeconds } from '../../../base/util/format-time.ts';
import { entry } from '../../../base/util/host.ts';
import { isLiveTrial, readLiveTrial, writePlan } from '../../../trace/live-trial.ts';
import { keepLogsOf, liveTrialFolder } from '../../../trace/run-traces.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { openLog } from '../live/processes.ts';
import { startReaper } from '../live/reaper.ts';
import { simulate } from '../simulated/simulate.ts';
import { Slots } from '../slots.ts';
import { isFromTerminal, isInterrupted } from '../terminal-signals.ts';
import { inRounds, type TrialRequest } from '../trials.ts';
import type { FromLab, ToLab } from './messages.ts';
import type { Programs } from './provision.ts';
import { startInSandbox } from './sandbox.ts';

/**
 * @param folder folder of the run
 * @returns what ended the whole run early; a failure of a single trial is reported with that trial
 */
export async function runRealTrials(
  request: TrialRequest & { readonly programs: Programs; readonly keepLogs?: boolean | undefined },
  runFolder: string,
): Promise<{ readonly failure: FlatlineError | undefined }> {
  const { scenarios, jobs, stop: userStop, progress, begin, programs, keepLogs } = request;
  const atOnce = jobs ?? availableParallelism();
  announce(request, atOnce);
  const all = scenarios.flatMap(({ candidates }) => candidates);
  begin(programs.engineOf(all.flatMap(({ pattern }) => pattern ?? [])));
  const fatalError = new AbortController();
  const stop = AbortSignal.any([userStop, fatalError.signal]);
  let failure: FlatlineError | undefined;
  const slots = new Slots(atOnce);
  const reaper = await startReaper();
  await Promise.all(
    scenarios.map((planned) => {
      const { id, trials, planOf, look, record } = planned;
      const runOne = async (plan: TrialPlan, folder: string): Promise<void> => {
        const name = trialNameOf(planned, plan);
        // the data of a product can be large, and nobody reads it later
        for (const { id: node } of plan.nodes) reaper.remove(join(folder, node));
        try {
          progress.ended(
            name,
            await runInLab(plan, folder, programs.foldersOf(plan.pattern!), stop, {
              started: () => progress.begun(name),
              say: (line) => progress.log(line),
            }),
          );
        } catch (error) {
          const known = asFlatlineError(error, runFolder);
          const isFatal = known.exit !== EXIT.invalid;
          progress.ended(name, 'failed', isFatal ? undefined : messageOf(error));
          if (!isFatal) return;
          failure ??= known;
          fatalError.abort();
        }
      };
      let hasBegun = false;
      return inRounds(
        trials,
        look,
        () => stop.aborted,
        async (round) => {
          const first = Promise.withResolvers<void>();
          const plans = round.map(planOf);
          const running = plans.filter(isProduct).map(async (plan) => {
            const folder = liveTrialFolder(runFolder, id, plan.trialIndex);
            await slots.use(1, async () => {
              if (stop.aborted) return;
              hasBegun = true;
              first.resolve();
              await runOne(plan, folder);
            });
            if (!isLiveTrial(folder)) return;
            if (keepLogs) keepLogsOf(folder);
            record(readLiveTrial(folder));
          });
          await Promise.race([first.promise, Promise.all(running)]);
          const models = plans.filter((plan) => !isProduct(plan));
          // after a stop, models without a product beside them would look like its result
          if (hasBegun || !stop.aborted) for (const plan of models) record(await modelTrial(plan, stop));
          await Promise.all(running);
        },
      );
    }),
  );
  await reaper.close();
  return { failure };
}

/** A product needs so long until its members are ready and know one another. */
const PREPARATION: Ms = 20_000;

/** How long the run takes, and why. */
function announce({ scenarios, progress }: TrialRequest, atOnce: number): void {
  const lengths = scenarios.flatMap(({ trials, planOf }) =>
    trials.map(planOf).flatMap(({ pattern, end }) => (pattern?.isProduct ? end + PREPARATION : [])),
  );
  const length = Math.max(greatest(lengths), sum(lengths) / atOnce);
  progress.log(`estimated time: ${formatDurationMinutesSeconds(length)} (real systems run in real time)`);
  for (const { title, stretched = 1 } of scenarios)
    if (stretched > 1)
      progress.log(
        `${title}: scenario stretched ${stretched}× so that each fault outlasts the longest timeout and any detection-time threshold`,
      );
}

const isProduct = ({ pattern }: TrialPlan): boolean => clusterFor('real', pattern) === 'real';

/** Virtual time takes moments. */
function modelTrial(plan: TrialPlan, stop: AbortSignal): Promise<RecordedTrial> {
  return simulate(plan, { stopped: () => stop.aborted, reached: () => undefined });
}

/** Throws after everything recorded so far has been saved. */
async function runInLab(
  plan: TrialPlan,
  folder: string,
  programs: readonly string[],
  stop: AbortSignal,
  { started, say }: { started(): void; say(line: string): void },
): Promise<'complete' | 'interrupted'> {
  makeFolder(folder);
  writePlan(folder, plan);
  const log = openLog(join(folder, 'lab.log'));
  const lab = startInSandbox(entry('lab', import.meta.url), log);
  // without `async`, it would throw at once if the lab has ended
  const send = async (message: ToLab): Promise<void> => lab.sendMessage(message as never);
  const halt = (): void => void send({ kind: 'stop' }).catch(() => undefined);
  stop.addEventListener('abort', halt, { once: true });
  try {
    for await (const message of lab.getEachMessage() as AsyncIterable<FromLab>) {
      if (message.kind === 'ready') await send({ kind: 'run', plan, folder, programs });
      else if (message.kind === 'started') started();
      else if (message.kind === 'log') say(message.line);
      else if (message.kind === 'ended') return message.how;
      else throw FlatlineError.from(message.error);
    }
    const { exitCode, signal } = await lab;
    if (isFromTerminal(signal) && (await isInterrupted(stop))) return 'interrupted';
    throw new FlatlineError(
      'invalid-run',
      `the sandbox exited unexpectedly (${signal ?? `exit code ${exitCode}`})`,
      {
        where: join(folder, 'lab.log'),
      },
    );
  } finally {
    stop.removeEventListener('abort', halt);
    lab.kill('SIGKILL');
    await lab;
    log.destroy();
  }
}
