/** Reads and rewrites the frames in the `stack` of an error. */
import { getNodeBuiltinModule } from './builtin.ts';

export interface StackFrame {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

interface ParsedStackFrame extends StackFrame {
  /** The whole line of the stack. */
  readonly text: string;
}

/** Captures the text before the position, the script, its line and column, and the text after them. */
const FRAME_LINE = /^( {4}at (?:async )?(?:.*? \()?)(.+?):(\d+):(\d+)(\)?)$/gm;
const nodeUrl = getNodeBuiltinModule?.('node:url');

/** Returns the frames that have a position, from the innermost. */
export function parseStackFrames(stack: string): ParsedStackFrame[] {
  return [...stack.matchAll(FRAME_LINE)].map(([text, , script = '', line, column]) => ({
    text,
    file: toScriptPath(script),
    line: Number(line),
    column: Number(column),
  }));
}

/** Replaces the `file:line:column` of each frame. `describe` gets each script as the stack names it. */
export function replaceFramePositions(stack: string, describe: (frame: StackFrame) => string): string {
  return stack.replace(
    FRAME_LINE,
    (_, before: string, file: string, line: string, column: string, after: string) =>
      `${before}${describe({ file, line: Number(line), column: Number(column) })}${after}`,
  );
}

/** Node.js names an ES module by its URL, and any other script by its path. */
export function toScriptPath(script: string): string {
  return nodeUrl && script.startsWith('file:///') ? nodeUrl.fileURLToPath(script) : script;
}

export function formatFrame({ file, line, column }: StackFrame): string {
  return `${file}:${line}:${column}`;
}
