import { spawn } from 'node:child_process';
import type { Terminal } from './terminal.ts';

/**
 * The command that opens a file or URL in the user's default application, by platform. Other platforms use
 * xdg-open.
 */
const OPENERS: Partial<Record<NodeJS.Platform, string>> = { darwin: 'open', win32: 'explorer' };

/**
 * Opens a report in the browser without waiting for it. Does nothing in CI. A missing browser is not an
 * error, because commands also print the location of the report.
 */
export function openInBrowser(target: string, { env }: Pick<Terminal, 'env'>): void {
  if (env['CI']) return;
  const opener = spawn(OPENERS[process.platform] ?? 'xdg-open', [target], {
    detached: true,
    stdio: 'ignore',
    env,
  });
  opener.on('error', () => undefined).unref();
}
