import { Command } from '@commander-js/extra-typings';
import {
  CONFIG,
  findConfigFor,
  KEEP,
  keep,
  NAME,
  NO_CONFIG,
  OPEN,
  OUT,
  REPORTERS,
  reporterNames,
  runsFolder,
  UPDATE_BASELINE,
  VERBOSE,
} from './options.ts';
import { interruptible, type Terminal } from './terminal.ts';

export function mergeCommand(terminal: Terminal) {
  return new Command('merge')
    .argument(
      '<directory...>',
      'run directories, or directories that contain runs, such as downloaded CI artifacts',
    )
    .option('--reporter <names>', REPORTERS, reporterNames)
    .option('-o, --out <directory>', OUT)
    .option('--name <name>', NAME)
    .option('--keep <number>', KEEP, keep)
    .option('--update-baseline [file]', UPDATE_BASELINE)
    .option('--config <file>', CONFIG)
    .option('--no-config', NO_CONFIG)
    .option('--open', OPEN)
    .option('--verbose', VERBOSE)
    .option('--json', 'print the result as JSON')
    .action(async (folders, options) => {
      terminal.verbose = options.verbose === true;
      const { mergeRuns } = await import('../../run/merge.ts');
      const { openBaseline, saveRun } = await import('./output.ts');
      const { checkRunName } = await import('../../trace/run-folder.ts');
      const config = await findConfigFor(options.config);
      const out = options.out ?? runsFolder(config);
      const { name } = options;
      if (name !== undefined) checkRunName(name, out);
      const baseline = openBaseline(options.updateBaseline);
      await interruptible(terminal, 'stopping without saving', async (stop) => {
        const outcome = await mergeRuns({ folders, out, name, stop, say: terminal.log });
        await saveRun(outcome, { ...options, config, baseline }, terminal);
      });
    });
}
