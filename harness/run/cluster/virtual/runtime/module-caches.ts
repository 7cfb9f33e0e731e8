/** Gives each process its own instances of the modules that it loads, CommonJS and ES modules alike. */
import { defineLocalProperty, getCurrentProcess } from './current.ts';
import { noteTurnProgress } from './event-loop.ts';
import { type CommonJsModule, commonJsLoader, esModuleLoader, InternalLoadCache } from './internals.ts';

/** Matches flatline's public API, which a program imports only for functions such as `defineSystem`. */
const API_URLS = new Set(
  ['ts', 'js'].map((type) => new URL(`../../../../index.${type}`, import.meta.url).href),
);

/** Loading the API takes longer than most trials, and it holds no state of a program, so it is loaded once. */
const sharedModules = new InternalLoadCache();

class ProcessLoadCache extends InternalLoadCache {
  override get(url: string, type?: string): unknown {
    return API_URLS.has(url) ? sharedModules.get(url, type) : super.get(url, type);
  }

  override set(url: string, type: string | undefined, job: unknown): unknown {
    noteTurnProgress();
    return API_URLS.has(url) ? sharedModules.set(url, type, job) : super.set(url, type, job);
  }
}

/** The file that each `require()` has resolved to, by directory and request. */
const resolvedFiles = new Map<string, string>();

function toResolutionKey(request: string, parent: CommonJsModule | undefined): string {
  return `${parent?.path}\0${request}`;
}

/**
 * Node.js remembers each resolution for the whole real process, and takes a remembered module that has not
 * finished loading for a circular dependency. That is wrong for a module which `import` has only prepared in
 * this process. Without a parent, Node.js does not take that shortcut.
 */
function avoidHalfLoadedModules(): void {
  const { _load: load, _resolveFilename: resolveFilename } = commonJsLoader;
  commonJsLoader._resolveFilename = (request, parent, ...rest) => {
    const file = resolveFilename.call(commonJsLoader, request, parent, ...rest);
    resolvedFiles.set(toResolutionKey(request, parent), file);
    return file;
  };
  commonJsLoader._load = (request, parent, ...rest) => {
    const file = parent && getCurrentProcess() && resolvedFiles.get(toResolutionKey(request, parent));
    if (file && commonJsLoader._cache[file]?.loaded === false)
      return load.call(commonJsLoader, file, undefined);
    return load.call(commonJsLoader, request, parent, ...rest);
  };
}

export function installModuleCaches(): void {
  defineLocalProperty(commonJsLoader, '_cache', () => Object.create(null));
  defineLocalProperty(esModuleLoader, 'loadCache', () => new ProcessLoadCache());
  avoidHalfLoadedModules();
}
