/** Finds the process and the function that fill the memory. It slows turns down, so it starts on suspicion. */
import type { HeapProfiler, Runtime, Session } from 'node:inspector';
import { getHeapStatistics } from 'node:v8';
import { sum } from '../../../../base/stats/arrays.ts';
import { parseProgramCallSite } from '../../event-log/call-stack.ts';
import { addContextSwitch, getCurrentProcess, runAsHarness } from './current.ts';
import { markChildSpent } from './health.ts';
import { requireInternal } from './internals.ts';
import type { VirtualProcess } from './process.ts';

/** The bytes of a Buffer are outside the heap. V8 samples only the small object that refers to them. */
const SAMPLING_INTERVAL_BYTES = { heap: 2 ** 16, buffers: 64 } as const;
const BUFFER_FRAME = /^node:(?:internal\/)?buffer |^ (?:ArrayBuffer|\w+\d+\w*Array)$/;
/** A function is blamed only if it holds more than this share of the programs' samples. */
const MIN_BLAMED_SHARE = 0.5;

export type MemoryKind = keyof typeof SAMPLING_INTERVAL_BYTES;

export function measureMemory(): Record<MemoryKind, number> {
  const { used_heap_size: heap, external_memory: buffers } = runAsHarness(getHeapStatistics);
  return { heap, buffers };
}

export class AllocationSampler {
  readonly kind: MemoryKind;
  readonly #session: Session | undefined;
  readonly #bytesByProcess = new Map<VirtualProcess, number>();
  readonly #bytesAtStart: number;
  #bytesAtSwitch: number;

  constructor(kind: MemoryKind) {
    this.kind = kind;
    this.#bytesAtStart = measureMemory()[kind];
    this.#bytesAtSwitch = this.#bytesAtStart;
    // Neither the context switch nor the profiler is ever removed.
    markChildSpent();
    addContextSwitch({ enter: () => this.#charge(undefined), leave: (owner) => this.#charge(owner) });
    if (!process.features.inspector) return;
    this.#session = new (requireInternal<typeof import('node:inspector')>('node:inspector').Session)();
    this.#session.connect();
    this.#session.post('HeapProfiler.startSampling', { samplingInterval: SAMPLING_INTERVAL_BYTES[kind] });
  }

  /** The bytes that were added since the sampling began. */
  get growth(): number {
    return measureMemory()[this.kind] - this.#bytesAtStart;
  }

  /** Returns the process in whose turns the memory has grown most. */
  findProcess(): VirtualProcess | undefined {
    this.#charge(getCurrentProcess());
    return [...this.#bytesByProcess].sort(([, a], [, b]) => b - a)[0]?.[0];
  }

  /** Returns the first line of the function that allocated most of what is alive, as a line of a stack. */
  findFrame(): string | undefined {
    const bytesByFrame = new Map<string, number>();
    // A session on its own thread answers at once.
    this.#session?.post('HeapProfiler.getSamplingProfile', (error, result) => {
      if (!error) this.#addSamples(result.profile.head, undefined, false, bytesByFrame);
    });
    const total = sum([...bytesByFrame.values()]);
    return [...bytesByFrame].find(([, bytes]) => bytes > MIN_BLAMED_SHARE * total)?.[0];
  }

  #charge(owner: VirtualProcess | undefined): void {
    const bytes = measureMemory()[this.kind];
    // A garbage collection frees the memory of all processes, so it is credited to none.
    const growth = Math.max(0, bytes - this.#bytesAtSwitch);
    this.#bytesAtSwitch = bytes;
    if (owner) this.#bytesByProcess.set(owner, (this.#bytesByProcess.get(owner) ?? 0) + growth);
  }

  /** Adds each sample to the innermost frame of a program that is above it. */
  #addSamples(
    { callFrame, selfSize, children }: HeapProfiler.SamplingHeapProfileNode,
    caller: string | undefined,
    isCallerInBuffer: boolean,
    bytesByFrame: Map<string, number>,
  ): void {
    const own = formatFrame(callFrame);
    const isInProgram = parseProgramCallSite(own) !== undefined;
    const frame = isInProgram ? own : caller;
    const isInBuffer =
      !isInProgram && (isCallerInBuffer || BUFFER_FRAME.test(`${callFrame.url} ${callFrame.functionName}`));
    if (frame !== undefined && (this.kind === 'heap' || isInBuffer))
      bytesByFrame.set(frame, (bytesByFrame.get(frame) ?? 0) + selfSize);
    for (const child of children) this.#addSamples(child, frame, isInBuffer, bytesByFrame);
  }
}

function formatFrame({ functionName, url, lineNumber, columnNumber }: Runtime.CallFrame): string {
  const location = `${url}:${lineNumber + 1}:${columnNumber + 1}`;
  return functionName === '' ? `    at ${location}` : `    at ${functionName} (${location})`;
}
