/** Finds out in a rehearsal whether an observer damps flaps. */
import type { Ms } from '../../base/model/cluster.ts';
import { PROBED_FLAPS } from '../traits/damping.ts';
import { EARLY_PROBE_HEARTBEATS } from '../traits/timeout.ts';
import type { ObserverSubject } from './host.ts';
import { listRehearsedPeers, Rehearsal } from './rehearsal.ts';
import { hostTurns } from './virtual-observer.ts';

/**
 * Returns false only if the observer trusts its peer soon after each of many flaps.
 * @param timeout each outage lasts 1.5 times as long as this, and each return once
 */
export function mayObserverDampFlaps(subject: ObserverSubject, timeout: Ms): Promise<boolean> {
  return hostTurns(() => {
    const peers = listRehearsedPeers(1);
    const rehearsal = new Rehearsal(subject, { peers, seed: 0 });
    const settling = EARLY_PROBE_HEARTBEATS * subject.interval;
    const patience = Math.min(timeout, settling);
    rehearsal.run(settling);
    for (let flap = 0; flap < PROBED_FLAPS; flap++) {
      rehearsal.silence(...peers);
      rehearsal.run(1.5 * timeout);
      rehearsal.silence();
      rehearsal.run(patience);
      if (!rehearsal.isTrusted(peers[0]!)) return true;
      rehearsal.run(timeout - patience);
    }
    return false;
  });
}
