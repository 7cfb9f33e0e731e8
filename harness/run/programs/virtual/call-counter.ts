/** Counts the calls of each function with V8's precise coverage, which can double the time of a trial. */
import type { Debugger, Profiler, Session } from 'node:inspector';
import type { StackFrame } from '../../../base/util/stack-frames.ts';
import { parseProgramCallSite } from '../event-log/call-stack.ts';
import { requireInternal } from './runtime/internals.ts';

export interface CountedFunction {
  readonly name: string;
  readonly url: string;
  readonly scriptId: string;
  readonly offset: number;
  /** One count for each window. */
  readonly calls: number[];
}

/**
 * All methods are synchronous, because an inspector session answers at once if it inspects its own thread.
 */
export class CallCounter {
  /** Keyed by script and position, so that the instances of a module in several processes count together. */
  readonly functions = new Map<string, CountedFunction>();
  readonly #windowCount: number;
  readonly #session: Session = new (requireInternal<typeof import('node:inspector')>(
    'node:inspector',
  ).Session)();
  #firstLines: Map<string, number> | undefined;

  /** The caller must `close` the counter. */
  constructor(windowCount: number) {
    this.#windowCount = windowCount;
    this.#session.connect();
    this.#post('Profiler.enable');
    this.#post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  }

  beginWindow(): void {
    this.#post('Profiler.takePreciseCoverage');
  }

  endWindow(window: number): void {
    const { result } = this.#post<Profiler.TakePreciseCoverageReturnType>('Profiler.takePreciseCoverage');
    for (const { url, scriptId, functions } of result.filter((script) => !script.url.startsWith('node:'))) {
      for (const { functionName: name, ranges } of functions) {
        const { startOffset: offset, count } = ranges[0]!;
        if (count === 0) continue;
        const key = `${url} ${offset} ${name}`;
        const calls = this.functions.get(key)?.calls ?? new Array<number>(this.#windowCount).fill(0);
        calls[window]! += count;
        this.functions.set(key, { name, url, scriptId, offset, calls });
      }
    }
  }

  /** Returns undefined for a function of flatline, or one without a file. */
  locate({ url, scriptId, offset }: CountedFunction): StackFrame | undefined {
    this.#firstLines ??= this.#readFirstLines();
    const firstLine = this.#firstLines.get(scriptId);
    if (firstLine === undefined) return undefined;
    const { scriptSource } = this.#post<Debugger.GetScriptSourceReturnType>('Debugger.getScriptSource', {
      scriptId,
    });
    const lines = scriptSource.slice(0, offset).split('\n');
    return parseProgramCallSite(`    at ${url}:${firstLine + lines.length}:${lines.at(-1)!.length + 1}`)
      ?.frames[0];
  }

  close(): void {
    this.#post('Profiler.stopPreciseCoverage');
    this.#session.disconnect();
  }

  /**
   * Returns the first line number of each script, which the debugger announces when it starts. A bundle
   * begins one line early, with its wrapper.
   */
  #readFirstLines(): Map<string, number> {
    const firstLines = new Map<string, number>();
    this.#session.on('Debugger.scriptParsed', ({ params }) =>
      firstLines.set(params.scriptId, params.startLine),
    );
    this.#post('Debugger.enable');
    return firstLines;
  }

  #post<Answer>(method: string, parameters: object = {}): Answer {
    const reply: { error?: Error | null; answer?: unknown } = {};
    this.#session.post(method, parameters, (error, answer) => Object.assign(reply, { error, answer }));
    if (reply.error) throw reply.error;
    return reply.answer as Answer;
  }
}
