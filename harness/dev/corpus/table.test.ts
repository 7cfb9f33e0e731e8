import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CONNECTION_RULE_NAMES } from '../../base/model/rules.ts';
import { findSuite } from '../../run/scenario/find.ts';
import { CHECKS_BY_COLUMN } from './columns.ts';
import type { CurrentRelease } from './current-release.ts';
import { CURRENT_RELEASES } from './current-releases.ts';
import { renderLibrariesPage, type TestedRelease } from './table.ts';

const release: CurrentRelease = {
  name: 'chat',
  library: '@acme/chat',
  qualifier: 'a recipe',
  file: 'current/chat.js',
  packages: { '@acme/chat': '1.2.3', ws: '8.0.0' },
  setup: 'Defaults.',
  causes: [
    { checks: ['slow-upload', 'slow-download'], kind: 'design', explanation: 'Only pongs count.' },
    { checks: ['clean-shutdown'], kind: 'unconfirmed', explanation: 'A timer remains.' },
    { checks: ['stays-closed'], kind: 'bug', explanation: 'It retries.', script: 'bugs/chat-retries.js' },
  ],
};

function render(
  verdicts: Record<string, string>,
  skipped: string[] = [],
  notJudged: TestedRelease['notJudged'] = [],
): string {
  return renderLibrariesPage([{ release, verdicts, skipped, notJudged }], '2026-12-26');
}

/** Returns the cells of the library's row by their columns. */
function readRow(page: string): Record<string, string> {
  const [head, , row] = page
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) => line.slice(2, -2).split(' | '));
  return Object.fromEntries(head.map((column, index) => [column, row[index]]));
}

test('a cell shows the worst result of its column', () => {
  const verdicts = {
    idle: 'pass',
    silent: 'pass',
    sleep: 'warn',
    'slow-upload': 'fail',
    'slow-download': 'warn',
    'clean-shutdown': 'fail',
  };
  expect(readRow(render(verdicts))).toMatchObject({
    release: '[@acme/chat](#acmechat) 1.2.3 (a recipe)',
    healthy: 'pass',
    silence: 'warn',
    'slow link': 'design',
    clocks: 'n/a',
    'close()': 'unconfirmed',
  });
  expect(readRow(render({ ...verdicts, 'stays-closed': 'fail' }))['close()']).toBe('**bug**');
});

test('a cell passes only if everything in its column was judged', () => {
  const verdicts = { idle: 'pass', silent: 'pass', 'one-connection': 'pass', 'server-stall': 'warn' };
  const page = render(
    verdicts,
    ['nat', 'short-stall', 'clock-back'],
    [
      { name: 'no-leak', why: 'the timers of an end are not visible' },
      { name: 'no-storm', why: 'no client tried to connect after a fault' },
    ],
  );
  expect(readRow(page)).toMatchObject({
    healthy: 'pass',
    silence: 'partial',
    leaks: 'partial',
    backoff: 'not judged',
    stalls: 'warn',
    clocks: 'n/a',
  });
  expect(page).toContain('- **Not judged:** `no-leak`, because the timers of an end are not visible.');
});

test('a section gives the cause of each failure, and the script of a bug', () => {
  const verdicts = { sleep: 'warn', 'slow-upload': 'fail', 'slow-download': 'pass', 'stays-closed': 'fail' };
  const folder = '../harness/dev/testdata/libraries';
  expect(render(verdicts, ['hidden', 'server-close'])).toContain(`## @acme/chat

Defaults. File: [\`chat.js\`](${folder}/current/chat.js). Packages: \`@acme/chat@1.2.3\`, \`ws@8.0.0\`.

- **Failed (design):** \`slow-upload\`. Only pongs count.
- **Failed (bug):** \`stays-closed\`. It retries. Script: [\`chat-retries.js\`](${folder}/bugs/chat-retries.js).
- **Warned:** \`sleep\`.
- **Skipped:** \`server-close\`.

## Method`);
});

test('leaves out a cause if its scenarios passed', () => {
  const page = render({ 'slow-upload': 'pass' });
  expect(readRow(page)['slow link']).toBe('pass');
  expect(page).not.toContain('Only pongs count.');
});

test.each([
  [{ idle: 'pass', silent: 'fail' }, 'chat: silent failed'],
  [{ 'no-leak': 'fail' }, 'chat: no-leak failed'],
  [{ 'slow-upload': 'invalid' }, 'slow-upload is "invalid"'],
  [{ idle: 'inconclusive' }, 'idle is "inconclusive"'],
  [{ brownout: 'pass' }, 'add brownout to a column'],
  [{}, 'no scenario ran'],
])('refuses to publish %o', (verdicts, reason) => {
  expect(() => render(verdicts)).toThrow(reason);
});

test('each scenario and each rule of the survey is in one column', async () => {
  const { scenarios } = await findSuite('connection');
  const forPages = ['hidden', 'hidden-sending', 'page-freeze', 'offline', 'page-event-steps'];
  // The files of the survey offer no functions, and declare no limit on attempts.
  const forOffers = ['call-steps', 'call-after-outage', 'attempt-limit'];
  const checks = [...scenarios, ...CONNECTION_RULE_NAMES].filter(
    (name) => !['day', 'no-crash', 'half-event', ...forPages, ...forOffers].includes(name),
  );
  expect(Object.values(CHECKS_BY_COLUMN).flat().toSorted()).toEqual(checks.toSorted());
});

test('the file of each release and the script of each bug exist', () => {
  const files = CURRENT_RELEASES.flatMap(({ file, causes }) => [
    file,
    ...causes.filter((cause) => cause.kind === 'bug').map(({ script }) => script),
  ]);
  const isMissing = (file: string) => !existsSync(new URL(`../testdata/libraries/${file}`, import.meta.url));
  expect(files.filter(isMissing)).toEqual([]);
});
