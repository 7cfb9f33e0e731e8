/** The worker job that runs a trial of programs in virtual time. */
import type { JobHandlerFactory } from '../../../base/workers/work.ts';
import type {
  ProgramJob,
  ProgramJobInput,
  ProgramJobResult,
} from '../../../run/cluster/virtual/remote/messages.ts';
import { ProgramWorker } from '../../../run/cluster/virtual/remote/worker.ts';

/** A suite alternates between few systems, and each keeps a child process. A judgement call. */
const MAX_OPEN_WORKERS = 3;

/** By the ID of their input, with the one that was used last at the end. */
const openWorkers = new Map<string, ProgramWorker>();

export const begin: JobHandlerFactory<ProgramJobInput, ProgramJob, ProgramJobResult> = async (input) => {
  const worker = openWorkers.get(input.id) ?? (await ProgramWorker.open(input));
  openWorkers.delete(input.id);
  openWorkers.set(input.id, worker);
  for (const [id, unused] of [...openWorkers].slice(0, -MAX_OPEN_WORKERS)) {
    openWorkers.delete(id);
    await unused.close();
  }
  return (job) => worker.run(job);
};
