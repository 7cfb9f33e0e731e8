/** Ends a trial of a connection system as a crash, if a program loops forever or fills the memory. */
import type { Ms } from '../../../base/model/cluster.ts';
import { getNodeRole } from '../../../base/watching.ts';
import { roleThrewError } from '../connection/role-errors.ts';
import { getTestedSystem } from '../connection/tested-system.ts';
import { parseProgramCallSite } from '../event-log/call-stack.ts';
import {
  describeExceededLimit,
  type ExceededLimit,
  MAX_START_GROWTH_BYTES,
  MAX_TURN_CPU_TIME_MS,
} from '../runaway-limits.ts';
import { captureCallSite } from './runtime/call-site.ts';
import { excuseComputingTime, isTurnExcused } from './runtime/computing-time.ts';
import { getCurrentProcess, leaveProcess } from './runtime/current.ts';
import { MemoryLimit } from './runtime/memory-limit.ts';
import type { VirtualProcess } from './runtime/process.ts';
import { armWatchdog, disarmWatchdog } from './runtime/watchdog-thread.ts';
import type { ProgramSimulation } from './simulation.ts';

// The following numbers are judgement calls.
/** A live run also gives a role 30 s to start. */
const MAX_START_CPU_TIME_MS: Ms = 30_000;
/** A loop of promises or ticks is often interrupted between two of its callbacks, where it has no frame. */
const MAX_FRAME_SEARCH_CPU_TIME_MS: Ms = 1000;
const MAX_GROWTH_BYTES = 768 * 2 ** 20;
const STEPS_PER_MEMORY_CHECK = 64;
/** The frame of the inspector, which lies between the interrupted code and the guard. */
const INTERRUPT_FRAME = /^ {4}at <anonymous>:\d+:\d+\n/m;

export class ResourceGuard {
  readonly #simulation: ProgramSimulation;
  #memory: MemoryLimit;
  #steps = 0;
  /** The watchdog can interrupt the guard itself. */
  #isChecking = false;

  constructor(simulation: ProgramSimulation) {
    this.#simulation = simulation;
    this.#memory = this.#limitMemory(MAX_START_GROWTH_BYTES);
    simulation.defer(disarmWatchdog);
    // The watchdog sees only resident memory, which lacks the Buffers that were never written to.
    simulation.watchSteps(() => {
      if (++this.#steps % STEPS_PER_MEMORY_CHECK === 0) this.#check(0);
    });
  }

  /** From time 0 on, only the memory that programs add to that of their start counts. */
  begin(): void {
    this.#memory = this.#limitMemory(MAX_GROWTH_BYTES);
  }

  #limitMemory(maxBytes: number): MemoryLimit {
    const limit = new MemoryLimit(maxBytes);
    armWatchdog({
      turnCpuTime: MAX_TURN_CPU_TIME_MS,
      residentBytes: limit.suspiciousResidentBytes,
      onInterrupt: (turnCpuTime) => this.#check(turnCpuTime),
    });
    return limit;
  }

  #check(turnCpuTime: Ms): void {
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      this.#checkMemory();
      this.#checkTurn(turnCpuTime);
    } finally {
      this.#isChecking = false;
    }
  }

  #checkMemory(): void {
    const excess = this.#memory.check();
    if (excess) this.#crash(excess.owner, { kind: 'memory', bytes: excess.limitBytes }, excess.frame ?? '');
  }

  #checkTurn(cpuTime: Ms): void {
    const owner = getCurrentProcess();
    if (!owner) return;
    const isStarting = !this.#simulation.hasBegun || owner.monotonicTime === 0 || isTurnExcused();
    const limit = isStarting ? MAX_START_CPU_TIME_MS : MAX_TURN_CPU_TIME_MS;
    if (cpuTime <= limit) return;
    const stack = String(captureCallSite().stack).replace(INTERRUPT_FRAME, '');
    if (!parseProgramCallSite(stack) && cpuTime < limit + MAX_FRAME_SEARCH_CPU_TIME_MS) return;
    this.#crash(owner, { kind: 'cpu-time', length: limit }, stack);
  }

  #crash(owner: VirtualProcess, limit: ExceededLimit, stack: string): never {
    const simulation = this.#simulation;
    const running = getCurrentProcess();
    // The crash says more than a warning about a long turn.
    excuseComputingTime();
    if (running) leaveProcess(running);
    const node = owner.host.name;
    const error = { message: describeExceededLimit(limit), stack };
    owner.observer?.recordUncaughtError(error);
    const crash = roleThrewError(
      { file: getTestedSystem(simulation.plan).file, role: getNodeRole(node) },
      error,
    );
    if (simulation.hasBegun) simulation.endEarly({ ...crash.toEarlyEnd(node), limit: limit.kind });
    else simulation.fail(crash);
    return simulation.abandon();
  }
}
