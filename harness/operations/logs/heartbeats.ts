/**
 * Imports the logs of systems that write a line for each heartbeat, so that such a log can serve as a trace.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { HOUR, MINUTE } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import type { ImportFormat } from '../import/define.ts';
import type { HeartbeatRowCollector, LogConversionMetadata } from '../import/rows.ts';
import { inferNominalInterval } from '../import/schedule.ts';
import { readSystemLog } from './read.ts';

interface Sender {
  readonly row: number;
  count: number;
  last: Ms;
  /** The offset that is added to the sender's timestamps to undo daylight saving time changes. */
  shift: Ms;
}

/**
 * The longest median gap at which logged heartbeats are taken to be consecutive. No system that logs each
 * heartbeat uses a longer interval, so longer gaps mean that the log omits most heartbeats.
 */
const MAX_HEARTBEAT_INTERVAL_MS: Ms = 2 * MINUTE;

/**
 * Collects the heartbeats that a log mentions for a trace, and numbers them consecutively for each process.
 */
export class LogHeartbeatCollector {
  count = 0;
  readonly #rows: HeartbeatRowCollector;
  readonly #senders = new Map<string, Sender>();
  #isNewProcess = false;

  constructor(rows: HeartbeatRowCollector) {
    this.#rows = rows;
  }

  /**
   * Whether the log appears to have a line for every heartbeat, judging by the median gap. Some logs mention
   * a heartbeat only when a node takes over, such as when it acquires a lease.
   */
  get areComplete(): boolean {
    const { medianGap } = this.#rows;
    return medianGap > 0 && medianGap <= 1000 * MAX_HEARTBEAT_INTERVAL_MS;
  }

  started(): void {
    this.#isNewProcess = true;
  }

  /**
   * Marks a place where log lines are missing, so that the missing time does not count as a gap between
   * heartbeats.
   */
  interrupted(): void {
    this.#senders.clear();
  }

  heard(peer: string, at: Ms): void {
    const previous = this.#senders.get(peer);
    const shift = previous ? previous.shift + daylightSavingOffset(previous.last, at + previous.shift) : 0;
    const time = Math.max(at + shift, previous?.last ?? Number.NEGATIVE_INFINITY);
    // A restarted process is recorded as a new sender, so that its downtime does not count as a gap.
    const sender =
      previous && !this.#isNewProcess
        ? previous
        : { row: this.#rows.addPeer(peer), count: 0, last: 0, shift };
    this.#isNewProcess = false;
    this.#senders.set(peer, sender);
    this.#rows.heard(sender.row, sender.count++, 1000 * time, 1000 * time);
    Object.assign(sender, { last: time, shift });
    this.count++;
  }
}

/**
 * Returns the offset that undoes a daylight saving time change between two timestamps, or 0. A log in local
 * time skips an hour in spring and repeats an hour in autumn, in both cases on the full hour.
 */
function daylightSavingOffset(last: Ms, at: Ms): Ms {
  const hours = (at - last) / HOUR;
  const isFullHour = at % HOUR < 2 * MINUTE && last % HOUR > HOUR - 2 * MINUTE;
  if (isFullHour && hours > 1 && hours < 1 + 4 / 60) return -HOUR;
  return isFullHour && hours < 0 && hours > -1 ? HOUR : 0;
}

/** Returns the trace metadata that describes how the heartbeats were converted from a system's log. */
export function describeLogConversion(
  { title, log }: System,
  interval: Ms,
  epoch: Ms,
): LogConversionMetadata {
  return {
    interval,
    sendTimes: 'unknown',
    startAtZero: true,
    epoch,
    clock: 'the clock of each log; send times are unknown, so log timestamps are used',
    method: `heartbeat lines logged by ${title}, one per ${log!.heartbeats}, numbered consecutively, assuming no loss`,
  };
}

/** The `trace import` formats for the systems that log each heartbeat, keyed by system name. */
export const heartbeatLogImportFormats: Readonly<Record<string, ImportFormat>> = Object.fromEntries(
  Object.entries(systems).flatMap(([name, system]): [string, ImportFormat][] => {
    const { log, title } = system;
    if (log?.heartbeats === undefined || name.includes(':')) return [];
    const hasHeartbeat = (line: string): boolean => log.read(line).some(({ state }) => state === 'heartbeat');
    return [
      [
        name,
        {
          description: `a log of ${title} that has one line per heartbeat`,
          options: [],
          recognize: (head) => head.some(hasHeartbeat),
          async read(job) {
            if (job.peer !== undefined)
              throw new FlatlineError('unsupported', 'this log already names its senders', {
                where: 'flag --peer',
                fix: 'remove --peer',
              });
            const heartbeats = new LogHeartbeatCollector(job.rows);
            const singleLog = async function* () {
              yield job.log;
            };
            const { epoch, unread } = await readSystemLog(system, singleLog(), {
              heartbeats,
              ignoreUnread: job.ignoreUnread,
            });
            if (unread !== undefined) job.warn(unread);
            if (job.interval === undefined && !heartbeats.areComplete)
              throw new FlatlineError('not-enough-data', 'this log does not record individual heartbeats', {
                where: job.log.file,
                fix: `analyze its suspicions instead: flatline tune ${quoteShellArgument(job.log.file)} --system ${name}`,
              });
            return describeLogConversion(system, inferNominalInterval(job), epoch);
          },
        },
      ],
    ];
  }),
);
