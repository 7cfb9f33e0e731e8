/**
 * Parses a documentation page into the steps that a user follows: files to save, edits to make and commands
 * to run.
 */
import { readGuideText } from './guides.ts';

export interface CommandStep {
  readonly kind: 'command';
  readonly command: string;
  /** The expected exit code, taken from a comment such as `# exits 1` (default: 0). */
  readonly exitCode: number;
  /** The output that the page shows below the command. */
  readonly output?: string;
}

export type WalkthroughStep =
  | CommandStep
  | { readonly kind: 'file'; readonly path: string; readonly content: string }
  | { readonly kind: 'edit'; readonly path: string; readonly before: string; readonly after: string };

const BLOCK_OR_INLINE_COMMAND = /^```(\w*)\n([\s\S]*?)^```$|`((?:npm|npx flatline) [^`]+)`/gm;

export function readWalkthroughSteps(page: string): WalkthroughStep[] {
  return [...readGuideText(page).matchAll(BLOCK_OR_INLINE_COMMAND)].flatMap(([, language, block, inline]) =>
    inline === undefined ? parseBlock(language!, block!.trimEnd().split('\n')) : [parseCommand(inline)],
  );
}

function parseBlock(language: string, lines: readonly string[]): WalkthroughStep[] {
  const [first = '', ...rest] = lines;
  const path = first.replace(/^ ?(#|\/\/) /, '');
  switch (language) {
    case '':
      return [];
    case 'sh':
      return lines.map(parseCommand);
    case 'console':
      return [{ ...parseCommand(first.replace(/^\$ /, '')), output: rest.join('\n') }];
    case 'diff':
      return [{ kind: 'edit', path, before: diffSide(rest, '-'), after: diffSide(rest, '+') }];
    default:
      return [{ kind: 'file', path, content: `${lines.join('\n')}\n` }];
  }
}

function parseCommand(line: string): CommandStep {
  const [command, comment = ''] = line.split(/ {2,}# /);
  const exitCode = Number(/^exits (\d+)/.exec(comment)?.[1] ?? 0);
  return { kind: 'command', command: command!, exitCode };
}

function diffSide(lines: readonly string[], sign: '-' | '+'): string {
  return lines
    .filter((line) => line.startsWith(sign))
    .map((line) => line.slice(1))
    .join('\n');
}
