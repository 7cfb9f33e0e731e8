import { expect, test } from 'vitest';
import type { CurrentRelease } from './current-releases.ts';
import { renderLibrariesPage } from './table.ts';

const release: CurrentRelease = {
  name: 'chat',
  library: 'chat',
  qualifier: 'a recipe',
  file: 'chat.js',
  packages: { chat: '1.2.3', ws: '8.0.0' },
  setup: 'Defaults.',
  causes: [{ scenarios: ['slow-upload', 'slow-download'], kind: 'design', explanation: 'Only pongs count.' }],
};

function render(verdicts: Record<string, string>): string {
  return renderLibrariesPage([{ release, verdicts }], '2026-12-26');
}

test('gives the cause of the scenarios that failed', () => {
  const page = render({ idle: 'pass', sleep: 'warn', 'slow-upload': 'fail', 'slow-download': 'pass' });
  expect(page).toContain(
    '| chat 1.2.3 (a recipe) | 2 passed, 1 warned, 1 failed | design: `slow-upload` | `npm run libraries -- chat` |',
  );
  expect(page.split('## chat\n\n')[1]).toBe(`Defaults. Packages: \`chat@1.2.3\`, \`ws@8.0.0\`.

- **Failed (design):** \`slow-upload\`. Only pongs count.
- **Warned:** \`sleep\`.
`);
});

test('leaves out a cause if its scenarios passed', () => {
  const page = render({ 'slow-upload': 'pass' });
  expect(page).toContain('| 1 passed | no failure |');
  expect(page).not.toContain('Only pongs count.');
});

test.each([
  [{ idle: 'pass', silent: 'fail' }, 'chat: silent failed'],
  [{ 'slow-upload': 'invalid' }, 'slow-upload is "invalid"'],
  [{ idle: 'inconclusive' }, 'idle is "inconclusive"'],
  [{}, 'no scenario ran'],
])('refuses to publish %o', (verdicts, reason) => {
  expect(() => render(verdicts)).toThrow(reason);
});
