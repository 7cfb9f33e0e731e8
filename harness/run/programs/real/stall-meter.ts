/** Records the stalls of the host during a trial of a real cluster. */
import { join } from 'node:path';
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import { JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import { HARNESS_JOURNAL_FILE } from '../../../trace/live-trial.ts';
import { readThreadTimes, type ThreadTimes } from '../connection/command/meter.ts';

const SAMPLE_PERIOD_MS: Ms = 100;
/** Listing the processes costs more than reading their times. */
const SAMPLES_PER_LISTING = 10;
const MIN_RECORDED_STALL_MS: Ms = 5;

/**
 * Measures how late the timers of this process are, which reads the logs, and how long the threads of the nodes
 * wait for a core. The longer of the two is the lag of a sample.
 */
export class HostStallMeter {
  readonly #journal: JournalWriter;
  readonly #clock: Clock;
  readonly #listProcesses: () => number[];
  #processes: number[] = [];
  #threads = new Map<number, ThreadTimes>();
  #samples = 0;
  #due: Ms;
  #cancel: (() => void) | undefined;

  /** @param folder the trial's directory */
  constructor(folder: string, clock: Clock, listProcesses: () => number[]) {
    this.#journal = new JournalWriter(join(folder, HARNESS_JOURNAL_FILE));
    this.#clock = clock;
    this.#listProcesses = listProcesses;
    this.#due = clock.now();
    this.#samplePeriodically();
  }

  /** Takes a last sample, because the trial may end during a stall. */
  stop(): void {
    if (!this.#cancel) return;
    this.#cancel();
    this.#cancel = undefined;
    this.#sample();
    this.#journal.close();
  }

  #samplePeriodically(): void {
    this.#sample();
    this.#cancel = this.#clock.at(this.#due, () => this.#samplePeriodically());
  }

  #sample(): void {
    const now = this.#clock.now();
    if (this.#samples++ % SAMPLES_PER_LISTING === 0) this.#processes = this.#listProcesses();
    const threads = new Map(this.#processes.flatMap(readThreadTimes));
    const waits = [...threads].map(
      ([thread, { waiting }]) => waiting - (this.#threads.get(thread)?.waiting ?? waiting),
    );
    const lag = Math.max(now - this.#due, ...waits);
    this.#threads = threads;
    this.#due = now + SAMPLE_PERIOD_MS;
    if (lag < MIN_RECORDED_STALL_MS) return;
    try {
      this.#journal.write({ kind: RECORD_KIND.lag, at: now, other: lag });
    } catch {
      // The disk is full. The journals of the nodes report that too, which ends the trial.
    }
  }
}
