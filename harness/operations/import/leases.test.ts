import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows } from '../../dev/testing/logs.ts';

interface Given {
  readonly name?: string;
  readonly holder?: string | null;
  /** The time of the renewal, in seconds after 08:00. */
  readonly at: number;
}

function lease({ name = 'kube-node-lease/n1', holder = name.split('/')[1]!, at }: Given) {
  const [namespace, own] = name.split('/');
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: own, namespace },
    spec: {
      holderIdentity: holder,
      leaseDurationSeconds: 40,
      renewTime: `2026-12-01T08:00:${at.toFixed(6).padStart(9, '0')}Z`,
    },
  };
}

const lines = (all: readonly Given[]): string =>
  all.map((renewal) => `${JSON.stringify(lease(renewal))}\n`).join('');
/** Formats leases as indented JSON, as kubectl prints them. */
const indented = (all: readonly Given[]): string =>
  all.map((renewal) => `${JSON.stringify(lease(renewal), null, 4)}\n`).join('');

const TWO = [
  { at: 0.125311 },
  { at: 3, name: 'kube-node-lease/n2' },
  { at: 10.125 },
  // The lease was changed here, but not renewed.
  { at: 10.125 },
  { at: 13.5, name: 'kube-node-lease/n2' },
  { at: 20.125 },
];

test.each([
  ['one per line', lines(TWO)],
  ['as kubectl prints them', indented(TWO)],
  [
    'after a list',
    `${JSON.stringify({ kind: 'List', apiVersion: 'v1', items: TWO.slice(0, 2).map(lease) }, null, 4)}\n${indented(TWO.slice(2))}`,
  ],
  [
    'in events of a watch',
    TWO.map((renewal) => `${JSON.stringify({ type: 'MODIFIED', object: lease(renewal) })}\n`).join(''),
  ],
])('each renewal is a heartbeat of the holder: leases %s', async (_, text) => {
  const { trace, trial, imported, said } = await importLogText(text);
  expect(said).toEqual(['recognized as leases']);
  expect(trial.observations.map(({ link }) => link.from)).toEqual(['n1', 'n2']);
  expect(trial.observations.map(listArrivedHeartbeatRows)).toEqual([
    [
      [0, 0, 0],
      [1, 9999.689, 9999.689],
      [2, 19_999.689, 19_999.689],
    ],
    [
      [0, 2874.689, 2874.689],
      [1, 13_374.689, 13_374.689],
    ],
  ]);
  expect(trace.about).toMatchObject({
    interval: 10_000,
    sendTimes: 'unknown',
    startedAt: Date.UTC(2026, 11, 1, 8, 0, 0, 125),
  });
  expect(imported.intervalFrom).toBe('log');
});

test('a leader that loses the lease and gets it back is watched only while it has it', async () => {
  const name = 'kube-system/scheduler';
  const { trial, imported } = await importLogText(
    lines([
      { name, holder: 'a', at: 0 },
      { name, holder: 'a', at: 2 },
      { name, holder: 'b', at: 20 },
      { name, holder: 'b', at: 22 },
      { name, holder: '', at: 23 },
      { name, holder: 'a', at: 40 },
      { name, holder: 'a', at: 42 },
    ]),
  );
  expect(trial.observations.map(({ link, from, until }) => [link.from, from, until])).toEqual([
    ['a', 0, 2000],
    ['b', 20_000, 22_000],
    ['a', 40_000, 42_000],
  ]);
  expect(imported.links).toBe(2);
  expect(imported.silences.map(({ length }) => length)).toEqual([2000, 2000, 2000]);
});

test('a holder of several leases is a sender for each', async () => {
  const { trial } = await importLogText(
    lines([
      { name: 'kube-system/scheduler', holder: 'a', at: 0 },
      { name: 'kube-system/controller', holder: 'a', at: 1 },
      { name: 'kube-system/scheduler', holder: 'a', at: 2 },
      { name: 'kube-node-lease/n1', at: 3 },
    ]),
  );
  expect(trial.observations.map(({ link }) => link.from)).toEqual([
    'a/kube-system/scheduler',
    'a/kube-system/controller',
    'n1',
  ]);
});

test('warns if leases have different intervals', async () => {
  const nodes = Array.from({ length: 12 }, (_, i) => ({ at: 4 * i }));
  const leaders = Array.from({ length: 24 }, (_, i) => ({ at: 2 * i, name: 'kube-system/scheduler' }));
  const { said } = await importLogText(lines([...nodes, ...leaders]));
  expect(said.slice(1)).toEqual([expect.stringMatching(/^warning: .*from 2s to 4s/)]);
});

test('ignores older renewals, as in two recordings that overlap, with a warning', async () => {
  const { trial, said } = await importLogText(
    lines([{ at: 0 }, { at: 10 }, { at: 0 }, { at: 10 }, { at: 20 }]),
  );
  expect([...trial.observations[0]!.heard.at]).toEqual([0, 10_000, 20_000]);
  expect(said.slice(1)).toEqual([expect.stringMatching(/^warning: ignored out-of-order renewals: 1\./)]);
});

test.each([
  ['on one line', lines([{ at: 20 }]).slice(0, -20)],
  ['on several lines', indented([{ at: 20 }]).slice(0, -20)],
])('ignores a last object that is cut off %s, with a warning', async (_, end) => {
  const { trial, said } = await importLogText(`${lines([{ at: 0 }, { at: 10 }])}${end}`);
  expect(trial.observations[0]!.heard.at).toHaveLength(2);
  expect(said.slice(1)).toEqual([expect.stringMatching(/^warning: .*line 3 .*truncated/)]);
});

const GOOD = lines([{ at: 0 }, { at: 10 }]);

test.each([
  ['a message between the objects', `${GOOD}error: timeout\n${GOOD}`, 'invalid-file', 'x.log:3'],
  ['invalid JSON', `${GOOD}{"kind":}\n`, 'invalid-file', 'x.log:3'],
  ['another kind of object', `${GOOD}{"kind":"Pod"}\n`, 'invalid-file', 'x.log:3'],
  ['a time that is none', `${GOOD}${GOOD.replaceAll('T08', ' 08')}`, 'invalid-file', 'x.log:3'],
  ['a lease without a name', GOOD.replaceAll('metadata', 'data'), 'invalid-file', 'x.log:1'],
  ['leases that nobody holds', lines([{ holder: null, at: 0 }]), 'not-enough-data', 'x.log'],
  ['a single renewal without --interval', lines([{ at: 0 }]), 'missing-value', 'x.log'],
])('rejects %s', async (_, text, code, where) => {
  await expect(importLogText(text, { from: 'leases' })).rejects.toMatchObject({ code, where });
});
