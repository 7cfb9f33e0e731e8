/** Reads /proc, which only Linux has. Elsewhere, every file is empty and every list too. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isLinux } from './operating-system.ts';

/** Linux fixes USER_HZ at 100. */
export const CLOCK_TICK_MS = 10;
const SOCKET_LINK = /^socket:\[(\d+)\]$/;

export interface ProcessStatus {
  readonly pid: number;
  readonly group: number;
  /** In clock ticks since the machine started. It tells apart processes that had the same ID. */
  readonly startedAt: number;
  /** The CPU time of the process, and that of its children that have exited, in clock ticks. */
  readonly ownTicks: number;
  readonly childTicks: number;
}

/** Returns whether this host has /proc. Without it, what is read there must be reported as not measured. */
export function hasProcFiles(): boolean {
  return isLinux() && existsSync(toProcPath('self'));
}

export function toProcPath(path: string): string {
  return `/proc/${path}`;
}

/** Like `readProcFile`, for the files that take the kernel some milliseconds. */
export async function readProcFileAsync(path: string): Promise<string> {
  return isLinux() ? readFile(toProcPath(path), 'latin1').catch(() => '') : '';
}

/** Returns an empty string if the process has exited. */
export function readProcFile(path: string): string {
  if (!isLinux()) return '';
  try {
    return readFileSync(toProcPath(path), 'latin1');
  } catch {
    return '';
  }
}

export function readProcLink(path: string): string | undefined {
  if (!isLinux()) return undefined;
  try {
    return readlinkSync(toProcPath(path));
  } catch {
    return undefined;
  }
}

function listNumberedEntries(path: string): number[] {
  if (!isLinux()) return [];
  try {
    return readdirSync(toProcPath(path)).map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
}

export function listAllProcesses(): number[] {
  return listNumberedEntries('');
}

export function listThreads(pid: number): number[] {
  return listNumberedEntries(`${pid}/task`);
}

export function listDescendants(pid: number): number[] {
  return listThreads(pid)
    .flatMap((thread) => readProcFile(`${pid}/task/${thread}/children`).match(/\d+/g) ?? [])
    .flatMap((child) => [Number(child), ...listDescendants(Number(child))]);
}

export function readProcessStatus(pid: number): ProcessStatus | undefined {
  const stat = readProcFile(`${pid}/stat`);
  if (stat === '') return undefined;
  // The program's name is in parentheses and can contain spaces. proc(5) numbers the field after it 3.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const readField = (number: number): number => Number(fields[number - 3]);
  return {
    pid,
    group: readField(5),
    startedAt: readField(22),
    ownTicks: readField(14) + readField(15),
    childTicks: readField(16) + readField(17),
  };
}

export function listSocketInodes(pid: number): number[] {
  return listNumberedEntries(`${pid}/fd`).flatMap((descriptor) => {
    const match = SOCKET_LINK.exec(readProcLink(`${pid}/fd/${descriptor}`) ?? '');
    return match ? Number(match[1]) : [];
  });
}
