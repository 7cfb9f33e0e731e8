/** Allows only one `flatline watch` process per directory, and shows its followers that it still runs. */
import { existsSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms } from '../../../base/model/cluster.ts';
import { lockDirectory } from '../../../base/util/directory-lock.ts';

/** An empty file, whose modification time shows when the watch last ran. */
export const WATCH_LOCK_FILE = 'watch.lock';
/** Followers take a watch for stopped if it has not written for this long. A judgement call. */
export const MAX_OWNER_IDLE_MS: Ms = 30_000;
export const LOCK_RENEWAL_INTERVAL_MS: Ms = MAX_OWNER_IDLE_MS / 3;

export class WatchFolderLock {
  readonly #path: string;
  readonly #unlock: () => void;

  /**
   * Creates the directory and takes the lock.
   * @param now in ms since 1970
   * @throws if another watch is recording to the directory
   */
  constructor(folder: string, now: number) {
    this.#unlock = lockDirectory(folder, 'watch');
    this.#path = join(folder, WATCH_LOCK_FILE);
    writeFileSync(this.#path, '');
    this.renew(now);
  }

  renew(now: number): void {
    if (existsSync(this.#path)) utimesSync(this.#path, now / 1000, now / 1000);
  }

  release(): void {
    rmSync(this.#path, { force: true });
    this.#unlock();
  }
}
