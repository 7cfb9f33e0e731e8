/** Maps positions in the bundles that this process has loaded to the files that they were built from. */
import { SourceMap, type SourceMapPayload } from 'node:module';
import type { StackFrame } from '../stack-frames.ts';
import { formatFrame, replaceFramePositions } from '../stack-frames.ts';

type StackFormatter = (error: Error, sites: NodeJS.CallSite[]) => unknown;

/** A map is decoded at its first use. */
const mapsByScript = new Map<string, { readonly payload: SourceMapPayload; decoded?: SourceMap }>();
const mappingFormatters = new WeakSet<StackFormatter>();

export function registerBundleMap(scriptName: string, payload: SourceMapPayload): void {
  mapsByScript.set(scriptName, { payload });
}

/** Returns undefined for code that the compiler has added. A position outside of every bundle stays as it is. */
export function findOriginalPosition(position: StackFrame): StackFrame | undefined {
  const map = mapsByScript.get(position.file);
  if (!map) return position;
  map.decoded ??= new SourceMap(map.payload);
  const entry = map.decoded.findEntry(position.line - 1, position.column - 1);
  if (!('originalSource' in entry) || entry.generatedLine !== position.line - 1) return undefined;
  if (!entry.originalSource) return undefined;
  return { file: entry.originalSource, line: entry.originalLine + 1, column: entry.originalColumn + 1 };
}

/**
 * Makes the stacks of errors name original positions. The source map support of Node.js would also change the
 * stacks of files that flatline has not compiled, and decode each map again in every virtual process.
 */
export function mapStacksOfErrors(): void {
  const format = Reflect.get(Error, 'prepareStackTrace') as StackFormatter | undefined;
  if (!format || mappingFormatters.has(format)) return;
  const formatAndMap: StackFormatter = (error, sites) => {
    const stack = format(error, sites);
    return typeof stack === 'string' && mapsByScript.size > 0 ? mapStack(stack) : stack;
  };
  mappingFormatters.add(formatAndMap);
  Error.prepareStackTrace = formatAndMap;
}

function mapStack(stack: string): string {
  return replaceFramePositions(stack, (frame) => {
    const original = findOriginalPosition(frame);
    return original ? formatFrame(original) : '<anonymous>';
  });
}
