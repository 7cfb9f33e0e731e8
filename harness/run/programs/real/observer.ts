/** Records the event log of a live cluster: what its nodes log and send, and what the faults do. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EventLog, NodeEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { getEventLogPath, writeEventLog } from '../../../trace/programs/event-log/file.ts';
import type { FaultStartOrEnd } from '../../../trace/trace.ts';
import { EventRecorder } from '../event-log/recorder.ts';
import type { PairCounters } from './pair-counters.ts';

/** How often the packets are counted, which is how exact their times are. A judgement call. */
const COUNT_PERIOD_MS: Ms = 100;
/** The file in a trial's directory that has the lines of all nodes with their times. */
const MERGED_LOG_FILE = 'all-nodes.log';
const TIME_WIDTH = 9;

export class LiveClusterObserver {
  readonly recorder: EventRecorder;
  readonly #nodes: readonly NodeId[];
  readonly #counters: PairCounters | undefined;
  readonly #timer: NodeJS.Timeout;
  #countedAt = readTime();
  #origin: Ms | undefined;

  constructor(plan: TrialPlan, counters: PairCounters | undefined) {
    this.recorder = new EventRecorder(plan, 'live');
    this.#nodes = plan.nodes.map(({ id }) => id);
    this.#counters = counters;
    if (!counters) this.recorder.addGap({ kind: 'traffic' });
    this.#timer = setInterval(() => this.#countPackets(), COUNT_PERIOD_MS).unref();
  }

  /** @param origin time 0 of the trial, as a value of `process.hrtime.bigint()` */
  begin(origin: bigint): void {
    this.#origin = Number(origin) / 1e6;
  }

  recordLine(node: NodeId, text: string): void {
    this.recorder.addProgramEvent(node, { at: readTime(), action: { kind: 'log', text } });
  }

  recordNodeEvent(event: NodeEvent): void {
    this.#countPackets();
    this.recorder.addNodeEvent(this.#countedAt, event);
  }

  recordFaultChange(change: FaultStartOrEnd): void {
    this.#countPackets();
    this.recorder.addFaultChange(change, this.#origin!);
  }

  /** Writes the logs. A trial that never began ends at its time 0. */
  finish(folder: string): void {
    clearInterval(this.#timer);
    this.#countPackets();
    const log = this.recorder.buildLog(this.#origin ?? readTime());
    writeEventLog(getEventLogPath(folder), log);
    writeFileSync(join(folder, MERGED_LOG_FILE), formatMergedLog(log));
  }

  /** Packets get the earliest time that they can have, which is before the event that has them counted. */
  #countPackets(): void {
    for (const { from, to, packets } of this.#counters?.takeNewPackets() ?? [])
      this.recorder.addPackets(this.#nodes[from - 1]!, this.#nodes[to - 1]!, this.#countedAt, packets);
    this.#countedAt = readTime();
  }
}

function readTime(): Ms {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** Times are in seconds after the warm-up, as in reports. */
function formatMergedLog({ events, warmup }: EventLog): string {
  const lines = events.flatMap((event) => {
    const time = ((event.at - warmup) / 1000).toFixed(3).padStart(TIME_WIDTH);
    if (event.kind === 'omitted') return `${time} (${event.events} lines omitted)\n`;
    return event.kind === 'log' ? `${time} ${event.node} ${event.text}\n` : [];
  });
  return lines.join('');
}
