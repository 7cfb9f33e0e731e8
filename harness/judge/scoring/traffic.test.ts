import { expect, test } from 'vitest';
import type { ClusterEvidence } from './cluster.ts';
import { perNode } from './traffic.ts';

const cluster = (traffic: ClusterEvidence['traffic'], upSeconds: number) =>
  ({ traffic, upSeconds }) as ClusterEvidence;

const TRAFFIC = {
  ping: { messages: 30, bytes: 900 },
  ack: { messages: 10, bytes: 100 },
  application: { messages: 500, bytes: 70_000 },
};

test('traffic per node and second leaves out messages of the application', () => {
  expect(perNode(cluster(TRAFFIC, 8), 'messages')).toEqual({ value: 40 / 8 });
  expect(perNode(cluster(TRAFFIC, 8), 'bytes')).toEqual({ value: 1000 / 8 });
});

test('traffic has no value if it was not counted, or if no node was up', () => {
  expect(perNode(cluster({}, 8), 'messages')).toEqual({ value: null });
  expect(perNode(cluster(TRAFFIC, 0), 'messages')).toEqual({ value: null });
});
