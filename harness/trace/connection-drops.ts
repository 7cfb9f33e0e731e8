/** The file in which a running trial of a connection system lists its dropped connections. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionDrop } from './trace.ts';

const DROPS_FILE = 'drops.jsonl';

export function appendConnectionDrop(folder: string, drop: ConnectionDrop): void {
  appendFileSync(join(folder, DROPS_FILE), `${JSON.stringify(drop)}\n`);
}

/** Returns the drops in the order of their times. A last line that a kill cut off is ignored. */
export function readConnectionDrops(folder: string): ConnectionDrop[] {
  const file = join(folder, DROPS_FILE);
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as ConnectionDrop).sort((a, b) => a.at - b.at);
}
