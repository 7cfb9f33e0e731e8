/**
 * Runs the tries of `flatline outage`: breaks a cluster repeatedly with the user's commands while a client
 * writes to it.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax } from '../../../base/stats/arrays.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import { startOrphanReaper } from '../../../run/cluster/live/reaper.ts';
import { ReadBackRecorder } from '../../../run/programs/read-back.ts';
import { LiveClock } from '../../../trace/live-clock.ts';
import { REPLICATION_GRACE_MS } from '../../../trace/programs/writes.ts';
import type { BufferedWritesJournal } from '../trace/buffered-journal.ts';
import type { FailedRecovery, RecordedOutageTries, RecordedOutageTry } from '../trace/format.ts';
import { type ClusterChangeRunner, changeFailedError, startClusterChangeRunner } from './changes.ts';
import { ShellCommandRunner } from './commands.ts';
import { RedirectError } from './http.ts';
import { identifyServer } from './identify.ts';
import { LogMilestoneListener } from './listen.ts';
import { describeMissingWrites, missingWritesError, unreadableWritesError } from './read-back-errors.ts';
import { ShardWrites } from './shard-writes.ts';
import { type AcknowledgedWrite, hasStreakOfStoredWrites } from './storage-check.ts';
import { suggestFixForUnhealthyAddress } from './unhealthy-advice.ts';
import { waitForOutageWriter } from './wait-for-writer.ts';
import { FIRST_WRITE_NOTICE_DELAY_MS, type OutageWriter } from './writer.ts';
import { createOutageWriter, type OutageWriterOptions, writesToAddress } from './writers.ts';

/** The options of an outage measurement. */
export interface OutageTriesOptions extends OutageWriterOptions {
  /** The command that injects the fault. */
  readonly break: string;
  /** The command that undoes the fault. Omitted if the fault ends by itself. */
  readonly heal?: string | undefined;
  /** A command that exits with 0 when the cluster is healthy. */
  readonly ready?: string | undefined;
  /** One command for each configuration to compare. The command applies its configuration before a try. */
  readonly before: readonly string[];
  /** The commands that follow the cluster's logs, such as `kubectl logs -f`. */
  readonly logs: readonly string[];
  readonly system?: System | undefined;
  /** The number of tries for each configuration. */
  readonly times: number;
  readonly pace?: Ms | undefined;
  /** How long writes must succeed without an outage before a try counts as over. */
  readonly calm: Ms;
  /** The longest time to wait for a recovery. After that, the cluster is assumed not to recover by itself. */
  readonly limit: Ms;
  /**
   * Set if the measurement has thresholds to check. The measurement then waits for full recoveries, and also
   * reads the writes back before each fault.
   */
  readonly gate?: ThresholdLimits | undefined;
  /**
   * The longest random delay before a try. The delay keeps the faults from synchronising with the heartbeats.
   */
  readonly spread: Ms;
  readonly random: Rng;
  /** The number of the first write. Numbers from earlier measurements may still be stored in the cluster. */
  readonly first: number;
  readonly journal: BufferedWritesJournal;
  readonly stop: AbortSignal;
  say(line: string): void;
  /**
   * Saves the measurement so far, so that it survives if the process is killed. Called only while no fault is
   * in place, so it may throw to end the measurement.
   */
  save(recorded: RecordedOutageTries): void;
  /** Called after each try. */
  tried?(recorded: RecordedOutageTries): void;
}

interface ThresholdLimits {
  /** The longest outage that the thresholds accept. */
  readonly acceptedOutage: Ms;
  /**
   * The limit on lost writes, if any. With such a limit, no fault is injected unless the writes can be read
   * back.
   */
  readonly maxLost: number | undefined;
}

/**
 * The tries that were recorded, with the error that ended the measurement early if a command failed, the
 * cluster did not recover or the disk filled up.
 */
export interface OutageTriesOutcome {
  readonly recorded: RecordedOutageTries;
  readonly failure?: FlatlineError;
}

const HEALTH_POLL_INTERVAL_MS: Ms = 20;
const RETRY_INTERVAL_MS: Ms = 1000;
/**
 * How long to wait before telling the user what flatline is waiting for. The notice comes sooner if no write
 * has ever succeeded, because the write command may be wrong.
 */
const WAIT_NOTICE_DELAY_MS: Ms = 30_000;
const MAX_RECORDED_REASONS = 5;
/**
 * How often reading the writes back is attempted if the measurement has thresholds. A cluster that has just
 * recovered can refuse a read.
 */
const MAX_READ_BACK_ATTEMPTS = 3;
const MIN_READ_TIMEOUT_MS: Ms = 120_000;

/** Runs all tries of an outage measurement, and stops every process that it started before it returns. */
export async function runOutageTries(options: OutageTriesOptions): Promise<OutageTriesOutcome> {
  const reaper = await startOrphanReaper();
  const commands = new ShellCommandRunner(reaper);
  const over = new AbortController();
  let changes: ClusterChangeRunner | undefined;
  try {
    const writer = await waitForOutageWriter(
      () => createOutageWriter(options, commands, over.signal),
      options,
    );
    changes = await startClusterChangeRunner();
    return await new OutageTryRunner(options, { writer, commands, changes, over: over.signal }).run();
  } finally {
    over.abort();
    await commands.close();
    await changes?.close();
    await reaper.close();
  }
}

interface TryRunnerResources {
  readonly writer: OutageWriter;
  readonly commands: ShellCommandRunner;
  readonly changes: ClusterChangeRunner;
  readonly over: AbortSignal;
}

class OutageTryRunner {
  readonly #options: OutageTriesOptions;
  readonly #tools: TryRunnerResources;
  readonly #clock = LiveClock.fromNow();
  readonly #readings: ReadBackRecorder;
  readonly #writes: ShardWrites;
  readonly #logs: readonly LogMilestoneListener[];
  readonly #pace: Ms;
  readonly #tries: RecordedOutageTry[] = [];
  #server: string | undefined;
  #firstHealthyAt: Ms = 0;
  #lastWriteError: unknown;
  #newestAcknowledged = 0;
  readonly #acknowledged: AcknowledgedWrite[] = [];
  /**
   * The highest write number of this measurement in the last read-back. Undefined until a read-back has
   * succeeded.
   */
  #newestFound: number | undefined;
  #readFailure: string | undefined;

  constructor(options: OutageTriesOptions, tools: TryRunnerResources) {
    this.#options = options;
    this.#tools = tools;
    const { writer } = tools;
    this.#pace = options.pace ?? writer.pace;
    const { journal } = options;
    this.#readings = new ReadBackRecorder(journal);
    this.#logs = options.logs.map((_, i) => new LogMilestoneListener(i, options.system!, this.#clock));
    const { patience, first, calm } = options;
    if (writer.shards) journal.markAsSharded();
    this.#writes = new ShardWrites({
      clock: this.#clock,
      journal,
      writer,
      first,
      pace: this.#pace,
      patience,
      calm,
      done: (write, why) => {
        this.#lastWriteError = why;
        if (write.isStored) this.#newestAcknowledged = Math.max(this.#newestAcknowledged, write.seq);
        if (write.isStored) this.#acknowledged.push({ seq: write.seq, at: write.at });
      },
    });
  }

  async run(): Promise<OutageTriesOutcome> {
    const { logs, stop, save } = this.#options;
    save(this.#recorded);
    for (const [i, log] of this.#logs.entries()) log.follow(logs[i]!, this.#tools.commands, this.#tools.over);
    this.#writes.start();
    let failure: FlatlineError | undefined;
    try {
      await this.#waitUntilHealthy();
      this.#firstHealthyAt = this.#writes.recoveredAt;
      this.#server = await identifyServer(this.#tools.writer, stop);
      await this.#tryAll();
    } catch (error) {
      // The tries that completed before the error still count.
      if (this.#tries.length === 0) throw error;
      if (error instanceof FlatlineError) failure = error;
      else if (!stop.aborted) throw error;
    } finally {
      this.#writes.stop();
    }
    return { recorded: this.#recorded, ...(failure && { failure }) };
  }

  async #tryAll(): Promise<void> {
    const { before, times, stop, save, tried } = this.#options;
    const setupCommands = before.length > 0 ? before : [undefined];
    // The configurations take turns, so that a change in the environment affects all of them equally.
    for (let i = 0; i < times * setupCommands.length && !stop.aborted; i++) {
      const setting = i % setupCommands.length;
      if (setupCommands[setting] !== undefined) await this.#change('before', setupCommands[setting]);
      const shouldContinue = await this.#try(setting);
      if (!stop.aborted) tried?.(this.#recorded);
      if (!shouldContinue) return;
      save(this.#recorded);
    }
  }

  /**
   * Runs one try: injects the fault, waits for the recovery, heals the cluster and reads the writes back.
   * @returns whether the cluster accepts writes afterwards, so that the next try can run
   */
  async #try(setting: number): Promise<boolean> {
    const { heal, spread, random, stop, say, save, gate } = this.#options;
    await this.#readBeforeFault();
    do {
      await this.#waitUntilHealthy();
      await sleep(spread * random.float(), undefined, { signal: stop });
    } while (!this.#isHealthy());
    const struck = this.#clock.now();
    save({ ...this.#recorded, unfinishedSince: struck });
    let broken = struck;
    let afterFault: FailedRecovery | undefined;
    try {
      this.#tools.changes.healWith(heal);
      await this.#change('break', this.#options.break);
      broken = this.#clock.now();
      afterFault = await this.#awaitRecovery();
    } catch (error) {
      // The cluster is healed even if the --break command failed halfway.
      const alsoFailed = await this.#heal();
      if (alsoFailed) say(alsoFailed.message);
      throw error;
    }
    const healed = heal === undefined ? undefined : this.#clock.now();
    const healFailure = await this.#heal();
    const atEnd = healed === undefined || healFailure ? afterFault : await this.#awaitRecovery();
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
    if (healFailure) {
      // The try still counts, because its downtime was measured before --heal ran.
      if (!afterFault) await this.#readBack();
      throw healFailure;
    }
    if (stop.aborted) return false;
    const { end } = this.#tries.at(-1)!;
    // Writes that are still hanging are awaited, so that the journal shows how long they hung.
    while (!stop.aborted && (this.#writes.waitingSince ?? end) < end) await sleep(HEALTH_POLL_INTERVAL_MS);
    const acknowledged = this.#newestAcknowledged;
    await this.#readBack();
    const isDiscarding = !atEnd && gate && !(await this.#awaitStoredWrites(acknowledged));
    if (isDiscarding && gate.maxLost === undefined) {
      this.#giveUpOnLastTry('discarding');
      say('the cluster acknowledges writes without storing them, so the remaining trials are skipped');
      return false;
    }
    if (atEnd) {
      const waited = formatDuration(this.#recoveryLimit);
      say(
        `the cluster has not recovered after ${waited}, so the remaining trials are skipped: ${this.#writes.trouble}`,
      );
    }
    return atEnd === undefined;
  }

  /**
   * Runs the --heal command, if there is one, even after Ctrl-C.
   * @returns the error if the command failed
   */
  async #heal(): Promise<FlatlineError | undefined> {
    const { heal, stop, say } = this.#options;
    if (heal === undefined) return undefined;
    if (stop.aborted) say(`healing the cluster first: ${heal}`);
    // Once the heal command has started, it finishes even if flatline is killed, so it must not run a second
    // time.
    this.#tools.changes.healWith(undefined);
    const end = await this.#tools.changes.make(heal);
    return end.code === 0 ? undefined : changeFailedError('heal', end);
  }

  /**
   * Reads the writes back until the cluster has stored all acknowledged writes for the `--calm` duration, up
   * to the write `seq` or later. One read is not enough: a deposed primary can acknowledge writes that the
   * new primary never receives, and a replica can lag.
   * @returns false if that did not happen within the recovery limit
   */
  async #awaitStoredWrites(seq: number): Promise<boolean> {
    const { calm, gate, stop } = this.#options;
    if (this.#newestFound === undefined) return true;
    // With `--max-lost`, one stored write is enough. A cache may evict any write, and waiting for a period
    // without losses would only add to them.
    const lasts = gate?.maxLost === undefined ? calm : 0;
    const check = { isFound: (number: number): boolean => this.#readings.has(number), reaches: seq, lasts };
    const deadline = this.#clock.now() + this.#recoveryLimit + lasts;
    while (
      !stop.aborted &&
      this.#readFailure === undefined &&
      !hasStreakOfStoredWrites(this.#acknowledged, check)
    ) {
      if (this.#clock.now() > deadline) return false;
      await sleep(RETRY_INTERVAL_MS);
      await this.#readBack();
    }
    return true;
  }

  /**
   * Reads the writes back before a fault. Before the first fault, this tests the read-back. Before later
   * faults, it separates the losses of the previous try from those of the next.
   */
  async #readBeforeFault(): Promise<void> {
    const { gate, stop } = this.#options;
    const isFirst = this.#tries.length === 0;
    if (!this.#tools.writer.read || !(gate || isFirst)) return;
    await this.#waitUntilHealthy();
    if (gate) {
      // Losing a write that had no time to replicate is excused. Wait until some writes are older than that,
      // so that a fault that loses all data is not excused.
      const oldEnoughAt = this.#firstHealthyAt + 2 * REPLICATION_GRACE_MS;
      await sleep(Math.max(0, oldEnoughAt - this.#clock.now()), undefined, { signal: stop });
    }
    if (isFirst) await this.#verifyReadBack();
    else await this.#readBack();
    stop.throwIfAborted();
  }

  /**
   * Throws if writes are missing before any fault, because they would later be blamed on the fault. A lagging
   * replica has until the recovery limit to show the writes.
   */
  async #verifyReadBack(): Promise<void> {
    const { gate, read, stop, say } = this.#options;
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
      // A cache may evict as many writes as --max-lost allows.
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
        say(
          `${describeMissingWrites(missing, expected.length)}: waiting up to ${limit}, in case a replica lags`,
        );
      }
      await sleep(RETRY_INTERVAL_MS, undefined, { signal: stop });
    }
  }

  /**
   * Returns whether the cluster is healthy and detects failures, so that the next outage has the fault as its
   * only cause.
   */
  #isHealthy(): boolean {
    return this.#writes.isHealthy && !this.#logs.some((log) => log.isBlind);
  }

  /**
   * The longest time to wait for a recovery. An outage can begin up to `calm` after the --break command has
   * ended, and may then last as long as the thresholds accept.
   */
  get #recoveryLimit(): Ms {
    const { limit, calm, gate } = this.#options;
    return gate?.acceptedOutage ? Math.max(limit, gate.acceptedOutage + calm) : limit;
  }

  /**
   * Waits until the cluster has recovered, or until the recovery limit has passed.
   * @returns the state in which flatline gave up, or undefined after a recovery or an interruption
   */
  async #awaitRecovery(): Promise<FailedRecovery | undefined> {
    const { stop, calm, gate } = this.#options;
    const health = this.#writes;
    const limit = this.#recoveryLimit;
    const from = this.#clock.now();
    // The fault may take effect a moment later or not at all, so only writes from this point on show a
    // recovery.
    health.restartCalmPeriod();
    while (!stop.aborted && !(gate ? health.hasFullyRecovered : health.hasRecovered)) {
      const at = this.#clock.now();
      const waited = at - from;
      if (waited > limit + calm || (waited > limit && !health.canWrite))
        return { state: health.hasRecovered ? 'partial' : 'down', at };
      await sleep(HEALTH_POLL_INTERVAL_MS);
    }
    return undefined;
  }

  /**
   * Records that the cluster failed again after the previous try had seemed to recover. Does nothing if there
   * are --before commands, because one of them may be the cause.
   */
  #recordRelapse(): void {
    if (this.#options.before.length === 0 && !this.#writes.hasFullyRecovered)
      this.#giveUpOnLastTry('relapsed');
  }

  #giveUpOnLastTry(state: FailedRecovery['state']): void {
    const last = this.#tries.pop();
    if (last) this.#tries.push({ ...last, gaveUp: last.gaveUp ?? { state, at: this.#clock.now() } });
  }

  async #waitUntilHealthy(): Promise<void> {
    const { limit, calm, ready, stop, say, client, write = '' } = this.#options;
    const { commands } = this.#tools;
    const from = this.#clock.now();
    let hasNotified = false;
    let unready: string | undefined;
    for (;;) {
      stop.throwIfAborted();
      if (this.#isHealthy()) {
        const end = ready === undefined ? undefined : await commands.run(ready, stop);
        if (!end || end.code === 0) return;
        unready = `--ready exited with code ${end.code}`;
        await sleep(RETRY_INTERVAL_MS, undefined, { signal: stop });
      }
      const waited = this.#clock.now() - from;
      const why = this.#logs.some((log) => log.isBlind)
        ? 'a node has suspended failure detection after a process pause'
        : (unready ?? this.#writes.trouble);
      const isFirst = !this.#writes.hasWritten;
      const isOverdue = waited > limit + calm;
      // A writer reports what only the user can fix, such as a missing privilege, as a FlatlineError.
      if (isFirst && this.#lastWriteError instanceof FlatlineError) throw this.#lastWriteError;
      if (
        isFirst &&
        this.#lastWriteError instanceof RedirectError &&
        (isOverdue || waited > FIRST_WRITE_NOTICE_DELAY_MS)
      )
        throw new FlatlineError('invalid-run', `writes are redirected, so no fault was injected: ${why}`, {
          where: 'flag --write',
          fix: 'write to the redirect target. If this status means that the write is stored, accept it with --ok, such as --ok "^302"',
        });
      if (!hasNotified && waited > (isFirst ? FIRST_WRITE_NOTICE_DELAY_MS : WAIT_NOTICE_DELAY_MS)) {
        say(
          `${isFirst ? 'no write has succeeded yet' : 'waiting for the cluster to become healthy'}: ${why}`,
        );
        hasNotified = true;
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
            fix:
              !unready && writesToAddress(this.#options)
                ? suggestFixForUnhealthyAddress(write, why)
                : 'run the command by hand, or increase --limit',
          },
        );
      }
      await sleep(HEALTH_POLL_INTERVAL_MS, undefined, { signal: stop });
    }
  }

  /**
   * Runs a command that changes the cluster, and throws if it fails. The command is awaited even after
   * Ctrl-C, because it may still undo its own change.
   */
  async #change(flag: 'before' | 'break', command: string): Promise<void> {
    const end = await this.#tools.changes.make(command);
    if (end.code !== 0) throw changeFailedError(flag, end);
  }

  /**
   * Reads all stored write numbers from the cluster and records them.
   * @returns the reason if the read failed
   */
  async #readBack(): Promise<string | undefined> {
    const { gate, read, limit, stop, say } = this.#options;
    const { writer, over } = this.#tools;
    if (!writer.read) return undefined;
    for (let attempt = 1; !stop.aborted; attempt++) {
      const at = this.#clock.now();
      const timeout = AbortSignal.timeout(Math.ceil(Math.max(limit, MIN_READ_TIMEOUT_MS)));
      try {
        const numbers = await writer.read(AbortSignal.any([over, stop, timeout]));
        this.#readings.found(numbers, at);
        this.#newestFound = findMax([0, ...numbers.filter((number) => number <= this.#newestAcknowledged)]);
        this.#readFailure = undefined;
        return undefined;
      } catch (error) {
        if (stop.aborted) break;
        if (gate && attempt < MAX_READ_BACK_ATTEMPTS && !timeout.aborted) {
          await sleep(RETRY_INTERVAL_MS);
          continue;
        }
        const failure = timeout.aborted ? 'timed out' : getErrorMessage(error);
        say(`cannot read the writes back: ${failure}`);
        // The failure is not recorded if no read has ever worked and the user gave no --read: the account may
        // be write-only.
        if (read !== undefined || this.#newestFound !== undefined) this.#readFailure = failure;
        return failure;
      }
    }
    return undefined;
  }

  get #recorded(): RecordedOutageTries {
    const reasons = [...this.#writes.reasons].sort(([, a], [, b]) => b - a).slice(0, MAX_RECORDED_REASONS);
    const { patience } = this.#options;
    const { shards } = this.#tools.writer;
    return {
      pace: this.#pace,
      ...(shards && { shards }),
      patience,
      ...(this.#server !== undefined && { server: this.#server }),
      well: this.#firstHealthyAt,
      tries: [...this.#tries],
      reasons,
      milestones: this.#logs.flatMap(({ milestones }) => milestones).sort((a, b) => a.at - b.at),
      end: this.#clock.now(),
      ...(this.#readFailure !== undefined && { readFailure: this.#readFailure }),
      journal: this.#options.journal.checksum,
    };
  }
}
