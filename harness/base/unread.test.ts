import { expect, test } from 'vitest';
import { rejectOrWarnUnparsedLines } from './unread.ts';

const description = 'lines that may set a timeout';
const leftover = (line: number, isDecisive: boolean, text = `timeout: ${line}`) => ({
  file: 'a.yaml',
  line,
  text,
  isDecisive,
});

function refusalOf(leftovers) {
  try {
    rejectOrWarnUnparsedLines({ description, ...leftovers }, false);
  } catch (error) {
    return error;
  }
  throw new Error('not refused');
}

test('without leftovers there is nothing to say', () => {
  expect(rejectOrWarnUnparsedLines({ description, lines: [] }, false)).toBeUndefined();
});

test('leftovers that cannot change the answer get one warning', () => {
  expect(
    rejectOrWarnUnparsedLines({ description, lines: [leftover(3, false), leftover(9, false)] }, false),
  ).toBe('ignored lines that may set a timeout: a.yaml:3: timeout: 3 (and 1 more)');
});

test('a decisive leftover is refused with its line, and with both ways out', () => {
  const error = refusalOf({ lines: [leftover(3, false), leftover(9, true)], settle: 'give the value' });
  expect(error).toMatchObject({
    code: 'unread-input',
    where: 'a.yaml:9',
    fix: 'give the value, or add --ignore-unread to skip these lines',
  });
  expect(error.message).toContain('a.yaml:9: timeout: 9');
  expect(error.message).not.toContain('a.yaml:3');
});

test('an accepted leftover is still named', () => {
  expect(
    rejectOrWarnUnparsedLines({ description, lines: [leftover(3, false), leftover(9, true)] }, true),
  ).toContain('a.yaml:9');
});

test('a refusal shows five lines and counts the rest', () => {
  const lines = [1, 2, 3, 4, 5, 6].map((line) => leftover(line, true));
  const { message } = refusalOf({ lines, counts: { decisive: 1000, other: 7 } });
  expect(message.split('\n').slice(-2)).toEqual(['  a.yaml:5: timeout: 5', '  and 995 more']);
});

test('quoted lines show neither passwords nor control characters', () => {
  const text = 'url: amqp://me:Zx9Kq7w@host?heartbeat=7 password=hunter22 \u001b[31m';
  const { message } = refusalOf({ lines: [leftover(1, true, text)] });
  for (const hidden of ['Zx9Kq7w', 'hunter22', '\u001b']) expect(message).not.toContain(hidden);
});

test.each([
  'ssl.key.password: hunter2',
  'ssl.key.password:hunter2',
  "sasl: { password: 'correct hunter2' }",
  'client-secret : hunter2',
  '{"password":"hunter2"}',
  'PlainLoginModule required username="me" password="hunter2";',
])('a quoted line hides the password of %s', (secret) => {
  const { message } = refusalOf({ lines: [leftover(1, true, `session expired, ${secret} timeout: 7`)] });
  expect(message).not.toContain('hunter2');
  expect(message).toContain('timeout: 7');
});
