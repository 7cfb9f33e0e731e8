/** Hears from the logs of a cluster when somebody was suspected, and when another one took over. */
import type { Clock, Ms } from '../../base/model.ts';
import { messageOf } from '../../catalogue/systems/logs/read.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { LogClock } from '../../trace/import/log-clock.ts';
import type { Milestone } from '../../trace/outage/format.ts';
import type { Commands } from './commands.ts';

interface Heard extends Omit<Milestone, 'at' | 'log'> {
  readonly arrived: Ms;
  /** What the line says itself. */
  readonly written: Ms | undefined;
}

/** `kubectl logs -f` ends with its pod, and can follow the next one. */
const AGAIN: Ms = 1000;
/** Logs without fractions of a second say less than their arrival. */
const EXACT: Ms = 1;
/** Lines that are older when they arrive were written before somebody followed the log again. */
const OLD: Ms = 2000;
const LONGEST_LINE = 300;

export class LogListener {
  readonly #log: number;
  readonly #system: System;
  readonly #clock: Clock;
  readonly #times = new LogClock();
  readonly #heard: Heard[] = [];
  #isKnown = false;
  /** By how much the clock here is ahead of that of the log: lines can only arrive late. */
  #ahead = Number.POSITIVE_INFINITY;
  /** Some members judge nobody for a while after they stood still. A crash in that time takes longer. */
  isBlind = false;

  constructor(log: number, system: System, clock: Clock) {
    this.#log = log;
    this.#system = system;
    this.#clock = clock;
  }

  follow(command: string, commands: Commands, stop: AbortSignal): void {
    const child = commands.open(command, stop, (line) => this.hear(line));
    child.once('exit', () => {
      if (!stop.aborted)
        this.#clock.at(this.#clock.now() + AGAIN, () => stop.aborted || this.follow(command, commands, stop));
    });
  }

  hear(line: string): void {
    const arrived = this.#clock.now();
    if (!this.#isKnown) this.#times.recognize([line]);
    const written = this.#times.read(line);
    this.#isKnown ||= written !== undefined;
    if (written !== undefined) this.#ahead = Math.min(this.#ahead, arrived - written);
    const message = messageOf(line);
    const add = (what: Milestone['what']): void =>
      void this.#heard.push({ what, arrived, written, line: line.slice(0, LONGEST_LINE) });
    const { run, log } = this.#system;
    if (run?.blind?.to.test(message)) this.isBlind = false;
    else if (run?.blind?.from.test(message)) this.isBlind = true;
    const events = [...log!.read(message), ...(run?.log?.read(message) ?? [])];
    if (events.some(({ state }) => state === 'suspect')) add('noticed');
    const leads = run?.leads?.some((pattern) => pattern.test(message)) ?? false;
    if (leads || events.some(({ state }) => state === 'failover')) add('took over');
  }

  /** A log that is followed again repeats its old lines, but with their old times. */
  get milestones(): Milestone[] {
    const isExact = this.#times.precision <= EXACT;
    return this.#heard.map(({ arrived, written, ...rest }) => {
      const said = written === undefined ? arrived : written + this.#ahead;
      const isOld = arrived - said > OLD;
      return { ...rest, log: this.#log, at: isExact || isOld ? said : arrived };
    });
  }
}
