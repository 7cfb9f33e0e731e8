/** Tells when the memory that programs keep alive has grown too much. Garbage does not count. */
import { getHeapStatistics } from 'node:v8';
import { AllocationSampler, type MemoryKind, measureMemory } from './allocation-sampler.ts';
import { requireInternal, setFlagsFromString } from './internals.ts';
import type { VirtualProcess } from './process.ts';

const MEBIBYTE = 2 ** 20;
/** V8 aborts the process if the heap is full, so a trial may fill only this share of what is free. */
const MAX_FREE_HEAP_SHARE = 0.7;
/** From this share of the limit on, allocations are sampled. */
const SUSPICIOUS_SHARE = 1 / 3;
/** The samples must cover this share of the limit, even if the first check comes late. */
const MIN_SAMPLED_SHARE = 0.1;
const OLD_SPACE_OPTION = /.*--max[-_]old[-_]space[-_]size=(\d+)/;

export interface MemoryExcess {
  readonly limitBytes: number;
  readonly owner: VirtualProcess;
  /** The function that allocates, as a line of a stack. */
  readonly frame: string | undefined;
}

/** A limit on the growth since its construction. */
export class MemoryLimit {
  /** The resident memory from which on `check` should be called often. */
  readonly suspiciousResidentBytes: number;
  readonly #baseline = measureMemory();
  readonly #limits: Record<MemoryKind, number>;
  #sampler: AllocationSampler | undefined;

  /** @param maxBytes applies to the heap and to Buffers, each on its own */
  constructor(maxBytes: number) {
    const heap = Math.min(maxBytes, MAX_FREE_HEAP_SHARE * (readHeapLimit() - this.#baseline.heap));
    this.#limits = { heap, buffers: maxBytes };
    this.suspiciousResidentBytes = process.memoryUsage.rss() + SUSPICIOUS_SHARE * heap;
  }

  check(): MemoryExcess | undefined {
    const suspect = this.#findKindAbove(SUSPICIOUS_SHARE);
    if (!suspect) return undefined;
    this.#sampler ??= new AllocationSampler(suspect);
    const { kind: sampled, growth } = this.#sampler;
    const isConclusive =
      this.#findKindAbove(1) && (suspect !== sampled || growth > MIN_SAMPLED_SHARE * this.#limits[sampled]);
    const owner = isConclusive && this.#sampler.findProcess();
    if (!owner) return undefined;
    collectGarbage();
    const kind = this.#findKindAbove(1);
    return kind && { limitBytes: this.#limits[kind], owner, frame: this.#sampler.findFrame() };
  }

  #findKindAbove(share: number): MemoryKind | undefined {
    const used = measureMemory();
    return (['buffers', 'heap'] as const).find(
      (kind) => used[kind] - this.#baseline[kind] > share * this.#limits[kind],
    );
  }
}

/** V8's own figure includes the young generation, which can be as large as a small old one. */
function readHeapLimit(): number {
  const option = OLD_SPACE_OPTION.exec(process.env['NODE_OPTIONS'] ?? '')?.[1];
  return Number(option ?? 0) * MEBIBYTE || getHeapStatistics().heap_size_limit;
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  const collect = requireInternal<typeof import('node:vm')>('node:vm').runInNewContext('gc') as () => void;
  collect();
  // V8 frees the bytes of dead Buffers in the background, and waits for that before the next collection.
  collect();
}
