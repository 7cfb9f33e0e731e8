/** One end of a connection in a live trial: its process, which crashes replace, and its overhead. */

import type { Ms, NodeId } from '../../../base/model.ts';
import { RECORD_KIND } from '../../../trace/journal.ts';
import type { LiveClock } from '../../../trace/record/clock.ts';
import type { OrphanProcessReaper } from '../live/reaper.ts';
import { EndRecorder, type EndRecorderOptions } from './end-recorder.ts';
import { buildOverheadRecords } from './overhead.ts';
import { launchRole, type RoleProcess } from './role.ts';
import type { RoleCounters } from './role-messages.ts';
import { getTestedSystem } from './tested-system.ts';

interface EndOptions extends EndRecorderOptions {
  /** The port on which the server listens, or to which the client connects. */
  readonly port: number;
  readonly reaper: OrphanProcessReaper;
}

export class ConnectionEnd {
  readonly node: NodeId;
  readonly recorder: EndRecorder;
  /** The longest unplanned delay of this end's event loop, as of the latest sample. */
  longestLag: Ms = 0;
  readonly #options: EndOptions;
  #process: RoleProcess | undefined;
  #clock: LiveClock | undefined;
  #lastCounters: RoleCounters | undefined;
  #isClosed = false;

  constructor(options: EndOptions) {
    this.#options = options;
    this.node = options.node;
    this.recorder = new EndRecorder(options);
  }

  /** The latest process. Defined once `load` has resolved. */
  get process(): RoleProcess {
    return this.#process!;
  }

  async load(): Promise<void> {
    const { plan, reaper, onFailure } = this.#options;
    const { recorder } = this;
    const opinions = recorder.createOpinions();
    const launched = await launchRole({
      file: getTestedSystem(plan).file,
      role: recorder.role,
      settings: getTestedSystem(plan).settings,
      logPath: recorder.logPath,
      reaper,
      onEvent: (event) => recorder.recordEvent(opinions, event),
      onUnmatchedDown: () => recorder.recordUnmatchedDown(),
    });
    this.#process = launched;
    recorder.opinions = opinions;
    launched.failure.catch(onFailure);
    if (this.#isClosed) await launched.stop();
  }

  start(): Promise<void> {
    return this.process.start({ host: '127.0.0.1', port: this.#options.port });
  }

  /** Starts to record, at time 0 of the clock. */
  go(clock: LiveClock): void {
    this.#clock = clock;
    this.recorder.go(clock);
  }

  /** Tells this end that a link may carry data again. */
  heal(): void {
    this.recorder.opinions.heal();
  }

  /** Reads the lag of the process, and records its overhead. */
  async sample(): Promise<void> {
    const { journal } = this.recorder;
    const counters = await this.process.readCounters();
    this.longestLag = Math.max(this.longestLag, counters.longestLag);
    if (!journal || journal !== this.recorder.journal) return;
    // Commands are not measured, and the other end alone would understate the overhead.
    if (getTestedSystem(this.#options.plan).commands.length > 0) return;
    const records = buildOverheadRecords(counters, this.#lastCounters ?? counters, this.#clock!.now());
    for (const record of records) journal.write(record);
    this.#lastCounters = counters;
  }

  /** Kills the process, after a graceful shutdown if `grace` is set. Resolves when it has exited. */
  async crash(grace?: Ms): Promise<void> {
    const journal = this.recorder.takeJournal();
    if (grace === undefined) this.process.kill();
    else {
      await this.process.stop(grace);
      journal?.write({ kind: RECORD_KIND.ended, at: this.#clock!.now() });
    }
    journal?.close();
    await this.process.ended;
  }

  async restart(): Promise<void> {
    await this.load();
    if (this.#isClosed) return;
    this.recorder.openJournal(this.#clock!.now());
    this.#lastCounters = undefined;
    await this.start();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.recorder.takeJournal()?.close();
    this.#process?.kill();
    await this.#process?.ended;
  }
}
