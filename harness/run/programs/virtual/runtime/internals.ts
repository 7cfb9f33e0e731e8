/**
 * Typed views of the internals of Node.js, which need `--expose-internals`. Any release of Node.js may change
 * them, so the child process starts with a self-test.
 */
import { createRequire } from 'node:module';
import type { Ms } from '../../../../base/model/cluster.ts';

const require = createRequire(import.meta.url);

/** Loads a module of Node.js, such as `internal/timers`. Unlike `import`, this happens at the call. */
export function requireInternal<T>(id: string): T {
  return require(id) as T;
}

const bindings = requireInternal<{ internalBinding(name: string): unknown; primordials: object }>(
  'internal/test/binding',
);

/** Returns the C++ part of a module of Node.js, such as `tcp_wrap`. */
export function internalBinding<T>(name: string): T {
  return bindings.internalBinding(name) as T;
}

export type AnyFunction = (...args: unknown[]) => unknown;

/** The real process, with its undocumented members. */
export const realProcess = process as NodeJS.Process & {
  /** The built-in modules that have been loaded, as in `NativeModule net`. */
  readonly moduleLoadList: readonly string[];
  _tickCallback(): void;
  _getActiveRequests(): unknown[];
};

/** Does what Node.js does if a callback throws. */
export const { triggerUncaughtException } = internalBinding<{
  triggerUncaughtException(error: unknown, isFromPromise: boolean): void;
}>('errors');

/** Unlike the function of `node:v8`, this is not taken for a call of the program, which causes a warning. */
export const { setFlagsFromString } = internalBinding<{ setFlagsFromString(flags: string): void }>('v8');

// Timers

interface LinkedTimer {
  readonly _idleNext: LinkedTimer;
}

/** The timers of one duration, which form a ring with the list. */
export interface TimerList extends LinkedTimer {
  readonly msecs: Ms;
  readonly expiry: Ms;
  readonly id: number;
  priorityQueuePosition: number | null;
}

export interface TimerListQueue {
  insert(list: TimerList): void;
  peek(): TimerList | undefined;
  shift(): TimerList | undefined;
  removeAt(position: number): void;
  percolateDown(position: number): void;
}

export interface LinkedImmediate extends NodeJS.Immediate {
  readonly _idleNext: LinkedImmediate | null;
  readonly _destroyed: boolean;
}

export const internalTimers = requireInternal<{
  readonly Timeout: { readonly prototype: object };
  readonly timerListMap: Record<string, TimerList>;
  readonly timerListQueue: TimerListQueue;
  readonly immediateQueue: {
    readonly head: LinkedImmediate | null;
    append(immediate: LinkedImmediate): void;
    remove(immediate: LinkedImmediate): void;
  };
  getTimerCallbacks(runNextTicks: () => void): {
    processImmediate(): void;
    /** Returns the next expiry, which is negative if no timer keeps the process alive, or 0 for none. */
    processTimers(now: Ms): Ms;
  };
}>('internal/timers');

export const timersBinding = internalBinding<{
  /** The only element counts the timers that keep the process alive. */
  readonly timeoutInfo: Int32Array;
  readonly immediateInfo: Uint32Array;
  getLibuvNow(): Ms;
  scheduleTimer(delay: Ms): void;
  toggleTimerRef(isReferenced: boolean): void;
  setupTimers(processImmediate: () => void, processTimers: (now: Ms) => Ms): void;
}>('timers');

export const InternalPriorityQueue =
  requireInternal<
    new (
      compare: (a: TimerList, b: TimerList) => number,
      setPosition: (list: TimerList, position: number) => void,
    ) => TimerListQueue
  >('internal/priority_queue');

// Modules

export interface CommonJsModule {
  readonly path: string;
  filename: string;
  paths: string[];
  loaded: boolean;
  exports: unknown;
}

export const commonJsLoader = requireInternal<{
  new (file: string, parent: CommonJsModule): CommonJsModule;
  _nodeModulePaths(directory: string): string[];
  _cache: Record<string, CommonJsModule | undefined>;
  readonly _extensions: { '.json': (module: CommonJsModule, file: string) => void };
  _load(request: string, parent: CommonJsModule | undefined, ...rest: unknown[]): unknown;
  _resolveFilename(
    request: string,
    parent: CommonJsModule | undefined,
    isMain?: boolean,
    options?: { readonly paths?: readonly string[] },
  ): string;
  readonly prototype: {
    _compile(this: CommonJsModule, source: string, file: string, format?: string): unknown;
  };
  runMain(path: string): void;
}>('node:module');

export const { makeRequireFunction } = requireInternal<{
  makeRequireFunction(module: CommonJsModule): NodeJS.Require;
}>('internal/modules/helpers');

const contextify = internalBinding<{
  compileFunctionForCJSLoader(
    source: string,
    file: string,
    isSingleExecutable: boolean,
    detectsEsModule: boolean,
  ): { readonly function?: AnyFunction; readonly canParseAsESM?: boolean };
}>('contextify');

/** Returns the function that evaluates a CommonJS file, or undefined if the file is an ES module. */
export function compileCommonJs(source: string, file: string): AnyFunction | undefined {
  const compiled = contextify.compileFunctionForCJSLoader(source, file, false, true);
  return compiled.canParseAsESM ? undefined : compiled.function;
}

/** The ES modules that have been loaded. */
export interface LoadCache {
  get(url: string, type?: string): unknown;
  set(url: string, type: string | undefined, job: unknown): unknown;
}

interface EsModuleLoader {
  loadCache: LoadCache;
  /** Reads a module's source and format. */
  load(url: string, context: { readonly importAttributes?: { readonly type?: string } }): object;
}

export const esModuleLoader = requireInternal<{ getOrInitializeCascadedLoader(): EsModuleLoader }>(
  'internal/modules/esm/loader',
).getOrInitializeCascadedLoader();

export const InternalLoadCache = requireInternal<{ LoadCache: new () => LoadCache }>(
  'internal/modules/esm/module_map',
).LoadCache;

/** Compiles a built-in module. Each call of the result evaluates a new copy and returns its exports. */
export function compileBuiltin(id: string): () => Record<string, unknown> {
  const evaluate = internalBinding<{ compileFunction(id: string): AnyFunction }>('builtins').compileFunction(
    id,
  );
  return () => {
    const module = { exports: {} };
    evaluate(module.exports, require, module, process, bindings.internalBinding, bindings.primordials);
    return module.exports;
  };
}

// Files

/** The last argument of an asynchronous call of `fsBinding`. */
export interface FileRequest {
  oncomplete(error: null, result: number): void;
}

export const fsBinding = internalBinding<Record<string, AnyFunction | undefined>>('fs');
