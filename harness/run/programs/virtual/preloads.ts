/** Decides which of the modules that NODE_OPTIONS preloads a child process of the simulation gets. */

const PRELOAD_OPTION = /^"?(?:-r|--require|--import|--loader|--experimental[-_]loader)(?:"?$|=)/;
/** Node.js splits the variable at spaces, except between double quotes. */
const WORD = /(?:"(?:\\.|[^"\\])*"|[^\s"])+/g;
/** Yarn's runtime, which lets `require()` and `node:fs` see the packages in its archives. */
const PNP_RUNTIME = /[\\/]\.pnp\.c?js"?$/;
/** Yarn's hooks for ES modules, which run in a thread. `plug-n-play.ts` stands in for them. */
const PNP_LOADER = /[\\/]\.pnp\.loader\.mjs"?$/;

/** Holds flatline's own value of NODE_OPTIONS in a child that starts with another. */
const ORIGINAL_VARIABLE = 'FLATLINE_ORIGINAL_NODE_OPTIONS';
const SKIPPED_WARNING =
  'the programs ran without the modules that NODE_OPTIONS preloads, because virtual time cannot start after them';

/** Whether a child starts with the user's preloads. It never starts with Yarn's, but loads their equivalent. */
export type PreloadMode = 'kept' | 'skipped';

let preloadWarnings: readonly string[] = [];

export function hasUserPreloads(nodeOptions = ''): boolean {
  return splitOptions(nodeOptions).some(isUserPreload);
}

/** Returns the environment variables that a child gets in place of flatline's NODE_OPTIONS. */
export function getPreloadVariables(mode: PreloadMode, nodeOptions = ''): Record<string, string> {
  const options = splitOptions(nodeOptions);
  const kept = options.filter((option) => !isPreload(option) || (mode === 'kept' && isUserPreload(option)));
  if (kept.length === options.length) return {};
  return { NODE_OPTIONS: kept.join(' '), [ORIGINAL_VARIABLE]: nodeOptions };
}

/** Gives a child flatline's value of NODE_OPTIONS back, because the compiler's process needs Yarn's preloads. */
export function restoreNodeOptions(): void {
  const original = process.env[ORIGINAL_VARIABLE];
  if (original === undefined) return;
  if (hasUserPreloads(original) && !hasUserPreloads(process.env['NODE_OPTIONS']))
    preloadWarnings = [SKIPPED_WARNING];
  process.env['NODE_OPTIONS'] = original;
  delete process.env[ORIGINAL_VARIABLE];
}

/** Returns what every trial of this child must say about its preloads. */
export function listPreloadWarnings(): readonly string[] {
  return preloadWarnings;
}

/** Returns the path of Yarn's runtime, if the options preload it. */
export function findPnpRuntime(nodeOptions = ''): string | undefined {
  const option = splitOptions(nodeOptions).find((text) => isPreload(text) && PNP_RUNTIME.test(text));
  return option
    ?.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1'))
    .replace(/^[^ =]+[ =]/, '');
}

/** Returns the options as they were written, each preload together with its module. */
function splitOptions(nodeOptions: string): string[] {
  const words = [...(nodeOptions.match(WORD) ?? [])];
  const options: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const takesNextWord = PRELOAD_OPTION.test(word) && !word.includes('=');
    options.push(takesNextWord ? `${word} ${words.shift() ?? ''}` : word);
  }
  return options;
}

function isPreload(option: string): boolean {
  return PRELOAD_OPTION.test(option.split(' ')[0]!);
}

function isUserPreload(option: string): boolean {
  return isPreload(option) && !PNP_RUNTIME.test(option) && !PNP_LOADER.test(option);
}
