import { availableParallelism } from 'node:os';
import { Command } from '@commander-js/extra-typings';
import { queueAddress, type WorkModules } from '../../base/workers/index.ts';
import { wholeNumber } from './options.ts';
import { interruptible, type Terminal } from './terminal.ts';

const HELP = `
Start workers on any machine that reaches the same Redis or Valkey server:
  flatline worker redis://queue:6379

Start the run where you want the result:
  flatline run crash --simulate 1000h --workers redis://queue:6379

Workers need the same version of flatline as the run. A password belongs into FLATLINE_REDIS_PASSWORD.`;

/** @param more work that the published package lacks */
export function workerCommand(terminal: Terminal, more: WorkModules = {}) {
  return new Command('worker')
    .argument('<address>', 'Redis or Valkey server, such as redis://queue:6379, or rediss:// for TLS')
    .option('-j, --jobs <number>', 'number of threads (default: number of cores)', wholeNumber(1))
    .option('--trust', 'also run detectors and patterns that users have written')
    .addHelpText('after', HELP)
    .action(async (text, { jobs: threads = availableParallelism(), trust }) => {
      const where = 'argument <address>';
      const address = queueAddress(text, terminal.env, where);
      const { serve } = await import('../../base/workers/serve.ts');
      const { modules, temporaryFolder } = await import('../api/index.ts');
      const { log } = terminal;
      const computed = await interruptible({ env: terminal.env, log }, 'finishing what is begun', (stop) =>
        serve({
          ...{ address, threads, folder: trust && temporaryFolder(), modules: { ...modules, ...more } },
          ...{ where, stop, say: log },
        }),
      );
      log(`computed ${computed} ${computed === 1 ? 'piece' : 'pieces'}`);
    });
}
