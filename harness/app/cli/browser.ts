import { spawn } from 'node:child_process';
import { getOperatingSystem } from '../../base/platform/operating-system.ts';
import { INDEPENDENT_CHILD_OPTIONS } from '../../base/platform/signals.ts';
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
  const opener = spawn(OPENERS[getOperatingSystem()] ?? 'xdg-open', [target], {
    ...INDEPENDENT_CHILD_OPTIONS,
    stdio: 'ignore',
    env,
  });
  opener.on('error', () => undefined).unref();
}
