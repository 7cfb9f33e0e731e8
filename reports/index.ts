/**
 * The registry of built-in reporters, each loaded on first use. To add a reporter, write a file like the
 * others and list it here.
 */

import { relative, resolve } from 'node:path';
import { runAsHost } from '../harness/base/side-effects/owner.ts';
import { FlatlineError } from '../harness/base/util/errors.ts';
import { importDefaultExport } from '../harness/base/util/modules.ts';
import { didYouMean } from '../harness/base/util/suggest.ts';
import type { Reporter } from './define.ts';

export const builtInReporters = {
  terminal: lazy(() => import('./terminal.ts')),
  json: lazy(() => import('./json.ts')),
  html: lazy(() => import('./html/index.ts')),
  csv: lazy(() => import('./csv/index.ts')),
  markdown: lazy(() => import('./markdown.ts')),
  junit: lazy(() => import('./junit.ts')),
  github: lazy(() => import('./github/index.ts')),
  jsonl: lazy(() => import('./jsonl.ts')),
} as const;

/**
 * The reporter that writes a report's charts as SVG files. Only `tune` uses it, and users cannot select it by
 * name.
 */
export const svgReporter = lazy(() => import('./svg.ts'));

/** The name of a reporter, or the path of a file such as `./my-reporter.ts`. */
export type ReporterName = keyof typeof builtInReporters | (string & {});

/**
 * Returns an error message for an unknown reporter name, or undefined if the name is built in or a path. Does
 * not read files.
 */
export function validateReporterName(name: string): string | undefined {
  const builtInNames = Object.keys(builtInReporters);
  if (isReporterPath(name) || builtInNames.includes(name)) return undefined;
  return `unknown reporter "${name}"${didYouMean(name, builtInNames)} (built in: ${builtInNames.join(', ')}; for a custom reporter, pass its path: ./${name}.ts)`;
}

/** Whether a reporter name is the path of a file rather than the name of a built-in reporter. */
export function isReporterPath(name: string): boolean {
  return /[./\\]/.test(name);
}

export interface LoadedReporter extends Pick<Reporter, 'render'> {
  /** The origin of a custom reporter, usually its file, for error messages. Absent for built-in reporters. */
  readonly own?: string;
}

/**
 * Resolves reporter names, paths and objects. Custom reporters are loaded at once, so that their errors
 * appear before a run starts.
 */
export async function loadReporters(
  requested: readonly (ReporterName | Reporter)[],
): Promise<readonly LoadedReporter[]> {
  return Promise.all(
    requested.map(async (reporter) => {
      if (typeof reporter !== 'string') return { render: bindRender(reporter), own: 'defineReporter()' };
      return isReporterPath(reporter) ? importReporter(reporter) : requireBuiltIn(reporter);
    }),
  );
}

function requireBuiltIn(name: string): LoadedReporter {
  const problem = validateReporterName(name);
  if (problem) throw new FlatlineError('unknown-name', problem);
  return builtInReporters[name as keyof typeof builtInReporters];
}

async function importReporter(path: string): Promise<LoadedReporter> {
  const shown = relative('.', path);
  const file = shown.startsWith('..') ? path : shown;
  const exported = (await importDefaultExport(
    resolve(path),
    file,
    'reporter',
    'defineReporter',
  )) as Partial<Reporter>;
  if (typeof exported.render === 'function') return { render: bindRender(exported as Reporter), own: file };
  throw new FlatlineError('invalid-file', 'cannot load the reporter: `render` is missing', {
    where: file,
    fix: 'add: export default defineReporter({ render: (report) => ({ … }) })',
  });
}

function bindRender(reporter: Reporter): Reporter['render'] {
  return (...args) => runAsHost(() => reporter.render(...args));
}

function lazy(load: () => Promise<{ readonly default: Reporter }>) {
  return {
    load: async () => (await load()).default,
    render: async (...args: Parameters<Reporter['render']>) => (await load()).default.render(...args),
  };
}
