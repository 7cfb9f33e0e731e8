/** Breaks a cluster again and again, as its user says, while a client writes. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../base/model.ts';
import { greatest } from '../../base/stats/arrays.ts';
import type { Rng } from '../../base/stats/random.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { type JournalRecord, JournalWriter } from '../../trace/journal.ts';
import {
  type GaveUp,
  REPLICATION_GRACE,
  type RecordedTries,
  type RecordedTry,
  WRITES_JOURNAL,
} from '../../trace/outage/format.ts';
import { RunningChecksum } from '../../trace/outage/writes-journal.ts';
import { LiveClock } from '../../trace/record/clock.ts';
import { startReaper } from '../cluster/live/reaper.ts';
import { ReadBack } from '../cluster/read-back.ts';
import { WriteLoop } from '../cluster/write-loop.ts';
import { type Changes, startChanges } from './changes.ts';
import { Commands } from './commands.ts';
import { Health } from './health.ts';
import { RedirectError } from './http.ts';
import { LogListener } from './listen.ts';
import { describeMissing, missingWritesError, unreadableWritesError } from './read-back-errors.ts';
import { reasonIn } from './shell.ts';
import { type AcknowledgedWrite, hasStoredStreak } from './storage-check.ts';
import type { RunningWriter } from './writer.ts';
import { type WriterOrder, writerOf } from './writers.ts';

export interface TryOrder extends WriterOrder {
  readonly break: string;
  /** Undoes it, if it does not end by itself. */
  readonly heal?: string | undefined;
  /** Ends with 0 when the cluster is well. */
  readonly ready?: string | undefined;
  /** Settings to compare. Each is a command that comes before a try. */
  readonly before: readonly string[];
  readonly logs: readonly string[];
  readonly system?: System | undefined;
  /** For each setting. */
  readonly times: number;
  readonly pace?: Ms | undefined;
  /** For how long somebody has to be able to write until a try is over. */
  readonly calm: Ms;
  /** After that, the cluster does not recover by itself. */
  readonly limit: Ms;
  /** Set if the measurement has limits to check. It then waits for full recoveries, and also reads the writes back before each fault. */
  readonly gate?: Gate | undefined;
  /** Tries begin at a random moment of this length, because heartbeats have a rhythm too. */
  readonly spread: Ms;
  readonly random: Rng;
  /** Of the first write. Numbers of earlier measurements may still be stored. */
  readonly first: number;
  /** A new one, for the recording. */
  readonly folder: string;
  readonly stop: AbortSignal;
  say(line: string): void;
  /** Called after each try. */
  tried?(recorded: RecordedTries): void;
}

interface Gate {
  /** The longest outage that the limits accept. */
  readonly acceptedOutage: Ms;
  /** With a limit on lost writes, nothing is broken unless the writes can be read back. */
  readonly maxLost: number | undefined;
}

/** What was recorded until a command failed, or the cluster did not get well again. */
export interface EndedTries {
  readonly recorded: RecordedTries;
  readonly failure?: FlatlineError;
}

const LOOK_EVERY: Ms = 20;
const ASK_EVERY: Ms = 1000;
/** After so long, people want to know what it waits for: sooner if no write has ever succeeded, because the command may be wrong. */
const SILENCE: Ms = 30_000;
const FIRST_SILENCE: Ms = 3000;
const MOST_REASONS = 5;
/** A verdict depends on the reading, and a cluster that has just recovered can refuse one. */
const GATED_READ_ATTEMPTS = 3;
const MIN_READ_TIMEOUT: Ms = 120_000;

export async function breakAgainAndAgain(order: TryOrder): Promise<EndedTries> {
  const reaper = await startReaper();
  const commands = new Commands(reaper);
  const over = new AbortController();
  let changes: Changes | undefined;
  try {
    const writer = await writerOf(order, commands, over.signal);
    changes = await startChanges();
    return await new Stopwatch(order, { writer, commands, changes, over: over.signal }).run();
  } finally {
    over.abort();
    await commands.close();
    await changes?.close();
    await reaper.close();
  }
}

interface Tools {
  readonly writer: RunningWriter;
  readonly commands: Commands;
  readonly changes: Changes;
  readonly over: AbortSignal;
}

class Stopwatch {
  readonly #order: TryOrder;
  readonly #tools: Tools;
  readonly #clock = LiveClock.fromNow();
  readonly #journal: JournalWriter;
  readonly #readings: ReadBack;
  readonly #loop: WriteLoop;
  readonly #logs: readonly LogListener[];
  readonly #pace: Ms;
  readonly #tries: RecordedTry[] = [];
  readonly #health: Health;
  readonly #checksum = new RunningChecksum();
  #well: Ms = 0;
  #lastWriteError: unknown;
  #newestAcknowledged = 0;
  readonly #acknowledged: AcknowledgedWrite[] = [];
  /** Of this measurement, in the last reading; undefined if no reading has succeeded. */
  #newestFound: number | undefined;
  #readFailure: string | undefined;

  constructor(order: TryOrder, tools: Tools) {
    this.#order = order;
    this.#tools = tools;
    const { writer } = tools;
    this.#pace = order.pace ?? writer.pace;
    this.#journal = new JournalWriter(join(order.folder, WRITES_JOURNAL));
    const journal = {
      write: (record: JournalRecord): void => {
        this.#journal.write(record);
        this.#checksum.add(record);
      },
    };
    this.#readings = new ReadBack(journal);
    this.#logs = order.logs.map((_, i) => new LogListener(i, order.system!, this.#clock));
    const { patience, first } = order;
    this.#loop = new WriteLoop({
      clock: this.#clock,
      journal,
      first,
      pace: this.#pace,
      patience,
      atOnce: writer.atOnce,
      write: (number, stop) => writer.write(number, stop),
      done: (write, why) => {
        this.#lastWriteError = why;
        if (write.isStored) this.#newestAcknowledged = Math.max(this.#newestAcknowledged, write.seq);
        if (write.isStored) this.#acknowledged.push({ seq: write.seq, at: write.at });
        this.#health.saw(write, why);
      },
    });
    this.#health = new Health(this.#clock, this.#loop, { pace: this.#pace, calm: order.calm });
  }

  async run(): Promise<EndedTries> {
    const { logs, stop } = this.#order;
    for (const [i, log] of this.#logs.entries()) log.follow(logs[i]!, this.#tools.commands, this.#tools.over);
    this.#loop.start();
    let failure: FlatlineError | undefined;
    try {
      await this.#untilWell();
      this.#well = this.#health.back;
      await this.#tryAll();
    } catch (error) {
      // what was measured before still counts
      if (this.#tries.length === 0) throw error;
      if (error instanceof FlatlineError) failure = error;
      else if (!stop.aborted) throw error;
    } finally {
      this.#loop.stop();
      this.#journal.close();
    }
    return { recorded: this.#recorded, ...(failure && { failure }) };
  }

  async #tryAll(): Promise<void> {
    const { before, times, stop, tried } = this.#order;
    const settings = before.length > 0 ? before : [undefined];
    // in turn, so that a change of the surroundings strikes all settings alike
    for (let i = 0; i < times * settings.length && !stop.aborted; i++) {
      const setting = i % settings.length;
      if (settings[setting] !== undefined) await this.#change('before', settings[setting]);
      const isWell = await this.#try(setting);
      if (!stop.aborted) tried?.(this.#recorded);
      if (!isWell) return;
    }
  }

  /** @returns whether somebody can write afterwards */
  async #try(setting: number): Promise<boolean> {
    const { heal, spread, random, stop, say, gate } = this.#order;
    await this.#readBeforeFault();
    do {
      await this.#untilWell();
      await sleep(spread * random.float(), undefined, { signal: stop });
    } while (!this.#isWell());
    const struck = this.#clock.now();
    let broken = struck;
    let healed: Ms | undefined;
    let afterFault: GaveUp | undefined;
    try {
      this.#tools.changes.healWith(heal);
      await this.#change('break', this.#order.break);
      broken = this.#clock.now();
      afterFault = await this.#awaitRecovery();
    } finally {
      // also after Ctrl-C, and if the command that breaks has failed halfway
      if (heal !== undefined) {
        if (stop.aborted) say(`healing the cluster first: ${heal}`);
        healed = this.#clock.now();
        // once it has begun, it also ends without flatline
        this.#tools.changes.healWith(undefined);
        await this.#change('heal', heal);
      }
    }
    const atEnd = healed === undefined ? afterFault : await this.#awaitRecovery();
    const gaveUp = afterFault ?? atEnd;
    this.#tries.push({
      setting,
      struck,
      broken,
      end: this.#clock.now(),
      ...(healed !== undefined && { healed }),
      ...(gaveUp && { gaveUp }),
      ...(stop.aborted && { isInterrupted: true }),
    });
    if (stop.aborted) return false;
    const { end } = this.#tries.at(-1)!;
    // clients that are still stuck tell for how long
    while (!stop.aborted && (this.#loop.waitingSince ?? end) < end) await sleep(LOOK_EVERY);
    const acknowledged = this.#newestAcknowledged;
    await this.#readBack();
    const isDiscarding = !atEnd && gate && !(await this.#storesAgain(acknowledged));
    if (isDiscarding && gate.maxLost === undefined) {
      this.#giveUpOnLastTry('discarding');
      say('the cluster acknowledges writes without storing them, so the remaining trials are skipped');
      return false;
    }
    if (atEnd) {
      const waited = formatDuration(this.#recoveryLimit);
      say(
        `the cluster has not recovered after ${waited}, so the remaining trials are skipped: ${this.#health.trouble}`,
      );
    }
    return atEnd === undefined;
  }

  /**
   * A deposed primary can acknowledge writes for a while that the new one never gets, and a replica can lag. Reads until every
   * write of a calm time is found, up to the write `seq` or a later one.
   * @returns false if that did not happen within the limit
   */
  async #storesAgain(seq: number): Promise<boolean> {
    const { calm, gate, stop } = this.#order;
    if (this.#newestFound === undefined) return true;
    // a cache may evict any write within its own limit, and waiting would only add to its losses
    const lasts = gate?.maxLost === undefined ? calm : 0;
    const check = { isFound: (one: number): boolean => this.#readings.has(one), reaches: seq, lasts };
    const deadline = this.#clock.now() + this.#recoveryLimit + lasts;
    while (!stop.aborted && this.#readFailure === undefined && !hasStoredStreak(this.#acknowledged, check)) {
      if (this.#clock.now() > deadline) return false;
      await sleep(ASK_EVERY);
      await this.#readBack();
    }
    return true;
  }

  /** Before the first fault, tests the read-back. Before later ones, tells losses of the last try from those of the next one. */
  async #readBeforeFault(): Promise<void> {
    const { gate, stop } = this.#order;
    const isFirst = this.#tries.length === 0;
    if (!this.#tools.writer.read || !(gate || isFirst)) return;
    await this.#untilWell();
    if (gate) {
      // a fault that loses everything must find writes that are too old to be excused
      const oldEnoughAt = this.#well + 2 * REPLICATION_GRACE;
      await sleep(Math.max(0, oldEnoughAt - this.#clock.now()), undefined, { signal: stop });
    }
    if (isFirst) await this.#verifyReadBack();
    else await this.#readBack();
    stop.throwIfAborted();
  }

  /** Writes that are missing without any fault would be blamed on the fault. A lagging replica gets as long as a recovery to show them. */
  async #verifyReadBack(): Promise<void> {
    const { gate, read, stop, say } = this.#order;
    const expected = this.#acknowledged.map(({ seq }) => seq);
    const deadline = this.#clock.now() + this.#recoveryLimit;
    for (let attempt = 1; ; attempt++) {
      const failure = await this.#readBack();
      stop.throwIfAborted();
      if (failure !== undefined) {
        const isNeededForVerdict = gate && (read !== undefined || gate.maxLost !== undefined);
        if (isNeededForVerdict) throw unreadableWritesError(failure, read);
        return;
      }
      const missing = expected.filter((seq) => !this.#readings.has(seq));
      // a cache may evict as many writes as its limit allows
      const tolerated = Math.max(0, Math.min(gate?.maxLost ?? 0, expected.length - 1));
      if (missing.length <= tolerated) return;
      if (this.#clock.now() > deadline)
        throw missingWritesError({
          missing,
          acknowledged: expected.length,
          waited: this.#recoveryLimit,
          read,
        });
      if (attempt === 2) {
        const limit = formatDuration(this.#recoveryLimit);
        say(`${describeMissing(missing, expected.length)}: waiting up to ${limit}, in case a replica lags`);
      }
      await sleep(ASK_EVERY, undefined, { signal: stop });
    }
  }

  /** Whether nobody has any trouble, so that the next one has only one cause. */
  #isWell(): boolean {
    return this.#health.isWell && !this.#logs.some((log) => log.isBlind);
  }

  /** An outage can begin up to `calm` after the command that breaks has ended, and gets all the time that the limits accept from then on. */
  get #recoveryLimit(): Ms {
    const { limit, calm, gate } = this.#order;
    return gate?.acceptedOutage ? Math.max(limit, gate.acceptedOutage + calm) : limit;
  }

  /** @returns undefined if the cluster has recovered, or the measurement was interrupted */
  async #awaitRecovery(): Promise<GaveUp | undefined> {
    const { stop, calm, gate } = this.#order;
    const health = this.#health;
    const limit = this.#recoveryLimit;
    const from = this.#clock.now();
    // nothing may happen at all, or only a moment later
    health.doubt();
    while (!stop.aborted && !(gate ? health.isFullyBack : health.isBack)) {
      const at = this.#clock.now();
      const waited = at - from;
      if (waited > limit + calm || (waited > limit && !health.canWrite))
        return { state: health.isBack ? 'partial' : 'down', at };
      await sleep(LOOK_EVERY);
    }
    return undefined;
  }

  /** Writes that fail for good between two tries count against the last one, unless a command of `before` may have caused that. */
  #recordRelapse(): void {
    if (this.#order.before.length === 0 && !this.#health.isFullyBack) this.#giveUpOnLastTry('relapsed');
  }

  #giveUpOnLastTry(state: GaveUp['state']): void {
    const last = this.#tries.pop();
    if (last) this.#tries.push({ ...last, gaveUp: last.gaveUp ?? { state, at: this.#clock.now() } });
  }

  async #untilWell(): Promise<void> {
    const { limit, calm, ready, stop, say, client } = this.#order;
    const { commands } = this.#tools;
    const from = this.#clock.now();
    let hasSaid = false;
    let unready: string | undefined;
    for (;;) {
      stop.throwIfAborted();
      if (this.#isWell()) {
        const end = ready === undefined ? undefined : await commands.run(ready, stop);
        if (!end || end.code === 0) return;
        unready = `--ready exited with code ${end.code}`;
        await sleep(ASK_EVERY, undefined, { signal: stop });
      }
      const waited = this.#clock.now() - from;
      const why = this.#logs.some((log) => log.isBlind)
        ? 'a node has suspended failure detection after a process pause'
        : (unready ?? this.#health.trouble);
      const isFirst = !this.#health.hasWritten;
      const isOverdue = waited > limit + calm;
      if (isFirst && this.#lastWriteError instanceof RedirectError && (isOverdue || waited > FIRST_SILENCE))
        throw new FlatlineError('invalid-run', `writes are redirected, so no fault was injected: ${why}`, {
          where: 'flag --write',
          fix: "write to the redirect target. If this status means that the write is stored, accept it with --ok, such as --ok '^302'",
        });
      if (!hasSaid && waited > (isFirst ? FIRST_SILENCE : SILENCE)) {
        say(
          `${isFirst ? 'no write has succeeded yet' : 'waiting for the cluster to become healthy'}: ${why}`,
        );
        hasSaid = true;
      }
      if (isOverdue) {
        this.#recordRelapse();
        const outcome =
          this.#tries.length === 0 ? 'no fault was injected' : 'the remaining trials are skipped';
        throw new FlatlineError(
          'invalid-run',
          `the cluster did not become healthy within ${formatDuration(limit)}, so ${outcome}: ${why}`,
          {
            where: `flag --${unready ? 'ready' : client === undefined ? 'write' : 'client'}`,
            fix: 'run the command by hand, or increase --limit',
          },
        );
      }
      await sleep(LOOK_EVERY, undefined, { signal: stop });
    }
  }

  /** Resolves when the command has ended, also after Ctrl-C: it may undo what it did. */
  async #change(flag: 'before' | 'break' | 'heal', command: string): Promise<void> {
    const end = await this.#tools.changes.make(command);
    if (end.code === 0) return;
    throw new FlatlineError('command-failed', `the --${flag} command failed: ${reasonIn(end)}`, {
      where: `flag --${flag}`,
      fix: `run the command by hand: it must exit 0, but exited ${end.code}`,
    });
  }

  /** @returns why it failed */
  async #readBack(): Promise<string | undefined> {
    const { gate, read, limit, stop, say } = this.#order;
    const { writer, over } = this.#tools;
    if (!writer.read) return undefined;
    for (let attempt = 1; !stop.aborted; attempt++) {
      const at = this.#clock.now();
      const timeout = AbortSignal.timeout(Math.ceil(Math.max(limit, MIN_READ_TIMEOUT)));
      try {
        const numbers = await writer.read(AbortSignal.any([over, stop, timeout]));
        this.#readings.found(numbers, at);
        this.#newestFound = greatest([0, ...numbers.filter((number) => number <= this.#newestAcknowledged)]);
        this.#readFailure = undefined;
        return undefined;
      } catch (error) {
        if (stop.aborted) break;
        if (gate && attempt < GATED_READ_ATTEMPTS && !timeout.aborted) {
          await sleep(ASK_EVERY);
          continue;
        }
        const failure = timeout.aborted ? 'timed out' : messageOf(error);
        say(`cannot read the writes back: ${failure}`);
        // an account that may only write has never been able to read, and its user has not asked for it
        if (read !== undefined || this.#newestFound !== undefined) this.#readFailure = failure;
        return failure;
      }
    }
    return undefined;
  }

  get #recorded(): RecordedTries {
    const reasons = [...this.#health.reasons].sort(([, a], [, b]) => b - a).slice(0, MOST_REASONS);
    const { patience } = this.#order;
    return {
      pace: this.#pace,
      patience,
      well: this.#well,
      tries: [...this.#tries],
      reasons,
      milestones: this.#logs.flatMap(({ milestones }) => milestones).sort((a, b) => a.at - b.at),
      end: this.#clock.now(),
      ...(this.#readFailure !== undefined && { readFailure: this.#readFailure }),
      journal: this.#checksum.value,
    };
  }
}
