/** Warns of a turn that computes for so long that it would delay heartbeats in a live run. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { addContextSwitch } from './current.ts';

/** Well above a garbage collection or the first use of TLS, which are no fault of the program. */
const MAX_TURN_CPU_TIME_MS: Ms = 500;
/** Reading the CPU time is a system call, so short turns share a sample. */
const MAX_SAMPLE_AGE_MS: Ms = 20;

const readRealClock = performance.now.bind(performance);
const readCpuUsage = process.cpuUsage;

let sampledAt: Ms = Number.NEGATIVE_INFINITY;
let sample: NodeJS.CpuUsage | undefined;
let isExcused = false;

/** Exempts the present turn, as when modules load in it. */
export function excuseComputingTime(): void {
  isExcused = true;
}

export function isTurnExcused(): boolean {
  return isExcused;
}

export function installComputingTimeWarning(): void {
  addContextSwitch({
    enter() {
      isExcused = false;
      const now = readRealClock();
      if (now - sampledAt < MAX_SAMPLE_AGE_MS) return;
      sampledAt = now;
      sample = readCpuUsage();
    },
    leave({ host, warnings }) {
      if (isExcused || readRealClock() - sampledAt < MAX_TURN_CPU_TIME_MS) return;
      const { user, system } = readCpuUsage(sample);
      if ((user + system) / 1000 < MAX_TURN_CPU_TIME_MS) return;
      warnings.add(
        `${host.name} computes for more than ${MAX_TURN_CPU_TIME_MS} ms at once, which takes no virtual time ` +
          'but can delay heartbeats in a live run',
      );
    },
  });
}
