import type { ObserverHost, ObserverSubject, RunningObserver } from './host.ts';
import { MonitorInstances } from './monitor-instances.ts';
import { ObserverInstance } from './observer-instance.ts';

export type StartedObserver = RunningObserver & { readonly takesHeartbeats: boolean };

/** Runs the user's code, so its clocks and timers must be in place. */
export function startObserver(subject: ObserverSubject, host: ObserverHost): StartedObserver {
  return subject.definition.observer
    ? new ObserverInstance(subject, host)
    : new MonitorInstances(subject, host);
}
