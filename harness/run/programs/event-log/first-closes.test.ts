import { expect, test } from 'vitest';
import { FirstCloseFinder } from './first-closes.ts';

const SERVER = { node: 'server', peer: 'client' };
const CLIENT = { node: 'client', peer: 'server' };

test('each connection keeps its earliest closing, even if that is reported last', () => {
  const finder = new FirstCloseFinder();
  finder.addClosing({ ...SERVER, connection: 1, at: 100 });
  finder.addClosing({ ...CLIENT, connection: 1, at: 101 });
  finder.addClosing({ ...SERVER, connection: 2, at: 201 });
  finder.addClosing({ ...CLIENT, connection: 2, at: 200 });
  expect(finder.list()).toEqual([
    { kind: 'closed-first', ...SERVER, connection: 1, at: 100 },
    { kind: 'closed-first', ...CLIENT, connection: 2, at: 200 },
  ]);
});
