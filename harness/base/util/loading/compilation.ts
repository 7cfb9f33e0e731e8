/** What the plugins of one compilation share. */
import { readFileSync } from 'node:fs';
import { isAbsolute, sep } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { RolldownLog } from 'rolldown';
import type { BundleRequest, CompileProblem } from './bundle.ts';
import type { BundlerOptions } from './bundler-options.ts';

export interface Compilation {
  readonly request: BundleRequest;
  /** The real path of the requested file. */
  readonly entry: string;
  readonly options: BundlerOptions;
  /** Any problem fails the compilation. */
  readonly problems: CompileProblem[];
  /**
   * Whether each exported type gets an undefined value. A compiler that sees one file at a time cannot tell
   * that a re-export, or the metadata of a decorator, names a type.
   */
  readonly exportsTypes: boolean;
  /** Collects the scripts that the code may start as workers. */
  readonly workerFiles: Set<string>;
  /** Collects the variables that the project's own code reads from `import.meta.env`. */
  readonly envReads: Set<string>;
  /** Call this before a file is read. */
  noteInput(path: string): void;
}

export function isInInstalledPackage(path: string): boolean {
  return path.includes(`${sep}node_modules${sep}`);
}

/** Keeps only the headline, because the excerpt below it may show a secret. */
export function toCompileProblem({
  message,
  id,
  loc,
}: Pick<RolldownLog, 'message' | 'id' | 'loc'>): CompileProblem {
  const [headline = ''] = stripVTControlCharacters(message).split('\n');
  const file = loc?.file ?? id;
  return {
    message: headline.replace(/^\[\w+\] /, '').replace(/\.$/, ''),
    file: file !== undefined && isAbsolute(file) ? file : id,
    position: loc && `${loc.line}:${loc.column + 1}`,
  };
}

/** Returns the line and column at which a file first has one of the texts. */
export function findTextPosition(file: string, texts: readonly string[]): string | undefined {
  for (const [index, line] of readFileSync(file, 'utf8').split('\n').entries()) {
    const found = texts.find((text) => line.includes(text));
    if (found !== undefined) return `${index + 1}:${line.indexOf(found) + 1}`;
  }
  return undefined;
}
