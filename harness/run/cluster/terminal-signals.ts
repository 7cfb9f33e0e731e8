import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../base/model/cluster.ts';

/** The signals that a terminal sends to a command's whole process group. */
export const TERMINAL_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Returns whether a signal is one that a terminal sends. These signals can also kill a `detached` child
 * during startup, before it has left the terminal's process group.
 */
export function isTerminalSignal(signal: string | undefined): boolean {
  return TERMINAL_SIGNALS.some((terminalSignal) => terminalSignal === signal);
}

/**
 * How long to wait for Ctrl-C to reach flatline after a child process has exited. On a busy machine, flatline
 * can see the child's exit before its own signal.
 */
const MAX_SIGNAL_DELAY_MS: Ms = 1000;

/**
 * Waits briefly for `stop`, and returns whether it was aborted. Callers use this to tell whether Ctrl-C is
 * the reason why a child process failed to start.
 */
export async function waitForPossibleInterrupt(stop: AbortSignal): Promise<boolean> {
  await sleep(MAX_SIGNAL_DELAY_MS, undefined, { signal: stop }).catch(() => undefined);
  return stop.aborted;
}
