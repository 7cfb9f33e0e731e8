/**
 * Imports the logs of systems that write a line for each heartbeat, so that such a log can serve as a trace.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { MINUTE } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import type { ImportFormat, LogCalendar, LogDescription } from '../import/define.ts';
import type { ProbeCollector, ProbeSeries } from '../import/probes/collector.ts';
import { type LinePosition, readSystemLog } from './read.ts';

interface Sender {
  readonly series: ProbeSeries;
  readonly last: Ms;
  readonly file: string;
}

/**
 * The longest median gap at which logged heartbeats are taken to be consecutive. No system that logs each
 * heartbeat uses a longer interval, so longer gaps mean that the log omits most heartbeats.
 */
const MAX_HEARTBEAT_INTERVAL_MS: Ms = 2 * MINUTE;

/** Collects the heartbeats that a log mentions as probes. */
export class LogHeartbeatCollector {
  count = 0;
  readonly #probes: ProbeCollector;
  readonly #senders = new Map<string, Sender>();
  /** The gaps that are short enough for consecutive heartbeats, less those that are not. */
  #shortGapBalance = 0;
  #isNewProcess = false;

  constructor(probes: ProbeCollector) {
    this.#probes = probes;
  }

  /**
   * Whether the log appears to have a line for every heartbeat, judging by the median gap. Some logs mention
   * a heartbeat only when a node takes over, such as when it acquires a lease.
   */
  get areComplete(): boolean {
    return this.#shortGapBalance >= 0 && this.count > this.#probes.series.length;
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

  heard(peer: string, at: Ms, { file, line }: LinePosition): void {
    // A restarted process gets a new series, so that its downtime does not count as a gap.
    const previous = this.#isNewProcess ? undefined : this.#senders.get(peer);
    // The logs of two nodes overlap in time, whereas a rotated log continues the one before.
    const isOtherNode = previous !== undefined && previous.file !== file && at < previous.last;
    const series =
      previous && !isOtherNode ? previous.series : this.#probes.start(peer, isOtherNode ? file : undefined);
    if (series === previous?.series) {
      const gap = at - previous.last;
      this.#shortGapBalance += gap > 0 && gap <= MAX_HEARTBEAT_INTERVAL_MS ? 1 : -1;
    }
    series.add({ isLost: false, time: 1000 * at, line });
    this.#senders.set(peer, { series, last: at, file });
    this.#isNewProcess = false;
    this.count++;
  }
}

export function describeHeartbeatLog({ title, log }: System, calendar: LogCalendar): LogDescription {
  return {
    numbering: 'arrivals',
    times: { kind: 'alone' },
    calendar,
    clock: 'the clock of each log',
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
            const heartbeats = new LogHeartbeatCollector(job.probes);
            const singleLog = async function* () {
              yield job.log;
            };
            const { calendar, unread } = await readSystemLog(system, singleLog(), {
              heartbeats,
              ignoreUnread: job.ignoreUnread,
              timeZone: job.timeZone,
            });
            if (unread !== undefined) job.warn(unread);
            if (job.interval === undefined && !heartbeats.areComplete)
              throw new FlatlineError('not-enough-data', 'this log does not record individual heartbeats', {
                where: job.log.file,
                fix: `analyze its suspicions instead: flatline tune ${quoteShellArgument(job.log.file)} --system ${name}`,
              });
            return describeHeartbeatLog(system, calendar);
          },
        },
      ],
    ];
  }),
);
