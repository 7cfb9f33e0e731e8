/**
 * Follows a cluster's logs during an outage measurement, to find when a node was suspected and when another
 * took over.
 */
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import { LogTimestampParser } from '../../import/log-clock.ts';
import { unwrapLogMessage } from '../../logs/read.ts';
import type { FailoverLogMilestone } from '../trace/format.ts';
import type { ShellCommandRunner } from './commands.ts';

interface ObservedMilestone extends Omit<FailoverLogMilestone, 'at' | 'log'> {
  readonly arrived: Ms;
  /** The timestamp in the log line itself, if the line has a timestamp. */
  readonly written: Ms | undefined;
}

/**
 * The delay before a log command that has exited is restarted. `kubectl logs -f` exits with its pod, and can
 * then follow the next pod.
 */
const RESTART_DELAY_MS: Ms = 1000;
/**
 * A log's timestamps are used only if they are at least this precise. If a log has only whole seconds, a
 * line's arrival time is more precise.
 */
const MAX_TIMESTAMP_RESOLUTION_MS: Ms = 1;
/**
 * A log line that is older than this on arrival keeps its own timestamp. Such a line was probably repeated by
 * a restarted log command. The value is a judgement call.
 */
const MAX_LINE_AGE_MS: Ms = 2000;
const MAX_LINE_CHARS = 300;

/** Follows one log, and collects the times at which it reports a suspicion or a failover. */
export class LogMilestoneListener {
  readonly #logIndex: number;
  readonly #system: System;
  readonly #clock: Clock;
  readonly #logClock = new LogTimestampParser();
  readonly #observed: ObservedMilestone[] = [];
  #isFormatKnown = false;
  /**
   * How far the local clock is ahead of the log's clock. The smallest difference seen is the best estimate,
   * because lines can only arrive late.
   */
  #clockOffset = Number.POSITIVE_INFINITY;
  /**
   * Whether the node has suspended failure detection, as some systems do after a pause. A crash during that
   * time takes longer to detect.
   */
  isBlind = false;

  constructor(logIndex: number, system: System, clock: Clock) {
    this.#logIndex = logIndex;
    this.#system = system;
    this.#clock = clock;
  }

  follow(command: string, commands: ShellCommandRunner, stop: AbortSignal): void {
    const child = commands.open(command, stop, (line) => this.hear(line));
    child.once('exit', () => {
      if (!stop.aborted)
        this.#clock.at(
          this.#clock.now() + RESTART_DELAY_MS,
          () => stop.aborted || this.follow(command, commands, stop),
        );
    });
  }

  hear(line: string): void {
    const arrived = this.#clock.now();
    if (!this.#isFormatKnown) this.#logClock.recognize([line]);
    const written = this.#logClock.read(line);
    this.#isFormatKnown ||= written !== undefined;
    if (written !== undefined) this.#clockOffset = Math.min(this.#clockOffset, arrived - written);
    const message = unwrapLogMessage(line);
    const add = (what: FailoverLogMilestone['what']): void =>
      void this.#observed.push({ what, arrived, written, line: line.slice(0, MAX_LINE_CHARS) });
    const { run, log } = this.#system;
    if (run?.blind?.to.test(message)) this.isBlind = false;
    else if (run?.blind?.from.test(message)) this.isBlind = true;
    const events = [...log!.read(message), ...(run?.log?.read(message) ?? [])];
    if (events.some(({ state }) => state === 'suspect')) add('noticed');
    const leads = [...(run?.leads ?? []), ...(log!.promotions ?? [])].some((pattern) =>
      pattern.test(message),
    );
    if (leads || events.some(({ state }) => state === 'failover')) add('took over');
  }

  /**
   * The suspicions and failovers so far, on the local clock. A restarted log command repeats old lines, which
   * keep their original times.
   */
  get milestones(): FailoverLogMilestone[] {
    const isExact = this.#logClock.precision <= MAX_TIMESTAMP_RESOLUTION_MS;
    return this.#observed.map(({ arrived, written, ...rest }) => {
      const loggedAt = written === undefined ? arrived : written + this.#clockOffset;
      const isOld = arrived - loggedAt > MAX_LINE_AGE_MS;
      return { ...rest, log: this.#logIndex, at: isExact || isOld ? loggedAt : arrived };
    });
  }
}
