import type { DetectorDefinition } from '../../base/detector.ts';
import { InexactReplayRefusal } from '../monitors/refusal.ts';
import { ObserverStore } from './store.ts';

const PEER = 'n1';

/** Gives an observer a `monitor` with one peer, for the commands that replay the heartbeats of single links. */
export function withDerivedMonitor(definition: DetectorDefinition): DetectorDefinition {
  const ping = (): never => {
    throw new InexactReplayRefusal('sends its own pings');
  };
  return {
    ...definition,
    isPolled: true,
    monitor(params, { interval, suspect, trust }) {
      const context = { peers: [PEER], interval, suspect, trust, ping, store: new ObserverStore() };
      const observer = definition.observer!(params, context);
      if (observer?.isSuspected) throw new InexactReplayRefusal('is polled for its opinions');
      if (!observer?.heartbeat) return ping();
      return { heartbeat: () => observer.heartbeat!(PEER) };
    },
  };
}
