import { availableParallelism } from 'node:os';
import { Command } from '@commander-js/extra-typings';
import { pluralize } from '../../base/util/text.ts';
import { parseQueueAddress } from '../../base/workers/address.ts';
import type { WorkerJobModules } from '../../base/workers/work.ts';
import { wholeNumberParser } from './options.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

const HELP = `
Start a worker on each machine that can reach the Redis or Valkey server:
  flatline worker redis://queue:6379

Then start the run on the machine where you want the results:
  flatline run crash --simulate 1000h --workers redis://queue:6379

Workers must run the same version of flatline as the run. To simulate your own programs, start them with --trust in a copy of your project. If the server needs a password, set FLATLINE_REDIS_PASSWORD.`;

/**
 * Creates the `worker` command.
 * @param more Additional kinds of job that the worker accepts, beyond those in the published package.
 */
export function workerCommand(terminal: Terminal, extraJobModules: WorkerJobModules = {}) {
  return new Command('worker')
    .argument('<address>', 'Redis or Valkey server, such as redis://queue:6379, or rediss:// for TLS')
    .option(
      '-j, --jobs <number>',
      'number of threads (default: the number of CPU cores)',
      wholeNumberParser(1),
    )
    .option(
      '--trust',
      'accept jobs that run custom detectors, protocols or programs. Anyone who can reach the Redis or Valkey server can then run code on this worker',
    )
    .addHelpText('after', HELP)
    .action(async (text, { jobs: threads = availableParallelism(), trust }) => {
      const where = 'argument <address>';
      const address = parseQueueAddress(text, terminal.env, where);
      const { serveWorkerJobs } = await import('../../base/workers/serve.ts');
      const { jobModulesByKind } = await import('../api/work/index.ts');
      const { createTemporaryFolder } = await import('../../base/util/temporary.ts');
      const { log } = terminal;
      const jobCount = await runInterruptibly(
        { env: terminal.env, log },
        'finishing the jobs in progress',
        (stop) =>
          serveWorkerJobs({
            address,
            threads,
            folder: trust && createTemporaryFolder(),
            modules: { ...jobModulesByKind, ...extraJobModules },
            where,
            stop,
            say: log,
          }),
      );
      log(`processed ${pluralize(jobCount, 'job')}`);
    });
}
