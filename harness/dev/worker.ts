/**
 * `npm run worker -- redis://…` runs `flatline worker` with support for backtest jobs, whose code is not in
 * the published package.
 */
import { createProcessTerminal } from '../app/cli/terminal.ts';
import { workerCommand } from '../app/cli/worker.ts';

const terminal = createProcessTerminal();
const advise = new URL('./backtest/advise.ts', import.meta.url).href;
try {
  await workerCommand(terminal, { advise }).parseAsync();
} catch (error) {
  process.exitCode = terminal.fail(error);
}
