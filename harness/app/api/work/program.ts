/** The worker job that runs a trial of programs in virtual time. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
import type {
  ProgramJob,
  ProgramJobInput,
  ProgramJobResult,
} from '../../../run/programs/virtual/remote/messages.ts';
import { ProgramWorker } from '../../../run/programs/virtual/remote/worker.ts';

/** A run does not say when it has ended, so its child process ends after this time without a job. */
const MAX_IDLE_MS: Ms = 20_000;
/** A run alternates between few systems, and each keeps a child process. A judgement call. */
const MAX_OPEN_WORKERS = 3;

/** By the ID of their input, with the one that was used last at the end. */
const openWorkers = new Map<string, ProgramWorker>();
let idleTimer: NodeJS.Timeout | undefined;

export const begin: JobHandlerFactory<ProgramJobInput, ProgramJob, ProgramJobResult> = async (input) => {
  await withWorker(input, () => Promise.resolve());
  return (job) => withWorker(input, (worker) => worker.run(job));
};

async function withWorker<T>(input: ProgramJobInput, use: (worker: ProgramWorker) => Promise<T>): Promise<T> {
  clearTimeout(idleTimer);
  try {
    const worker = openWorkers.get(input.id) ?? (await ProgramWorker.open(input));
    openWorkers.delete(input.id);
    openWorkers.set(input.id, worker);
    await closeOldWorkers(MAX_OPEN_WORKERS);
    return await use(worker);
  } finally {
    idleTimer = setTimeout(() => void closeOldWorkers(0), MAX_IDLE_MS).unref();
  }
}

async function closeOldWorkers(kept: number): Promise<void> {
  const old = [...openWorkers].slice(0, Math.max(0, openWorkers.size - kept));
  for (const [id] of old) openWorkers.delete(id);
  await Promise.allSettled(old.map(([, worker]) => worker.close()));
}
