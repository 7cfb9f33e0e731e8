import { expect, test } from 'vitest';
import { ConnectionOpinion } from './opinion.ts';

function createOpinion(): { opinion: ConnectionOpinion; changes: string[] } {
  const changes: string[] = [];
  return { opinion: new ConnectionOpinion(100, (state, at) => changes.push(`${state} ${at}`)), changes };
}

test('the late close of a replaced connection changes nothing, and the loss of its successor does', () => {
  const { opinion, changes } = createOpinion();
  opinion.up(0, 0);
  opinion.up(1, 500);
  opinion.up(2, 1000);
  opinion.down(0, 1100);
  opinion.down(2, 1200);
  expect(changes).toEqual(['trust 0', 'suspect 1200']);
});

test('a connection that ends at once does not replace one that is still open', () => {
  const { opinion, changes } = createOpinion();
  opinion.up(0, 0);
  opinion.up(1, 500);
  opinion.down(1, 600);
  opinion.up(2, 1000);
  opinion.down(0, 1010);
  opinion.down(2, 1020);
  expect(changes).toEqual(['trust 0', 'suspect 1020']);
});

test.each([
  [800, ['trust 0']],
  [801, ['trust 0', 'suspect 801']],
])(
  'a late handshake that ends at %i ms replaces the live connection only after its probation',
  (at, expected) => {
    const changes: string[] = [];
    const opinion = new ConnectionOpinion(100, (state, time) => changes.push(`${state} ${time}`), 300);
    opinion.up(0, 0);
    opinion.up(1, 500);
    opinion.down(1, at);
    expect(changes).toEqual(expected);
  },
);

test('connections that come up during silence count from the heal, until the last is lost', () => {
  const { opinion, changes } = createOpinion();
  for (const connection of [0, 1, 2]) opinion.postpone(connection);
  opinion.down(0, 300);
  opinion.heal(1000);
  opinion.down(2, 1001);
  opinion.down(1, 2000);
  expect(changes).toEqual(['trust 1000', 'suspect 2000']);
});
