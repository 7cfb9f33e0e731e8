import { expect, test } from 'vitest';
import { logLines } from '../../logs/lines.ts';
import { LogOpinionTracker } from './opinions.ts';

const log = logLines({
  suspicion: 'lost',
  suspect: [/^connection lost/, /^lost (?<peer>\w+)/],
  trust: [/^connected$/, /^connected to (?<peer>\w+)/],
});

function createTracker(nodes: number): LogOpinionTracker {
  const members = Array.from({ length: nodes }, (_, i) => ({
    number: i + 1,
    name: `n${i + 1}`,
    address: `10.0.0.${i + 1}`,
    folder: '',
  }));
  const idOf = (line: string) => /^id (\w+)/.exec(line)?.[1];
  return new LogOpinionTracker(log, { members: nodes, idOf, start: () => [] }, members);
}

test('a line without a name is about the other of two nodes', () => {
  const tracker = createTracker(2);
  tracker.setServer(undefined);
  expect(tracker.hear(1, 'connection lost')).toEqual([{ about: 2, state: 'suspect' }]);
  expect(tracker.hear(2, 'connection lost')).toEqual([{ about: 1, state: 'suspect' }]);
  expect(tracker.hear(2, 'connected')).toEqual([{ about: 1, state: 'trust' }]);
});

test('a client’s line without a name is about the server, and a line with its name ends the suspicion', () => {
  const tracker = createTracker(4);
  tracker.setServer(2);
  expect(tracker.hear(3, 'connection lost')).toEqual([{ about: 2, state: 'suspect' }]);
  expect(tracker.hear(3, 'connected to n2')).toEqual([{ about: 2, state: 'trust' }]);
});

test('of the lines before the server is known, each node’s latest counts', () => {
  const tracker = createTracker(4);
  for (const observer of [2, 3, 4]) expect(tracker.hear(observer, 'connection lost')).toEqual([]);
  tracker.hear(3, 'connected');
  tracker.hear(4, 'connected to n1');
  expect([...tracker.setServer(1)]).toEqual([
    [2, [{ about: 1, state: 'suspect' }]],
    [3, []],
  ]);
  expect(tracker.reportedBy(3)).toEqual([1]);
});

test.each([
  ['the server', 1],
  ['a node of a mesh', undefined],
])('%s has to name one of its peers', (_, server) => {
  const tracker = createTracker(3);
  tracker.setServer(server);
  expect(() => tracker.hear(1, 'connection lost')).toThrow(expect.objectContaining({ code: 'invalid-file' }));
});

test('the id of a dead process counts only for an observer that has not named its successor', () => {
  const tracker = createTracker(3);
  tracker.hear(3, 'id old');
  tracker.forget(3);
  tracker.hear(3, 'id new');
  tracker.hear(1, 'connected to new');
  expect(tracker.hear(1, 'lost old')).toEqual([]);
  expect(tracker.hear(2, 'lost old')).toEqual([{ about: 3, state: 'suspect' }]);
  expect(tracker.hear(1, 'lost new')).toEqual([{ about: 3, state: 'suspect' }]);
  expect(tracker.hear(1, 'connected to old')).toEqual([]);
});

test('a peer can trust an id before its node has logged it', () => {
  const tracker = createTracker(3);
  tracker.hear(1, 'lost n3');
  expect(tracker.hear(1, 'connected to new')).toEqual([]);
  tracker.hear(3, 'id new');
  expect([...tracker.resolveEarlyTrust(3, 'id new')]).toEqual([[1, [{ about: 3, state: 'trust' }]]]);
});
