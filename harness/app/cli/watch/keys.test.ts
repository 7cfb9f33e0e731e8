import { expect, test } from 'vitest';
import { filterAndSortPeers, INITIAL_VIEW_STATE } from '../../../operations/watch/reports/choices.ts';
import type { PeerSnapshot } from '../../../operations/watch/reports/snapshot.ts';
import { applyKeyPress, type KeyPress } from './keys.ts';

const peers = ['db1', 'db2', 'db10', 'web1'].map(
  (name): PeerSnapshot => ({
    where: '',
    name,
    state: 'fine',
    silence: 0,
    left: 1000,
    lost: 0,
    closest: undefined,
    nearMisses: 0,
    falsePositives: 0,
    past: () => ({ gaps: [0, 0, 0], minutes: [] }),
  }),
);

/**
 * Returns the view state after a sequence of key presses. Each key is a name such as `down`, or a character.
 */
function after(...keys: readonly string[]) {
  return keys.reduce<ReturnType<typeof applyKeyPress>>((choices, text) => {
    if (typeof choices === 'string') throw new Error(`the view has ended with ${choices}`);
    const key: KeyPress = text.length > 1 ? { name: text, sequence: '' } : { name: text, sequence: text };
    return applyKeyPress(choices, key, { peers: filterAndSortPeers(peers, choices), furthest: 5 });
  }, INITIAL_VIEW_STATE);
}

test('arrows choose a peer, and stay within the list', () => {
  expect(after('down')).toMatchObject({ selected: 'db1 ' });
  expect(after('down', 'down', 'down')).toMatchObject({ selected: 'db10 ' });
  expect(after('end', 'down')).toMatchObject({ selected: 'web1 ' });
  expect(after('pagedown', 'up')).toMatchObject({ selected: 'db10 ' });
  expect(after('down', 'escape')).toEqual(INITIAL_VIEW_STATE);
});

test('a filter takes letters that are keys elsewhere', () => {
  expect(after('/', 'q', 's', '?')).toMatchObject({ filter: 'qs?', typing: true });
  expect(after('/', 'w', 'return', 'down')).toMatchObject({ filter: 'w', typing: false, selected: 'web1 ' });
  expect(after('/', 'w', 'backspace', 'return')).toEqual(INITIAL_VIEW_STATE);
  expect(after('/', 'w', 'escape')).toEqual(INITIAL_VIEW_STATE);
});

test('pages with text scroll, and no further than their end', () => {
  expect(after('?', 'down', 'down')).toMatchObject({ page: 'help', scroll: 2 });
  expect(after('?', 'pagedown')).toMatchObject({ scroll: 5 });
  expect(after('?', 'end', 'up')).toMatchObject({ scroll: 4 });
  expect(after('?', 'down', 'escape')).toEqual(INITIAL_VIEW_STATE);
  expect(after('?', '?')).toEqual(INITIAL_VIEW_STATE);
});

test('Enter explains the chosen peer, or the first', () => {
  expect(after('down', 'down', 'return')).toMatchObject({ page: 'peer', selected: 'db2 ' });
  expect(after('return')).toMatchObject({ page: 'peer', selected: 'db1 ' });
});

test('what the terminal would do with a key happens on every page', () => {
  const screen = { peers, furthest: 0 };
  for (const page of ['peers', 'peer', 'help'] as const) {
    for (const typing of [false, true]) {
      const choices = { ...INITIAL_VIEW_STATE, page, typing };
      expect(applyKeyPress(choices, { name: 'c', ctrl: true, sequence: '\x03' }, screen)).toBe('SIGINT');
      expect(applyKeyPress(choices, { name: 'z', ctrl: true, sequence: '\x1a' }, screen)).toBe('SIGTSTP');
    }
  }
  expect(applyKeyPress(INITIAL_VIEW_STATE, { name: 'q', sequence: 'q' }, screen)).toBe('end');
});
