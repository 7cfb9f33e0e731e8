/** Some systems write a line about each heartbeat. Their logs are recordings, as long as they go back. */
import type { Ms } from '../../../base/model.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { shellQuoted } from '../../../base/util/escape.ts';
import { HOUR, MINUTE } from '../../../base/util/units.ts';
import type { ImportFormat } from '../../../trace/import/define.ts';
import type { Conversion, Rows } from '../../../trace/import/rows.ts';
import { nominalInterval } from '../../../trace/import/schedule.ts';
import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { readSystemLog } from './read.ts';

interface Sender {
  readonly row: number;
  count: number;
  last: Ms;
  /** Added to its times since clocks were changed. */
  shift: Ms;
}

/** No system sends heartbeats less often. */
const LONGEST_INTERVAL: Ms = 2 * MINUTE;

/** Numbers the heartbeats of each process. */
export class LogHeartbeats {
  count = 0;
  readonly #rows: Rows;
  readonly #senders = new Map<string, Sender>();
  #isNew = false;

  constructor(rows: Rows) {
    this.#rows = rows;
  }

  /** Some logs have only the few heartbeats with which another one took over. */
  get areComplete(): boolean {
    const { medianGap } = this.#rows;
    return medianGap > 0 && medianGap <= 1000 * LONGEST_INTERVAL;
  }

  started(): void {
    this.#isNew = true;
  }

  /** Lines are missing, so that nobody knows of a silence. */
  interrupted(): void {
    this.#senders.clear();
  }

  heard(peer: string, at: Ms): void {
    const known = this.#senders.get(peer);
    const shift = known ? known.shift + changeOfClocks(known.last, at + known.shift) : 0;
    const time = Math.max(at + shift, known?.last ?? Number.NEGATIVE_INFINITY);
    // nobody expected heartbeats while the process was not there
    const sender =
      known && !this.#isNew ? known : { row: this.#rows.addPeer(peer), count: 0, last: 0, shift };
    this.#isNew = false;
    this.#senders.set(peer, sender);
    this.#rows.heard(sender.row, sender.count++, 1000 * time, 1000 * time);
    Object.assign(sender, { last: time, shift });
    this.count++;
  }
}

/** Logs in local time leave out an hour in spring, and have one twice in autumn, each time at a full hour. */
function changeOfClocks(last: Ms, at: Ms): Ms {
  const hours = (at - last) / HOUR;
  const isFullHour = at % HOUR < 2 * MINUTE && last % HOUR > HOUR - 2 * MINUTE;
  if (isFullHour && hours > 1 && hours < 1 + 4 / 60) return -HOUR;
  return isFullHour && hours < 0 && hours > -1 ? HOUR : 0;
}

/** How the heartbeats of a log became those of a trace. */
export function conversionOf({ title, log }: System, interval: Ms, epoch: Ms): Conversion {
  return {
    interval,
    sendTimes: 'unknown',
    startAtZero: true,
    epoch,
    clock: 'the clock of each log; send times are unknown, so log timestamps are used',
    method: `heartbeat lines logged by ${title}, one per ${log!.heartbeats}, numbered consecutively, assuming no loss`,
  };
}

/** By the name of the system. */
export const heartbeatLogs: Readonly<Record<string, ImportFormat>> = Object.fromEntries(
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
            const heartbeats = new LogHeartbeats(job.rows);
            const one = async function* () {
              yield job.log;
            };
            const { epoch, unread } = await readSystemLog(system, one(), {
              heartbeats,
              ignoreUnread: job.ignoreUnread,
            });
            if (unread !== undefined) job.warn(unread);
            if (job.interval === undefined && !heartbeats.areComplete)
              throw new FlatlineError('not-enough-data', 'this log does not record individual heartbeats', {
                where: job.log.file,
                fix: `analyze its suspicions instead: flatline tune ${shellQuoted(job.log.file)} --system ${name}`,
              });
            return conversionOf(system, nominalInterval(job), epoch);
          },
        },
      ],
    ];
  }),
);
