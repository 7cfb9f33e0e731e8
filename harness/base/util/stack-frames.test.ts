import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { formatFrame, parseStackFrames, replaceFramePositions } from './stack-frames.ts';

test('reads named, anonymous and asynchronous frames, and skips those without a position', () => {
  const module = resolve('my app/feed.mjs');
  const stack = [
    'Error: failed at 10:20:30',
    '    at Feed.connect (/app (copy)/feed.cjs:3:7)',
    '    at Array.map (<anonymous>)',
    `    at async ${pathToFileURL(module)}:12:1`,
    '    at async run (node:internal/main:5:9)',
  ].join('\n');
  expect(parseStackFrames(stack).map(formatFrame)).toEqual([
    '/app (copy)/feed.cjs:3:7',
    `${module}:12:1`,
    'node:internal/main:5:9',
  ]);
});

test('replaces only the positions', () => {
  const stack = 'Error: a:1:1\n    at f (a:1:2)\n    at async b:3:4';
  const moved = replaceFramePositions(stack, (frame) => formatFrame({ ...frame, line: frame.line + 10 }));
  expect(moved).toBe('Error: a:1:1\n    at f (a:11:2)\n    at async b:13:4');
});
