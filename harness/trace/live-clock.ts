/** The host's monotonic clock, and a probe that detects event-loop lag and stalls in this process. */
import type { Clock, Ms } from '../base/model/cluster.ts';
import { type JournalWriter, RECORD_KIND } from './journal.ts';
import { lagCheckPeriod, lagThreshold, MIN_HOST_DELAY_MS } from './lag.ts';

/** The longest delay that a Node timer accepts. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** The host's monotonic clock. All processes of a run share its origin. */
export class LiveClock implements Clock {
  readonly #origin: bigint;

  /** @param origin time 0 in ns, from `process.hrtime.bigint()` in any process on this host */
  constructor(origin: bigint) {
    this.#origin = origin;
  }

  /** Creates a clock that shows `elapsed` at this moment. */
  static fromNow(elapsed: Ms = 0): LiveClock {
    return new LiveClock(process.hrtime.bigint() - BigInt(Math.round(1e6 * elapsed)));
  }

  /** Time 0 of this clock, in ms on the host's monotonic clock, which other processes share. */
  get origin(): Ms {
    return Number(this.#origin) / 1e6;
  }

  /**
   * Returns the time in ms, rounded to whole microseconds like all times in traces, so that a replay sees
   * exactly what live detectors saw.
   */
  now(): Ms {
    return Math.round(Number(process.hrtime.bigint() - this.#origin) / 1000) / 1000;
  }

  at(time: Ms, call: () => void): () => void {
    let timer: NodeJS.Timeout;
    const arm = (): void => {
      const wait = Math.max(0, Math.ceil(time - this.now()));
      timer = setTimeout(check, Math.min(wait, MAX_TIMEOUT_MS));
    };
    // Node.js timers can fire a fraction of a millisecond early.
    const check = (): void => {
      if (this.now() < time) arm();
      else call();
    };
    arm();
    return () => clearTimeout(timer);
  }
}

const USAGE_PERIOD_MS: Ms = 1000;

/** Records this process's event-loop lag, stalls and resource usage in a journal. */
export class LagProbe {
  readonly #clock: Clock;
  readonly #journal: Pick<JournalWriter, 'write'>;
  readonly #period: Ms;
  readonly #threshold: Ms;
  readonly #onStall: (from: Ms, until: Ms) => void;
  readonly #readSubjectTime: () => Ms;
  /** The result of `#readSubjectTime` at the last two periodic checks. */
  #subjectTimes: [earlier: Ms, latest: Ms] = [0, 0];
  /** When this process was last seen running. Undefined before `start`. */
  #lastSeen: Ms | undefined;
  #cancel: () => void = () => undefined;

  /**
   * @param onStall called when the process resumes after a stall, before it handles any other event
   * @param readSubjectTime returns the time so far in which the process ran a user's code, whose lags are its own
   */
  constructor(
    clock: Clock,
    journal: Pick<JournalWriter, 'write'>,
    interval: Ms,
    onStall: (from: Ms, until: Ms) => void,
    readSubjectTime: () => Ms = () => 0,
  ) {
    this.#readSubjectTime = readSubjectTime;
    this.#clock = clock;
    this.#journal = journal;
    this.#period = lagCheckPeriod(interval);
    this.#threshold = lagThreshold(interval);
    this.#onStall = onStall;
  }

  start(): void {
    this.#lastSeen ??= this.#clock.now();
    const subjectTime = this.#readSubjectTime();
    this.#subjectTimes = [this.#subjectTimes[1] || subjectTime, subjectTime];
    const due = this.#clock.now() + this.#period;
    this.#cancel = this.#clock.at(due, () => {
      this.checkStall(this.#clock.now());
      this.checkLag(due);
      this.start();
    });
  }

  stop(): void {
    this.#cancel();
  }

  /** Records a stall if too much time has passed since the last event. Call it before handling any event. */
  checkStall(now: Ms): void {
    if (this.#lastSeen === undefined) return;
    const from = this.#lastSeen;
    this.#lastSeen = now;
    if (now - from <= this.#period + this.#threshold) return;
    this.#journal.write({ kind: RECORD_KIND.froze, at: now, other: from });
    this.#onStall(from, now);
  }

  /** Records a lag if a timer is late. Call it when a timer that was due at `due` fires. */
  checkLag(due: Ms): void {
    const now = this.#clock.now();
    const minLag = Math.min(this.#threshold, MIN_HOST_DELAY_MS);
    if (now - due <= minLag) return;
    // The periodic check may just have fired for the same lag, so the subject's time counts from the one before.
    const bySubject = Math.min(now - due, Math.max(0, this.#readSubjectTime() - this.#subjectTimes[0]));
    const byHost = now - due - bySubject;
    if (bySubject > minLag)
      this.#journal.write({ kind: RECORD_KIND.lag, flag: 1, at: now, other: bySubject });
    if (byHost > minLag) this.#journal.write({ kind: RECORD_KIND.lag, at: now, other: byHost });
  }

  /** Records CPU time and memory in the journal every second, for as long as the process runs. */
  recordUsage(): void {
    const { user, system } = process.cpuUsage();
    const size = Math.round(process.memoryUsage.rss() / 1024);
    this.#journal.write({ kind: RECORD_KIND.usage, at: this.#clock.now(), other: user + system, size });
    this.#clock.at(this.#clock.now() + USAGE_PERIOD_MS, () => this.recordUsage());
  }
}
