/** Reads the source behind a position in a file that Node.js ran, through its source map if it has one. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Ms } from '../../base/model/cluster.ts';
import { resolveMapSource } from '../../base/util/loading/map-sources.ts';
import type { StackFrame } from '../../base/util/stack-frames.ts';

/** Larger than the bundles and maps of libraries. */
const MAX_FILE_BYTES = 30_000_000;
/** A checkout writes a source and its build within this time. */
const MAX_CHECKOUT_TIME_MS: Ms = 2000;
const MAP_COMMENT = /\/\/# sourceMappingURL=(\S+)\s*$/;
/** As in `webpack://app/src/client.ts`. */
const BUNDLER_PREFIX = /^[\w-]+:\/\/[^/]*\//;
const INLINE_MAP = /^data:application\/json;(?:charset=[\w-]+;)?base64,/;

export interface SourcePosition extends StackFrame {
  /** The lines of the file. Empty if it cannot be read. */
  readonly lines: readonly string[];
}

interface LoadedMap {
  readonly map: SourceMap;
  readonly payload: SourceMapPayload;
  /** The directory from which the map names its sources. */
  readonly folder: string;
}

export class SourceReader {
  /** The generated files whose source map exists, but could not be used. */
  readonly filesWithBrokenMaps: Set<string> = new Set();
  readonly #texts = new Map<string, string | undefined>();
  readonly #linesByText = new Map<string, readonly string[]>();
  readonly #maps = new Map<string, LoadedMap | undefined>();

  /** Stays in the generated file if the source that it was built from is neither in the map nor on disk. */
  read(frame: StackFrame): SourcePosition {
    const generated = { ...frame, file: resolve(frame.file) };
    try {
      const original = this.#findOriginal(generated);
      if (original) return original;
    } catch {
      // Without a usable map, the generated line is still the line that ran.
      this.filesWithBrokenMaps.add(generated.file);
      this.#maps.set(generated.file, undefined);
    }
    return { ...generated, lines: this.#splitLines(this.#readText(generated.file)) };
  }

  #findOriginal({ file, line, column }: StackFrame): SourcePosition | undefined {
    const loaded = this.#maps.getOrInsertComputed(file, () => this.#loadMap(file));
    const entry = loaded?.map.findEntry(line - 1, column - 1);
    if (!loaded || !entry || !('originalSource' in entry) || entry.generatedLine !== line - 1)
      return undefined;
    const { sources, sourcesContent, sourceRoot } = loaded.payload;
    const { originalSource: source, originalLine, originalColumn } = entry;
    const path = resolveSource(source, resolve(loaded.folder, sourceRoot ?? ''));
    const text =
      sourcesContent?.[sources.indexOf(source)] ??
      (isEditedAfterBuild(path, file) ? undefined : this.#readText(path));
    if (text === undefined) return undefined;
    return { file: path, line: originalLine + 1, column: originalColumn + 1, lines: this.#splitLines(text) };
  }

  #loadMap(file: string): LoadedMap | undefined {
    const text = this.#readText(file)?.trimEnd() ?? '';
    const url = MAP_COMMENT.exec(text.slice(text.lastIndexOf('\n') + 1))?.[1];
    if (url === undefined) return undefined;
    const isInline = INLINE_MAP.test(url);
    const path = isInline ? file : resolve(dirname(file), decodeURIComponent(url));
    const json = isInline
      ? Buffer.from(url.replace(INLINE_MAP, ''), 'base64').toString()
      : this.#readText(path);
    // Many packages are published without the maps that they name.
    if (json === undefined) return undefined;
    const payload = JSON.parse(json) as SourceMapPayload;
    return { map: new SourceMap(payload), payload, folder: dirname(path) };
  }

  #splitLines(text: string | undefined): readonly string[] {
    if (text === undefined) return [];
    return this.#linesByText.getOrInsertComputed(text, () =>
      text.replace(/^\uFEFF/, '').split(/\r\n|[\r\n]/),
    );
  }

  #readText(path: string): string | undefined {
    return this.#texts.getOrInsertComputed(path, () => readSmallFile(path));
  }
}

/** A bundler names a source from the root of its project, which is a parent of the bundle's directory. */
function resolveSource(source: string, folder: string): string {
  if (source.startsWith('file:')) return fileURLToPath(source);
  const path = source.replace(BUNDLER_PREFIX, '');
  if (path === source) return resolveMapSource(folder, path);
  const candidates = ['.', '..', '../..'].map((parent) => resolve(folder, parent, path));
  return candidates.find((candidate) => existsSync(candidate)) ?? candidates[1]!;
}

/** The files of a package have the time of their installation, in any order. */
function isEditedAfterBuild(source: string, generated: string): boolean {
  const readTime = (path: string): Ms => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return !generated.includes('node_modules') && readTime(source) > readTime(generated) + MAX_CHECKOUT_TIME_MS;
}

function readSmallFile(path: string): string | undefined {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= MAX_FILE_BYTES ? readFileSync(path, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}
