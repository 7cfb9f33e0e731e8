/** Collects what the first pass over a status log shows about its latencies and times. */
import { formatTruncatedList } from '../../base/util/text.ts';
import { MINUTE } from '../../base/util/units.ts';
import type { ImportJob } from './define.ts';
import { type LatencyContext, type LatencyDecision, LatencyReader, rejectLatency } from './latencies.ts';
import { chooseWholeLatency } from './latency-names.ts';
import type { LineTime } from './line-time.ts';
import type { StatusReport } from './status-text.ts';
import { findTimeRoleInName, type TimeRole } from './time-role.ts';

const MAX_KEPT_VALUES = 100;

export class StatusLatencyTally {
  readonly #names = new Set<string>();
  readonly #samples = new Set<string>();
  readonly #timeRoles = new Set<TimeRole | undefined>();
  #hasJson = false;
  #hasWholeLatency = false;
  #lacksSeconds = false;

  add({ outcome, latencies, isJson = false }: StatusReport, time: LineTime): void {
    if (!latencies || outcome === 'down') return;
    const whole = chooseWholeLatency(latencies);
    for (const { name, text } of whole ? [whole] : latencies) {
      if (this.#names.size < MAX_KEPT_VALUES) this.#names.add(name);
      if (this.#samples.size < MAX_KEPT_VALUES) this.#samples.add(text);
    }
    this.#timeRoles.add(findTimeRoleInName(time.key));
    this.#hasJson ||= isJson;
    this.#hasWholeLatency ||= whole !== undefined;
    this.#lacksSeconds ||= time.resolution === MINUTE;
  }

  /** Returns undefined if the log has no latencies. */
  createReader(job: ImportJob): LatencyReader | undefined {
    if (this.#samples.size === 0) return undefined;
    const context: LatencyContext = {
      place: this.#place,
      unit: job.options.unit,
      unitFix: 'set it with --unit',
      role: this.#timeRoles.size === 1 ? [...this.#timeRoles][0] : undefined,
      roleFix: 'write each time as a field named sent_at or received_at',
    };
    return new LatencyReader(job, context, this.#samples);
  }

  /** Call this once, after the reader has seen the last check. */
  async decide(reader: LatencyReader): Promise<LatencyDecision> {
    if (!this.#hasWholeLatency)
      return rejectLatency(
        this.#place,
        'it is unclear which value times the whole check; name it latency_ms',
      );
    const decision = await reader.decide();
    if (decision.role === 'arrived' && this.#lacksSeconds)
      return rejectLatency(this.#place, 'the arrival times have no seconds');
    // A number that is the same in every message is part of its wording, and changes no gap.
    const isWording = !this.#hasJson && this.#samples.size === 1 && decision.role === undefined;
    return isWording ? { ...decision, warnings: [] } : decision;
  }

  get #place(): string {
    const names = [...this.#names].filter((name) => name !== '').map((name) => `"${name}"`);
    return names.length > 0 ? `in ${formatTruncatedList(names)}` : 'on the lines';
  }
}
