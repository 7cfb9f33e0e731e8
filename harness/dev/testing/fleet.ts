/** Peers that send a heartbeat each second, heard by a watch whose clock is a number. */
import { EventHistory } from '../../../reports/watch/history.ts';
import { type Snapshot, snapshotOf } from '../../../reports/watch/snapshot.ts';
import { HOUR } from '../../base/util/units.ts';
import { settingsAround } from '../../judge/watch/settings.ts';
import { Watch } from '../../judge/watch/watch.ts';

/** Whether the heartbeat of a second arrives. A process that is `new` starts with number 1. */
export type Fate = 'comes' | 'is lost' | 'is new';

export type Fleet = Readonly<Record<string, (second: number) => Fate>>;

const STARTED = Date.parse('2026-12-24T02:50:00Z');
const INTERVAL = 1000;

export async function watched(
  fleet: Fleet,
  seconds: number,
  setting = 'fixed:timeout=4s',
  observers: readonly string[] = [''],
): Promise<Snapshot> {
  const settings = await settingsAround(setting, INTERVAL);
  const history = new EventHistory(24 * HOUR);
  const now = seconds * INTERVAL;
  const listening = observers.map((observer) => {
    const where = observer === '' ? '' : `→ ${observer}`;
    const watch = new Watch({ settings, interval: INTERVAL, startedAt: STARTED }, [
      {
        event: (event) => history.add(event, where),
      },
    ]);
    hear(watch, fleet, seconds);
    watch.expire(now);
    return { where, watch, now };
  });
  return snapshotOf(listening, {
    title: 'flatline watch',
    note: 'recording to .flatline/watch',
    now: STARTED + now,
    since: STARTED,
    inUse: 'current',
    events: history.shown,
    totals: `last 24 hours: ${history.totals(STARTED + now)}`,
    hint: 'Start a sender.',
    leaving: 'stops the watch',
  });
}

function hear(watch: Watch, fleet: Fleet, seconds: number): void {
  const names = Object.keys(fleet);
  const lives = names.map(() => ({ seq: 0, incarnation: 0 }));
  for (let second = 0; second < seconds; second++) {
    names.forEach((peer, i) => {
      const life = lives[i]!;
      const beat = fleet[peer]!(second);
      if (beat === 'is new') Object.assign(life, { seq: 0, incarnation: life.incarnation + 1 });
      life.seq++;
      const at = INTERVAL * (second + i / names.length);
      if (beat !== 'is lost') watch.heartbeat({ peer, at, sentAt: at, numbered: true, ...life });
    });
    watch.expire(INTERVAL * (second + 1));
  }
}
