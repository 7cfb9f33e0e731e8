/** `events.jsonl` in the folder of a watch: one event per line, for totals on the screen, the letter, and tools of your own. */
import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  readSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Ms } from '../../base/model.ts';
import type { FlatlineError } from '../../base/util/errors.ts';
import { sizeOf, writeFiles } from '../../base/util/files.ts';
import { DAY } from '../../base/util/units.ts';
import type { WatchEvent, What } from './peer.ts';

export const EVENTS_FILE = 'events.jsonl';
/** Events are kept for a year, and never more than so many bytes: half a million events. */
const KEPT: Ms = 365 * DAY;
const MOST_BYTES = 50_000_000;

interface EventLine {
  readonly time: string;
  readonly peer: string;
  readonly event: What;
  readonly silence_s?: number;
  readonly left_s?: number;
  readonly lost?: number;
  readonly text?: string;
}

export function eventAsJson({ at, peer, what, silence, left, missing, text }: WatchEvent): string {
  const seconds = (ms: Ms): number => Number((ms / 1000).toFixed(3));
  const line: EventLine = {
    time: new Date(at).toISOString(),
    peer,
    event: what,
    ...(text !== undefined
      ? { text }
      : { silence_s: seconds(silence), left_s: seconds(left), lost: missing }),
  };
  return JSON.stringify(line);
}

/** Writes all of them or none, so that the file has only whole lines. Only the watch of the folder writes there. */
export function appendEvents(folder: string, events: readonly WatchEvent[]): void {
  if (events.length === 0) return;
  const path = join(folder, EVENTS_FILE);
  const file = openSync(path, 'a+');
  try {
    const size = endLastLine(file);
    try {
      appendFileSync(file, events.map((event) => `${eventAsJson(event)}\n`).join(''));
    } catch (error) {
      ftruncateSync(file, size);
      throw error;
    }
  } finally {
    closeSync(file);
  }
  if (sizeOf(path) > MOST_BYTES) deleteOldEvents(folder, events.at(-1)!.at);
}

/** Removes what a power failure has left of the last line. Returns the size of the file. */
function endLastLine(file: number): number {
  const { size } = fstatSync(file);
  const last = Buffer.alloc(1);
  if (size === 0 || (readSync(file, last, 0, 1, size - 1) === 1 && last.toString() === '\n')) return size;
  if (last.toString() === '}') appendFileSync(file, '\n');
  else ftruncateSync(file, readFileSync(file).lastIndexOf('\n') + 1);
  return fstatSync(file).size;
}

/** The events of a watch, also of one that is going on, in order. @param since in ms since 1970 */
export function readEvents(folder: string, since = 0): WatchEvent[] {
  return linesSince(folder, since).flatMap((line) => {
    try {
      // in files of version 0.2, a full disk can have cut off a line, and the next one follows at once
      const whole = line.slice(line.lastIndexOf(START));
      const { time, peer, event, silence_s = 0, left_s = 0, lost = 0, text } = JSON.parse(whole) as EventLine;
      const silences = { silence: 1000 * silence_s, left: 1000 * left_s, missing: lost };
      return [{ what: event, peer, at: Date.parse(time), ...silences, ...(text !== undefined && { text }) }];
    } catch {
      // a kill has cut it off
      return [];
    }
  });
}

/** On a full disk, they stay until the next time. @param now in ms since 1970 */
export function deleteOldEvents(folder: string, now: number): void {
  const path = join(folder, EVENTS_FILE);
  if (!existsSync(path)) return;
  const isLarge = sizeOf(path) > MOST_BYTES;
  const all = linesSince(folder, 0);
  const kept = linesSince(folder, now - KEPT).slice(isLarge ? all.length >> 1 : 0);
  if (kept.length === all.length) return;
  try {
    writeFiles(folder, { [EVENTS_FILE]: kept.map((line) => `${line}\n`).join('') });
  } catch (error) {
    if ((error as FlatlineError).code !== 'disk-full') throw error;
  }
}

const START = '{"time":"';

function linesSince(folder: string, since: number): string[] {
  const path = join(folder, EVENTS_FILE);
  if (!existsSync(path)) return [];
  const first = `${START}${new Date(since).toISOString()}`;
  return readFileSync(path, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && line >= first);
}
