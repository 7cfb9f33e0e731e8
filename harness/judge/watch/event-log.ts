/** Saves the events of a watch at once. While the disk is full, they wait in memory. */
import { hasRoom } from '../../base/util/files.ts';
import { appendEvents } from './events.ts';
import type { WatchEvent } from './peer.ts';

const MOST_WAITING = 10_000;

export class EventLog {
  readonly #folder: string;
  #waiting: WatchEvent[] = [];

  constructor(folder: string) {
    this.#folder = folder;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  add(event: WatchEvent): void {
    const count = this.#waiting.push(event);
    if (count > MOST_WAITING) this.#waiting.shift();
    if (count === 1) this.save();
  }

  /** Only if there is room: each try in vain shows half a line to whoever follows the file. */
  retry(): void {
    if (this.waiting > 0 && hasRoom(this.#folder)) this.save();
  }

  save(): void {
    try {
      appendEvents(this.#folder, this.#waiting);
      this.#waiting = [];
    } catch {
      // they wait, and `waiting` says so
    }
  }
}
