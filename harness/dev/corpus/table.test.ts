import { expect, test } from 'vitest';
import type { CurrentRelease } from './current-releases.ts';
import { renderLibrariesPage } from './table.ts';

const release: CurrentRelease = {
  name: 'chat',
  file: 'chat.js',
  packages: { chat: '1.2.3' },
  setup: 'defaults',
  causes: [{ scenarios: ['slow-upload', 'slow-download'], text: 'Design: only pongs count.' }],
};

function renderCells(verdicts: Record<string, string>): string[] {
  const lastLine = renderLibrariesPage([{ release, verdicts }], '2026-12-26').trimEnd().split('\n').at(-1)!;
  const cells = lastLine.split('|').slice(1, -1);
  return cells.map((cell) => cell.trim());
}

test('a row gives the cause of each failure, or says that it has none', () => {
  const verdicts = {
    idle: 'pass',
    sleep: 'warn',
    silent: 'fail',
    'slow-upload': 'fail',
    'slow-download': 'invalid',
  };
  expect(renderCells(verdicts)).toEqual([
    'chat 1.2.3',
    'defaults',
    '1 of 5 passed; fail: `silent`, `slow-upload`; invalid: `slow-download`; warn: `sleep`',
    '`slow-upload`: Design: only pongs count. `silent`: Not investigated.',
    '`npm run libraries -- chat`',
  ]);
});

test('a cause is left out if its scenarios passed', () => {
  expect(renderCells({ 'slow-upload': 'pass' }).slice(2, 4)).toEqual(['1 of 1 passed', '']);
});
