/** Simulates a fleet of peers that send one heartbeat per second to a `HeartbeatWatcher` in virtual time. */

import { HOUR } from '../../base/util/units.ts';
import { loadDetectorSpecNeighbours } from '../../judge/tuning/neighbours.ts';
import { HeartbeatWatcher } from '../../operations/watch/judge/watch.ts';
import { WatchEventHistory } from '../../operations/watch/reports/history.ts';
import { takeWatchSnapshot, type WatchSnapshot } from '../../operations/watch/reports/snapshot.ts';

/**
 * What happens to a peer's heartbeat in a given second. `is new` means that the peer restarted, so its
 * sequence numbers start again at 1.
 */
export type ScriptedHeartbeatOutcome = 'comes' | 'is lost' | 'is new';

/** The behaviour of each peer, by name. */
export type ScriptedPeerFleet = Readonly<Record<string, (second: number) => ScriptedHeartbeatOutcome>>;

const STARTED_AT = Date.parse('2026-12-24T02:50:00Z');
const INTERVAL_MS = 1000;

/** Watches a fleet for `seconds`, and returns the snapshot that `flatline watch` would show. */
export async function simulateWatchSnapshot(
  fleet: ScriptedPeerFleet,
  seconds: number,
  setting = 'fixed:timeout=4s',
  observers: readonly string[] = [''],
): Promise<WatchSnapshot> {
  const settings = await loadDetectorSpecNeighbours(setting, INTERVAL_MS);
  const history = new WatchEventHistory(24 * HOUR);
  const now = seconds * INTERVAL_MS;
  const listening = observers.map((observer) => {
    const where = observer === '' ? '' : `→ ${observer}`;
    const watch = new HeartbeatWatcher({ settings, interval: INTERVAL_MS, startedAt: STARTED_AT }, [
      {
        event: (event) => history.add(event, where),
      },
    ]);
    feedHeartbeats(watch, fleet, seconds);
    watch.expire(now);
    return { where, watch, now };
  });
  return takeWatchSnapshot(listening, {
    title: 'flatline watch',
    note: 'recording to .flatline/watch',
    now: STARTED_AT + now,
    since: STARTED_AT,
    inUse: 'current',
    events: history.shown,
    totals: `last 24 hours: ${history.totals(STARTED_AT + now)}`,
    hint: 'Start a sender.',
    leaving: 'stops the watch',
  });
}

function feedHeartbeats(watch: HeartbeatWatcher, fleet: ScriptedPeerFleet, seconds: number): void {
  const names = Object.keys(fleet);
  const lives = names.map(() => ({ seq: 0, incarnation: 0 }));
  for (let second = 0; second < seconds; second++) {
    names.forEach((peer, i) => {
      const life = lives[i]!;
      const beat = fleet[peer]!(second);
      if (beat === 'is new') Object.assign(life, { seq: 0, incarnation: life.incarnation + 1 });
      life.seq++;
      const at = INTERVAL_MS * (second + i / names.length);
      if (beat !== 'is lost') watch.heartbeat({ peer, at, sentAt: at, numbered: true, ...life });
    });
    watch.expire(INTERVAL_MS * (second + 1));
  }
}
