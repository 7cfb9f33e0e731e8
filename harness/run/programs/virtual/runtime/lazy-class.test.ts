import { expect, test } from 'vitest';
import { createLazyClass } from './lazy-class.ts';

function createLazySocket() {
  const seen = { loads: 0, constructions: [] };
  const load = () => {
    seen.loads++;
    return class Socket extends EventTarget {
      static OPEN = 1;
      #url;
      constructor(url) {
        super();
        this.#url = url;
      }
      get url() {
        return this.#url;
      }
    };
  };
  return { Socket: createLazyClass(load, (args) => seen.constructions.push(args)), seen };
}

test('is not loaded by a test for its presence', () => {
  const { Socket, seen } = createLazySocket();
  expect(typeof (Socket ?? undefined)).toBe('function');
  expect(seen.loads).toBe(0);
});

test.each([
  ['a constant', (Socket) => Socket.OPEN, 1],
  ['the name', (Socket) => Socket.name, 'Socket'],
  ['the keys', (Socket) => Object.keys(Socket), ['OPEN']],
  ['in', (Socket) => 'OPEN' in Socket, true],
  ['the base class', (Socket) => Object.getPrototypeOf(Socket), EventTarget],
  ['a descriptor', (Socket) => Object.getOwnPropertyDescriptor(Socket, 'prototype').writable, false],
  ['an assignment', (Socket) => Object.assign(Socket, { OPEN: 7 }).OPEN, 7],
  ['instanceof', (Socket) => [new Socket() instanceof Socket, {} instanceof Socket], [true, false]],
])('answers %s as the loaded class does', (_, use, expected) => {
  const { Socket, seen } = createLazySocket();
  expect(use(Socket)).toEqual(expected);
  expect(seen.loads).toBe(1);
});

test('reports each construction, also of a subclass', () => {
  const { Socket, seen } = createLazySocket();
  class Reconnecting extends Socket {}
  const sockets = [new Socket('a'), new Reconnecting('b')];
  expect(sockets.map(({ url }) => url)).toEqual(['a', 'b']);
  expect(sockets[1]).toBeInstanceOf(Reconnecting);
  expect(seen).toEqual({ loads: 1, constructions: [['a'], ['b']] });
});
