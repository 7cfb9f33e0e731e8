/** Drives the real watch, with the chores of its command, through random trouble of its peers and of itself. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import type { Ms } from '../../base/model.ts';
import { Rng } from '../../base/stats/random.ts';
import { DAY, wholeMicroseconds } from '../../base/util/units.ts';
import type { WatchEvent } from '../../judge/watch/peer.ts';
import { earlierWatch } from '../../judge/watch/recall.ts';
import { WatchSession } from '../../judge/watch/session.ts';
import { settingsAround } from '../../judge/watch/settings.ts';

type Trouble = 'stop' | 'kill' | 'pause' | 'clock' | 'no disk';

interface TroubledWatch {
  readonly seed: number;
  readonly detector: string;
  readonly troubles: readonly Trouble[];
  readonly peers?: number;
  readonly length?: Ms;
  /** Mean time between two troubles. */
  readonly calm?: Ms;
  readonly forget?: Ms;
}

interface Arrival {
  readonly peer: string;
  readonly seq: number;
  readonly sentAt: Ms;
  readonly at: Ms;
}

const SECOND: Ms = 1000;
const TICK: Ms = 250;
export const MIDNIGHT = Date.UTC(2026, 11, 25);

/** A heartbeat a second, with silences, crashes and restarts. In order. */
function arrivals(random: Rng, peers: number, length: Ms): Arrival[] {
  const all: Arrival[] = [];
  for (let i = 0; i < peers; i++) {
    let seq = 0;
    let silent = 0;
    for (let sentAt = SECOND * random.float(); sentAt < length; sentAt += SECOND, seq++) {
      // a watch has its own word for silences of a new peer
      const luck = silent > 0 || sentAt < 30 * SECOND ? 1 : random.float();
      if (luck < 0.03) silent = 1 + Math.floor(8 * random.float());
      else if (luck < 0.036) silent = Math.floor(90 * random.float());
      if (luck < 0.004) seq = -silent;
      if (silent-- > 0) continue;
      all.push({ peer: `db${i}`, seq, sentAt, at: sentAt + 40 * random.float() });
    }
  }
  return all.sort((a, b) => a.at - b.at);
}

/** The run crosses midnight. Returns all that the watches have told, and the last one, which was stopped. */
export async function troubledWatch(folder: string, how: TroubledWatch) {
  const {
    seed,
    detector,
    troubles,
    peers = 3,
    length = 400 * SECOND,
    calm = 40 * SECOND,
    forget = DAY,
  } = how;
  const random = new Rng(seed, 'troubled watch');
  const settings = await settingsAround(detector, SECOND);
  const coming = arrivals(random, peers, length);
  const told: WatchEvent[] = [];
  /** Time 0 by the clock of the machine. */
  let date = MIDNIGHT - Math.round(length * random.float());
  let now = 0;
  let next = 0;
  const start = () => {
    const earlier = earlierWatch(folder, date + now, forget);
    const ahead = date - earlier.startedAt;
    const time = (at: Ms): Ms => wholeMicroseconds(at + ahead);
    const limits = { keep: 30 * DAY, most: 1e9, forget };
    const listeners = [{ event: (event: WatchEvent) => void told.push(event) }];
    const session = new WatchSession(
      {
        settings,
        interval: SECOND,
        setting: { detector },
        clock: 'own',
        origin: 0,
        folder,
        earlier,
        listeners,
        ...limits,
      },
      time(now),
    );
    now += TICK;
    session.listens(time(now));
    while (next < coming.length && coming[next]!.at < now) next++;
    return { session, time };
  };
  let { session, time } = start();
  const hear = (notBefore: Ms): void => {
    for (; next < coming.length && coming[next]!.at <= now; next++) {
      const { at, ...fields } = coming[next]!;
      session.heard(fields, fields.peer, time(Math.max(at, notBefore)));
    }
  };
  const run = (span: Ms): void => {
    for (const until = Math.min(now + span, length); now < until; ) {
      now += TICK;
      hear(0);
      session.watch.expire(time(now));
      if (now % (10 * SECOND) === 0) session.save();
      if (now % SECOND !== 0) continue;
      session.dateIs(time(now), date + now);
      session.saveNews();
    }
  };
  const some = (most: Ms): Ms => TICK * Math.ceil((most * random.float() ** 2) / TICK);
  const setClock = (by: Ms): void => {
    date += by;
    session.dateIs(time(now), date + now);
  };
  run(30 * SECOND);
  while (now < length - 60 * SECOND) {
    const trouble = troubles[Math.floor(troubles.length * random.float())];
    if (trouble === 'stop' || trouble === 'kill') {
      if (trouble === 'stop') session.end(time(now));
      now += some(30 * SECOND);
      ({ session, time } = start());
    } else if (trouble === 'pause') {
      const from = now;
      now += some(10 * SECOND);
      session.paused(time(from), time(now));
      hear(now);
    } else if (trouble === 'clock')
      setClock((random.float() < 0.5 ? -1 : 1) * (2 * SECOND + some(300 * SECOND)));
    else if (trouble === 'no disk') {
      // an open file would go on, but a new one begins when the clock is set
      setClock(2 * SECOND);
      renameSync(folder, `${folder}-away`);
      writeFileSync(folder, 'no folder');
      run(2 * SECOND + some(40 * SECOND));
      rmSync(folder);
      renameSync(`${folder}-away`, folder);
      run(20 * SECOND);
    }
    run(some(3 * calm));
  }
  run(length);
  session.end(time(now));
  return { told, watch: session.watch, settings };
}
