/** Remembers the deadlines of an external program, because a search replays many settings more than once. */
import { collectDeadlines, type DetectorContext, type DetectorDefinition } from '../../../base/detector.ts';
import { HeartbeatSlidingWindow, type ReplayableSenderLife } from '../../scoring/margins/heartbeats.ts';
import type { DetectorParams } from '../../scoring/margins/ranges.ts';

/** This many deadlines take 256 MB. */
const MAX_REMEMBERED_DEADLINES = 32_000_000;

/** The deadlines of whole lives. The settings that were not used for longest are forgotten first. */
export class DeadlineMemo {
  readonly #definition: DetectorDefinition;
  readonly #bySetting = new Map<string, Map<ReplayableSenderLife, Float64Array>>();
  #size = 0;

  constructor(definition: DetectorDefinition) {
    this.#definition = definition;
  }

  get(params: DetectorParams, context: DetectorContext, life: ReplayableSenderLife): Float64Array {
    const key = JSON.stringify(params);
    const byLife = this.#bySetting.get(key) ?? new Map<ReplayableSenderLife, Float64Array>();
    this.#bySetting.delete(key);
    this.#bySetting.set(key, byLife);
    const known = byLife.get(life);
    if (known) return known;
    const { count } = life.heartbeats;
    const { at, seq, sentAt } = new HeartbeatSlidingWindow(life).moveTo(0, count);
    const detector = this.#definition.create(params, context);
    const deadlines = collectDeadlines(detector, { at, seq, sentAt, from: 0, to: count });
    if (this.#makeRoom(count, key)) {
      byLife.set(life, deadlines);
      this.#size += count;
    }
    return deadlines;
  }

  #makeRoom(count: number, keptKey: string): boolean {
    for (const [key, byLife] of this.#bySetting) {
      if (key === keptKey || this.#size + count <= MAX_REMEMBERED_DEADLINES) break;
      for (const { length } of byLife.values()) this.#size -= length;
      this.#bySetting.delete(key);
    }
    return this.#size + count <= MAX_REMEMBERED_DEADLINES;
  }
}
