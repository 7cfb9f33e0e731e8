/** Finds out whether a replay of recorded arrivals gives the opinions that a detector has as an observer. */
import { isDeepStrictEqual } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { countDeferredWork, watchDeferredWork } from '../clock/deferred-work.ts';
import { DetectorRefusal } from '../monitors/refusal.ts';
import type { ObserverSubject } from './host.ts';
import { listRehearsedPeers, Rehearsal } from './rehearsal.ts';

/** The lengths of the script's parts, in intervals, with the share of heartbeats that each loses. Judgement calls. */
const SCRIPT: readonly (readonly [intervals: number, loss: number])[] = [
  [20, 0],
  [100, 0.3],
  [8, 1],
  [40, 0.1],
  [150, 1],
  [100, 0],
];
const MAX_DELAY_INTERVALS = 0.5;
/** The last silence of the script lasts for this many ceilings of a detection. */
const SILENT_CEILINGS = 2;
/** With more pending timers, a replay takes a hundred times as long as a simulation of the observer. */
const MAX_REPLAYED_TIMERS = 32;

export type Replayability =
  | { readonly kind: 'exact' }
  /** Exact, but each deadline takes a replay of as many heartbeats as it has timers. */
  | { readonly kind: 'slow' }
  /** The detector defers work or draws random numbers, but no opinion of the script depends on that. */
  | { readonly kind: 'harmless' }
  /** @param why completes "the detector …" */
  | { readonly kind: 'inexact'; readonly why: string }
  | { readonly kind: 'refused'; readonly refusal: DetectorRefusal };

/** Must be called within `hostTurns`. */
export function classifyReplay(subject: ObserverSubject, ceiling: Ms): Replayability {
  watchDeferredWork();
  const before = countDeferredWork();
  const { rehearsal, trustsSilentPeer, timersPerPeer } = runScript(subject, ceiling, false);
  const hasDeferred = countDeferredWork() > before;
  const error = rehearsal.failure?.error;
  if (error instanceof DetectorRefusal) return { kind: 'refused', refusal: error };
  if (rehearsal.pingCount > 0 || !(rehearsal.observer.takesHeartbeats || rehearsal.failure))
    return { kind: 'inexact', why: 'sends its own pings' };
  if (trustsSilentPeer) return { kind: 'inexact', why: 'trusts a silent peer again' };
  if (!hasDeferred) return { kind: timersPerPeer > MAX_REPLAYED_TIMERS ? 'slow' : 'exact' };
  const { rehearsal: replayed } = runScript(subject, ceiling, true);
  const isAlike =
    !rehearsal.failure &&
    isDeepStrictEqual(replayed.changes, rehearsal.changes) &&
    replayed.observer.timers.size === rehearsal.observer.timers.size;
  replayed.observer.discard();
  return isAlike ? { kind: 'harmless' } : { kind: 'inexact', why: 'decides after an await or at random' };
}

/** @param asReplay skips deferred work, and draws other random numbers */
function runScript(
  subject: ObserverSubject,
  ceiling: Ms,
  asReplay: boolean,
): { readonly rehearsal: Rehearsal; readonly trustsSilentPeer: boolean; readonly timersPerPeer: number } {
  const { interval } = subject;
  const random = new Rng(1, 'replay script');
  // Two instances of a monitor show what they share.
  const peers = listRehearsedPeers(subject.definition.observer ? 1 : 2);
  const options = { peers, seed: 1, randomSeed: Number(asReplay), skipsDeferredWork: asReplay };
  const rehearsal = new Rehearsal(subject, options);
  for (const [intervals, loss] of SCRIPT) {
    rehearsal.network = () =>
      random.float() < loss ? undefined : MAX_DELAY_INTERVALS * interval * random.float();
    rehearsal.run(intervals * interval);
  }
  const timersPerPeer = rehearsal.observer.timers.size / peers.length;
  rehearsal.silence(...peers);
  rehearsal.drain();
  const silentFrom = rehearsal.changes.length;
  rehearsal.run(SILENT_CEILINGS * ceiling);
  const inSilence = rehearsal.changes.slice(silentFrom).filter(({ peer }) => peer === peers[0]);
  return {
    rehearsal,
    timersPerPeer,
    trustsSilentPeer: inSilence.slice(1).some(({ opinion }) => opinion === 'trust'),
  };
}
