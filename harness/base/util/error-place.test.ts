import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { messageWithSourceLocation } from './error-place.ts';

const shown = join('..', 'my project', 'max-gap.ts');
const path = resolve(shown);

test.each([
  `check (${pathToFileURL(path).href}:9:13)`,
  `${pathToFileURL(path).href}:9:13`,
  `check (${path}:9:13)`,
])('the frame %s names the file of the user', (frame) => {
  const error = Object.assign(new Error('oops'), { stack: `Error: oops\n    at ${frame}` });
  expect(messageWithSourceLocation(error)).toBe(`oops (${shown}:9:13)`);
});
