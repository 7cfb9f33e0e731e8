/** The machine of one node. Its address, its wall clock and the faults on it outlive its processes. */
import type { Ms } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { PendingTimer, StrayDatagrams } from '../../../trace/trace.ts';
import type { HostTraffic, VirtualHost } from './network/host.ts';
import { type ProcessObserver, VirtualProcess, type VirtualProcessOptions } from './runtime/process.ts';
import {
  countPendingTimers,
  type ListedTimer,
  listOneShotTimers,
  listPendingTimers,
  type TimerCounts,
} from './runtime/timers.ts';

type LaunchOptions = Omit<VirtualProcessOptions, 'host' | 'seed' | 'scheduler' | 'observer'>;

interface MachineOptions extends Pick<VirtualProcessOptions, 'host' | 'seed' | 'scheduler'> {
  sleep(length: Ms): Promise<void>;
  observeProcess?(host: VirtualHost): ProcessObserver | undefined;
}

/** Bounds the size of a trace. */
const MAX_LISTED_TIMERS = 32;

export class VirtualMachine {
  readonly host: VirtualHost;
  readonly #options: MachineOptions;
  /** The running processes, each with a promise that resolves when it has exited. */
  readonly #processes = new Map<VirtualProcess, Promise<void>>();
  readonly #warningsOfEnded = new Set<string>();
  #takenTraffic: HostTraffic = { writes: 0, payloadBytes: 0, wireBytes: 0 };
  #blocks = 0;
  #suspensions = 0;
  #powerCuts = 0;
  #wallClockOffset: Ms = 0;

  constructor(options: MachineOptions) {
    this.host = options.host;
    this.#options = options;
  }

  /** What the machine's programs did that may make the simulation differ from a live run. */
  get warnings(): string[] {
    return [
      ...this.#warningsOfEnded,
      ...[...this.#processes.keys()].flatMap(({ warnings }) => [...warnings]),
    ];
  }

  get strayDatagrams(): StrayDatagrams[] {
    const { name, strayDatagramCounts } = this.host;
    return Array.from(strayDatagramCounts, ([port, count]) => ({ node: name, port, count }));
  }

  countPendingTimers(): TimerCounts {
    const counts = [...this.#processes.keys()].map(countPendingTimers);
    return {
      timers: sumBy(counts, ({ timers }) => timers),
      intervals: sumBy(counts, ({ intervals }) => intervals),
      longTimers: sumBy(counts, ({ longTimers }) => longTimers),
    };
  }

  listPendingTimers(): ListedTimer[] {
    return [...this.#processes.keys()].flatMap(listPendingTimers);
  }

  /** Returns the oldest of the pending timers that fire once. */
  listOldestTimers(now: Ms): PendingTimer[] {
    return [...this.#processes.keys()]
      .flatMap(listOneShotTimers)
      .sort((a, b) => b.age - a.age)
      .slice(0, MAX_LISTED_TIMERS)
      .map(({ age, delay }) => ({ node: this.host.name, setAt: roundToMicroseconds(now - age), delay }));
  }

  /** Creates a process, which runs once it is given a file or other work. */
  launch(options: LaunchOptions): VirtualProcess {
    const { host, seed, scheduler } = this.#options;
    const exited = Promise.withResolvers<void>();
    const launched = new VirtualProcess({
      ...options,
      host,
      seed,
      scheduler,
      observer: this.#options.observeProcess?.(host),
      onExit: (how) => {
        this.#processes.delete(launched);
        for (const warning of launched.warnings) this.#warningsOfEnded.add(warning);
        options.onExit?.(how);
        exited.resolve();
      },
    });
    this.#processes.set(launched, exited.promise);
    launched.stepWallClock(this.#wallClockOffset);
    if (this.#blocks > 0) launched.block();
    if (this.#suspensions > 0) launched.suspend();
    return launched;
  }

  /** Stops the event loops of all processes, until `unblock` has been called as often. */
  block(): void {
    if (this.#blocks++ === 0) for (const running of this.#processes.keys()) running.block();
  }

  unblock(): void {
    if (--this.#blocks === 0) for (const running of this.#processes.keys()) running.unblock();
  }

  /** Puts the machine to sleep, until `resume` has been called as often. It keeps its connections. */
  suspend(): void {
    this.cutPower();
    if (this.#suspensions++ === 0) for (const running of this.#processes.keys()) running.suspend();
  }

  resume(): void {
    this.restorePower();
    if (--this.#suspensions === 0) for (const running of this.#processes.keys()) running.resume();
  }

  /** Keeps the kernel from sending and answering, until `restorePower` has been called as often. */
  cutPower(): void {
    if (this.#powerCuts++ === 0) this.host.setPowered(false);
  }

  restorePower(): void {
    if (--this.#powerCuts === 0) this.host.setPowered(true);
  }

  stepWallClock(by: Ms): void {
    this.#wallClockOffset += by;
    for (const running of this.#processes.keys()) running.stepWallClock(by);
  }

  /** Returns what the machine has sent since the previous call. */
  takeTraffic(): HostTraffic {
    const before = this.#takenTraffic;
    const total = { ...this.host.traffic };
    this.#takenTraffic = total;
    return {
      writes: total.writes - before.writes,
      payloadBytes: total.payloadBytes - before.payloadBytes,
      wireBytes: total.wireBytes - before.wireBytes,
    };
  }

  /**
   * Ends all processes. Resolves when they have exited.
   * @param ask first asks a process to exit, if `grace` is set (default: sends SIGTERM)
   */
  async stop(grace?: Ms, ask = (running: VirtualProcess): void => running.signal('SIGTERM')): Promise<void> {
    const stopping = [...this.#processes.keys()];
    const exited = Promise.all(this.#processes.values());
    if (grace !== undefined) {
      for (const running of stopping) ask(running);
      await Promise.race([exited, this.#options.sleep(grace)]);
    }
    for (const running of stopping) running.kill();
    await exited;
  }
}
