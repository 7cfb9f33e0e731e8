import { expect, test } from 'vitest';
import type { Figures } from '../../../base/result/row.ts';
import { buildClosedSocketWarnings } from './closed-sockets.ts';

const row = (label: string, typical: number | null, modelOf?: string) => ({
  label,
  figures: { typical } as Figures,
  ...(modelOf !== undefined && { modelOf }),
});

test('names systems that are much faster than their models', () => {
  const found = buildClosedSocketWarnings([
    row('mongodb', 180),
    row('model of mongodb', 9260, 'mongodb'),
    row('etcd', 1150),
    row('model of etcd', 1200, 'etcd'),
    row('serf', null),
    row('model of serf', 5500, 'serf'),
  ]);
  expect(found).toMatchObject([{ candidate: 'mongodb', message: expect.stringContaining('9.3 s') }]);
});
