import { expect, test } from 'vitest';
import { createTestFolder } from '../../../../dev/testing/projects.ts';
import { createPathTranslator, translateTrialFiles, writeTrialFiles } from './trial-files.ts';

const translate = createPathTranslator(
  new Map([
    ['/app', '/home/my app'],
    ['/app/node_modules/ws', '/store/ws'],
  ]),
  ['/app/a.js', '/app/node_modules/ws/lib/a.js'],
);

test.each([
  ['at f (/app/a.js:1:2)', 'at f (/home/my app/a.js:1:2)'],
  ['at file:///app/a.js:1:2', 'at file:///home/my%20app/a.js:1:2'],
  ['"/app/node_modules/ws/lib/a.js"', '"/store/ws/lib/a.js"'],
  ['"x\\n/app/a.js"', '"x\\n/home/my app/a.js"'],
  ['GET /app/health', 'GET /app/health'],
  ['/srv/app/a.js /application/a.js', '/srv/app/a.js /application/a.js'],
])('%s becomes %s', (text, expected) => {
  expect(translate(text)).toBe(expected);
});

test('only text files are translated', () => {
  const content = Buffer.from('/app/a.js');
  expect(translateTrialFiles({ 'end.json': content, 'client.journal': content }, translate)).toEqual({
    'end.json': Buffer.from('/home/my app/a.js'),
    'client.journal': content,
  });
});

test('a file from the queue stays inside its trial', () => {
  expect(() => writeTrialFiles(createTestFolder(), { '../other': Buffer.alloc(1) })).toThrow(
    'outside its trial',
  );
});
