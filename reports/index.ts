/** All reporters. To add one, write a file like the others and list it here. Each is loaded when it is used. */
import { relative, resolve } from 'node:path';
import { FlatlineError } from '../harness/base/util/errors.ts';
import { importDefault } from '../harness/base/util/modules.ts';
import { didYouMean } from '../harness/base/util/suggest.ts';
import type { Reporter } from './define.ts';

export const reporters = {
  terminal: lazy(() => import('./terminal.ts')),
  json: lazy(() => import('./json.ts')),
  html: lazy(() => import('./html/index.ts')),
  csv: lazy(() => import('./csv.ts')),
  markdown: lazy(() => import('./markdown.ts')),
  junit: lazy(() => import('./junit.ts')),
  github: lazy(() => import('./github.ts')),
  jsonl: lazy(() => import('./jsonl.ts')),
} as const;

/** Draws the charts of a report. Only `tune` uses it, by itself. */
export const svg = lazy(() => import('./svg.ts'));

/** The name of a reporter, or the path of a file such as `./my-reporter.ts`. */
export type ReporterName = keyof typeof reporters | (string & {});

/** What is wrong with the name of a reporter; undefined if nothing is. Files are not read. */
export function reporterProblem(written: string): string | undefined {
  const known = Object.keys(reporters);
  if (namesReporterFile(written) || known.includes(written)) return undefined;
  return `unknown reporter "${written}"${didYouMean(written, known)} (built in: ${known.join(', ')}; for a custom reporter, pass its path: ./${written}.ts)`;
}

/** Whether the user means a file, not a built-in reporter. */
export function namesReporterFile(written: string): boolean {
  return /[./\\]/.test(written);
}

export interface UsableReporter extends Pick<Reporter, 'render'> {
  /** Set if it is not built in: its file, for errors. */
  readonly own?: string;
}

/** Loads the reporters in files, so that their errors show before a run starts. */
export async function findReporters(
  given: readonly (ReporterName | Reporter)[],
): Promise<readonly UsableReporter[]> {
  return Promise.all(
    given.map(async (one) => {
      if (typeof one !== 'string') return { render: rendering(one), own: 'defineReporter()' };
      return namesReporterFile(one) ? reporterIn(one) : builtIn(one);
    }),
  );
}

function builtIn(name: string): UsableReporter {
  const problem = reporterProblem(name);
  if (problem) throw new FlatlineError('unknown-name', problem);
  return reporters[name as keyof typeof reporters];
}

async function reporterIn(path: string): Promise<UsableReporter> {
  const shown = relative('.', path);
  const file = shown.startsWith('..') ? path : shown;
  const found = (await importDefault(resolve(path), file, 'reporter', 'defineReporter')) as Partial<Reporter>;
  if (typeof found.render === 'function') return { render: rendering(found as Reporter), own: file };
  throw new FlatlineError('invalid-file', 'cannot load the reporter: `render` is missing', {
    where: file,
    fix: 'add: export default defineReporter({ render: (report) => ({ … }) })',
  });
}

function rendering(reporter: Reporter): Reporter['render'] {
  return (...args) => reporter.render(...args);
}

function lazy(load: () => Promise<{ readonly default: Reporter }>) {
  return {
    load: async () => (await load()).default,
    render: async (...given: Parameters<Reporter['render']>) => (await load()).default.render(...given),
  };
}
