/**
 * Installs the hooks of the event log. They slow timers down, so only a child that replays a trial has them.
 */
import { installSocketHooks } from '../../event-log/socket-hooks.ts';
import { installTimerHooks } from '../../event-log/timer-hooks.ts';
import { addContextSwitch, getCurrentProcess } from './current.ts';

let canSeeTimers: boolean | undefined;

/** Call this between simulations. Returns false if this version of Node.js hides its timers. */
export function installProbeHooks(): boolean {
  if (canSeeTimers !== undefined) return canSeeTimers;
  const getProbe = () => getCurrentProcess()?.observer?.probe;
  addContextSwitch({
    enter: (owner) => owner.observer?.probe?.beginCallback(undefined),
    leave: () => undefined,
  });
  installSocketHooks(getProbe);
  canSeeTimers = installTimerHooks(getProbe);
  return canSeeTimers;
}
