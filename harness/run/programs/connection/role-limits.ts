/** Notices that the process of a live role loops forever or fills the memory. Only Linux shows that. */
import type { Ms } from '../../../base/model/cluster.ts';
import { CLOCK_TICK_MS, readProcessStatus, readProcFile } from '../../../base/platform/proc.ts';
import { type ExceededLimit, MAX_START_GROWTH_BYTES, MAX_TURN_CPU_TIME_MS } from '../runaway-limits.ts';

/** Higher than in virtual time, because resident memory includes garbage. A judgement call. */
const MAX_RESIDENT_GROWTH_BYTES = 2 * 2 ** 30;
const RESIDENT_KIBIBYTES = /^VmRSS:\s*(\d+)/m;

export interface RoleResources {
  readonly cpuTime: Ms;
  readonly residentBytes: number;
}

/** Returns zeros if the process has exited, or the host has no /proc. */
export function readRoleResources(pid: number): RoleResources {
  return {
    cpuTime: CLOCK_TICK_MS * (readProcessStatus(pid)?.ownTicks ?? 0),
    residentBytes: 1024 * Number(RESIDENT_KIBIBYTES.exec(readProcFile(`${pid}/status`))?.[1] ?? 0),
  };
}

export class RoleLimits {
  readonly #readUsage: () => RoleResources;
  /** Undefined while the role starts. */
  #baselineBytes: number | undefined;
  #cpuTimeAtAnswer: Ms = 0;
  #silence: Ms = 0;

  constructor(readUsage: () => RoleResources) {
    this.#readUsage = readUsage;
  }

  /** Call this at each report of the role. The first one ends its start, which may compute for long. */
  endStart(): void {
    if (this.#baselineBytes !== undefined) return;
    const { cpuTime, residentBytes } = this.#readUsage();
    this.#baselineBytes = residentBytes;
    this.#cpuTimeAtAnswer = cpuTime;
  }

  /** @param silence the time for which the process has owed an answer */
  check(silence: Ms): ExceededLimit | undefined {
    const { cpuTime, residentBytes } = this.#readUsage();
    const isStarting = this.#baselineBytes === undefined;
    const bytes = isStarting ? MAX_START_GROWTH_BYTES : MAX_RESIDENT_GROWTH_BYTES;
    if (residentBytes - (this.#baselineBytes ?? 0) > bytes) return { kind: 'memory', bytes };
    // Silence grows with each check until an answer comes.
    if (silence <= Math.max(0, this.#silence)) this.#cpuTimeAtAnswer = cpuTime;
    this.#silence = silence;
    // The CPU time includes other threads, and the silence includes the wait for a core.
    const computed = Math.min(silence, cpuTime - this.#cpuTimeAtAnswer);
    if (isStarting || computed <= MAX_TURN_CPU_TIME_MS) return undefined;
    return { kind: 'cpu-time', length: MAX_TURN_CPU_TIME_MS };
  }
}
