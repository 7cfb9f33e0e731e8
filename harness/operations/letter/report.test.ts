import { expect, test } from 'vitest';
import { LETTER_SCHEMA, type WeeklyLetterResult } from './letter.ts';
import { renderWeeklyLetter } from './report.ts';
import type { PeerWeekSummary, WeekSummary } from './week.ts';

const DAY = 86_400_000;
const UNTIL = Date.UTC(2026, 11, 21);
const FROM = UNTIL - 7 * DAY;

function peer(name: string, given: Partial<PeerWeekSummary> = {}): PeerWeekSummary {
  return {
    peer: name,
    first: FROM,
    last: UNTIL,
    nearMisses: 0,
    falsePositives: 0,
    cameBack: 0,
    restarts: 0,
    closest: { at: FROM + DAY, left: 2000 },
    ...given,
  };
}

function week(peers: readonly PeerWeekSummary[], from = FROM): WeekSummary {
  const span = { from, until: from + 7 * DAY };
  return { ...span, recorded: [span], paused: [], peers };
}

function textOf(now: WeekSummary | null, before: WeekSummary | null = null): string {
  const result: WeeklyLetterResult = {
    schema: LETTER_SCHEMA,
    flatline: '1.0.0',
    folder: 'watch',
    from: FROM,
    until: UNTIL,
    week: now,
    before,
  };
  return renderWeeklyLetter(result, { timeZone: 'UTC', flags: [] });
}

test('names call nobody, and stay text', () => {
  const names = ['@channel', '<!here>', 'a`b', '*x*_y_', '[a](b:c)', 'db 1'];
  const text = textOf(week(names.map((name) => peer(name, { restarts: 1 }))), week([]));
  const outside = text.replace(/`[^`\n]*`/g, '');
  for (const markup of ['@', '<', '*', '_', '[']) expect(outside, markup).not.toContain(markup);
  expect(text).toContain('`@channel`');
  expect(text).not.toContain('<!');
});

test('fits into a message, however many peers have trouble', () => {
  const many = Array.from({ length: 2000 }, (_, i) =>
    peer(`node-${i}.example.com`, {
      nearMisses: 3,
      falsePositives: 2,
      restarts: 1,
      last: i % 2 === 0 ? FROM : UNTIL,
      closest: { at: FROM + i * 60_000, left: -i },
    }),
  );
  const text = textOf(week(many), week([peer('gone')], FROM - 7 * DAY));
  expect(text.length).toBeLessThan(2000);
  expect(text).toContain('- False positives: 4000 (previous week: 0)');
});

test('what happened to several peers at once is one thing', () => {
  const together = Array.from({ length: 5 }, (_, i) =>
    peer(`db${i}`, { falsePositives: 1, closest: { at: FROM + 1000 * i, left: i - 9000 } }),
  );
  const calls = textOf(week([...together, peer('other', { nearMisses: 1 })]))
    .split('\n')
    .filter((line) => line.includes('flatline explain'));
  expect(calls.map((line) => line.split(',')[0])).toEqual([
    '- `db0` and 4 others at the same time',
    '- `other`',
  ]);
});

test('says who is still silent at the end', () => {
  const text = textOf(
    week([peer('a', { last: UNTIL - DAY / 4 }), peer('b'), peer('c', { last: FROM + DAY })]),
  );
  expect(text).toBe('Heartbeats, 14 – 21 December:\n\n- Still suspected: `a`\n- Gone: `c`.\n');
});

test('says who is dead now, and how many calls it leaves out', () => {
  const text = textOf(
    week([
      peer('search', { isSuspected: true }),
      ...Array.from({ length: 5 }, (_, i) =>
        peer(`db${i}`, { falsePositives: 3, closest: { at: FROM + i * 60_000, left: i - 9000 } }),
      ),
    ]),
  );
  expect(text).toContain('- Still suspected: `search`\n');
  expect(text).toContain('9 s too late, the closest of 3: `');
  expect(text).toMatch(/\n- and 2 more peers\n$/);
});

test('a calm week compares margins', () => {
  const before = week([peer('a', { closest: { at: FROM - DAY, left: 3000 } })], FROM - 7 * DAY);
  expect(textOf(week([peer('a'), peer('b')]), { ...before, peers: [...before.peers, peer('b')] })).toMatch(
    /^Heartbeats, 14 – 21 December: both peers always had at least 2 s left before the timeout \(previous week: 2 s\)\.\n$/,
  );
  expect(textOf(null)).toContain('nothing was recorded');
});
