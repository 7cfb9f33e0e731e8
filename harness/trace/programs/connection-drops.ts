/** The files in which a running trial of a connection system lists the calls of `down()`, and notices. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import type { RoleNotice } from '../../base/notice.ts';
import type { ConnectionDrop, PlannedClose, UnmatchedDown } from '../trace.ts';

const DROPS_FILE = 'drops.jsonl';
const PLANNED_CLOSES_FILE = 'planned-closes.jsonl';
const UNMATCHED_DOWNS_FILE = 'unmatched-downs.jsonl';
const NOTICES_FILE = 'notices.jsonl';

export function appendConnectionDrop(folder: string, drop: ConnectionDrop): void {
  appendFileSync(join(folder, DROPS_FILE), `${JSON.stringify(drop)}\n`);
}

export function appendPlannedClose(folder: string, close: PlannedClose): void {
  appendFileSync(join(folder, PLANNED_CLOSES_FILE), `${JSON.stringify(close)}\n`);
}

export function appendUnmatchedDown(folder: string, call: UnmatchedDown): void {
  appendFileSync(join(folder, UNMATCHED_DOWNS_FILE), `${JSON.stringify(call)}\n`);
}

export function appendRoleNotice(folder: string, notice: RoleNotice): void {
  appendFileSync(join(folder, NOTICES_FILE), `${JSON.stringify(notice)}\n`);
}

export function readRoleNotices(folder: string): RoleNotice[] {
  return readJsonLines(join(folder, NOTICES_FILE));
}

export function readConnectionDrops(folder: string): ConnectionDrop[] {
  return readRecords(join(folder, DROPS_FILE));
}

export function readPlannedCloses(folder: string): PlannedClose[] {
  return readRecords(join(folder, PLANNED_CLOSES_FILE));
}

export function readUnmatchedDowns(folder: string): UnmatchedDown[] {
  return readRecords(join(folder, UNMATCHED_DOWNS_FILE));
}

/** Returns the records in the order of their times. */
function readRecords<Timed extends { readonly at: Ms }>(file: string): Timed[] {
  return readJsonLines<Timed>(file).sort((a, b) => a.at - b.at);
}

/** A last line that a kill cut off is ignored. */
function readJsonLines<Value>(file: string): Value[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Value);
}
