import { expect, test } from 'vitest';
import { SilentDropFinder } from './silent-drops.ts';

type Signal = [node: string, at: number];

/** The last signal closes the first connection. */
function listDropTimes(signals: Signal[], otherClient = 'client'): number[] {
  const finder = new SilentDropFinder();
  finder.addOpening('client', 1, 0);
  finder.addOpening(otherClient, 2, 0);
  for (const [node, at] of signals.slice(0, -1)) finder.addSignal(node, 1, at);
  const [closer, closedAt] = signals.at(-1);
  finder.addClosing(closer, 1, closedAt);
  return finder.drops.map(({ at }) => at);
}

test.each<[string, Signal[], number[]]>([
  ['the server destroys its socket', [['server', 25_000]], [25_000]],
  [
    'the server begins a closing handshake',
    [
      ['server', 25_000],
      ['client', 25_001],
      ['client', 25_002],
    ],
    [25_000],
  ],
  ['the client destroys its socket', [['client', 25_000]], []],
  [
    'the client begins a closing handshake',
    [
      ['client', 25_000],
      ['server', 25_001],
    ],
    [],
  ],
  [
    'the connection was not silent',
    [
      ['server', 25_000],
      ['client', 25_900],
      ['server', 26_500],
    ],
    [],
  ],
])('%s', (_, signals, expected) => {
  expect(listDropTimes(signals)).toEqual(expected);
});

test('the only connection of a client is left out', () => {
  expect(listDropTimes([['server', 25_000]], 'client-2')).toEqual([]);
});
