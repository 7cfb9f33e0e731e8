/** Looks at what another watch records, such as the one beside another node. It is as new as what that watch has saved. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms, NodeId } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { DAY } from '../../base/util/units.ts';
import { TraceFile } from '../../trace/read.ts';
import type { About } from '../../trace/trace.ts';
import { EVENTS_FILE, readEvents } from './events.ts';
import { FRESH, LOCK_FILE } from './lock.ts';
import type { WatchEvent } from './peer.ts';
import { earlierWatch, recall, suspectedIn } from './recall.ts';
import { tracesOfDays } from './rolling-trace.ts';
import { Watch, type WatchSetup } from './watch.ts';

/** Heartbeats for which it waits a millisecond before it reads them again: that takes a tenth of this time. */
const WAIT = 40;

/** Whether a watch has recorded into this folder. */
export function isRecording(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true && tracesOfDays(path).length > 0;
}

/** Of a folder that has one. */
export function aboutRecording(folder: string): About {
  const file = new TraceFile(newestTrace(folder)!);
  file.close();
  return file.about;
}

export class WatchedRecording {
  readonly folder: string;
  readonly #setup: Omit<WatchSetup, 'startedAt'>;
  #watch: Watch | undefined;
  /** Until when it has saved what it heard, on the clock of the watch: nothing is known of the time after that. */
  heardUntil: Ms = 0;
  /** Peers that it suspects, with the date of their last heartbeats. It says so at once, and saves heartbeats later. */
  suspected: ReadonlyMap<NodeId, number> = new Map();
  /** In ms since 1970. */
  savedAt = 0;
  /** Its watch has ended or hangs, so nobody knows how its peers are. */
  isOver = false;
  #size = 0;
  /** Whether there is something to read, and from when on, in ms since 1970. */
  #isNew = false;
  #readAgain = 0;
  #toldUntil: number;

  /** @param since in ms since 1970; earlier events are no news */
  constructor(folder: string, setup: Omit<WatchSetup, 'startedAt'>, since: number) {
    this.folder = folder;
    this.#setup = setup;
    this.#toldUntil = since;
  }

  /** Undefined before the first update. */
  get watch(): Watch | undefined {
    return this.#watch;
  }

  /** Reads what was saved since the last call, and returns new events. @param date in ms since 1970 */
  update(date: number): WatchEvent[] {
    const files = [newestTrace(this.folder) ?? [], join(this.folder, EVENTS_FILE)]
      .flat()
      .flatMap((path) => statSync(path, { throwIfNoEntry: false }) ?? []);
    const savedAt = Math.max(this.savedAt, ...files.map(({ mtimeMs }) => mtimeMs));
    // two changes can have the same time
    const size = sumBy(files, (one) => one.size);
    const change = this.#signOfLife(date, savedAt);
    // of a folder that is gone, what was read stays
    if (files.length === 0) return change;
    let news: WatchEvent[] = [];
    if (savedAt !== this.savedAt || size !== this.#size) {
      this.savedAt = savedAt;
      this.#size = size;
      this.#isNew = true;
      news = readEvents(this.folder, this.#toldUntil).filter(({ at }) => at > this.#toldUntil);
      this.#toldUntil = news.at(-1)?.at ?? this.#toldUntil;
      this.suspected = suspectedIn(this.folder, date - DAY);
    }
    if (this.#isNew && date >= this.#readAgain) this.#read(date);
    return [...news, ...change];
  }

  /** The heartbeats that were saved so far. */
  #read(date: number): void {
    const earlier = earlierWatch(this.folder, date, DAY);
    const { startedAt, recording, suspected } = earlier;
    const watch = new Watch({ ...this.#setup, startedAt }, []);
    recall(watch, earlier);
    this.heardUntil = recording?.end ?? 0;
    for (const [peer, last] of suspected) watch.lastHeard(peer, last);
    watch.expire(this.heardUntil);
    this.#watch = watch;
    this.#isNew = false;
    const count = sumBy(watch.peers.values(), ({ heard }) => heard);
    this.#readAgain = date + count / WAIT;
  }

  /** Says so when there is none any more, or again. */
  #signOfLife(date: number, savedAt: number): WatchEvent[] {
    const renewed = statSync(join(this.folder, LOCK_FILE), { throwIfNoEntry: false })?.mtimeMs ?? 0;
    const isOver = date - Math.max(savedAt, renewed) > FRESH;
    if (isOver === this.isOver) return [];
    this.isOver = isOver;
    const text = isOver ? 'stopped recording: the state of its peers is unknown' : 'resumed recording';
    return [{ what: 'note', peer: 'flatline', at: date, silence: 0, left: 0, missing: 0, text }];
  }
}

function newestTrace(folder: string): string | undefined {
  return existsSync(folder) ? tracesOfDays(folder).at(-1) : undefined;
}
