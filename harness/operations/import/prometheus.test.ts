import { expect, test } from 'vitest';
import { importLogText, listLostHeartbeatRows } from '../../dev/testing/logs.ts';

/**
 * Builds a series with one sample every 15 s. Each character of `samples` is a value, and a space is a
 * missing sample.
 */
function series(metric: Record<string, string>, samples: string) {
  const values = [...samples].flatMap((value, i) => (value === ' ' ? [] : [[1790000000.5 + 15 * i, value]]));
  return { metric, values };
}

function response(result: unknown, resultType = 'matrix', indent = 0): string {
  return JSON.stringify({ status: 'success', data: { resultType, result } }, null, indent);
}

test.each([
  ['probe_success', 0],
  ['up', 2],
])('0 and missing samples of %s are lost', async (name, indent) => {
  const result = [
    series({ __name__: name, instance: 'a' }, '110  11'),
    series({ __name__: name, instance: 'b' }, '1111100'),
  ];
  const { imported, trial, said } = await importLogText(response(result, 'matrix', indent));
  expect(said).toEqual(['recognized as prometheus']);
  expect(imported).toMatchObject({
    heard: 9,
    lost: 5,
    about: { interval: 15_000, startedAt: 1790000000500 },
  });
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [2, 30_000],
    [3, 45_000],
    [4, 60_000],
  ]);
  expect(imported.openOutages).toEqual([{ peer: 'b', when: 'end', length: 30_000 }]);
});

test('names series by the labels that differ, and warns about one that ends early', async () => {
  const labels = { __name__: 'up', instance: 'a' };
  const result = [series({ ...labels, job: 'x' }, '1111111'), series({ ...labels, job: 'y' }, '11')];
  const { trial, said } = await importLogText(response(result));
  expect(trial.observations.map(({ link }) => link.from)).toEqual(['x', 'y']);
  expect(said[1]).toContain('y in the last 75s');
});

test.each([
  ['an instant query', response([{ metric: {}, value: [1790000000, '1'] }], 'vector'), /instant query/],
  ['another metric', response([series({ __name__: 'node_load1' }, '101')]), /node_load1/],
  ['other values', response([series({}, '123')]), /0 or 1/],
  ['no series', response([]), /no series/],
  [
    'a failed query',
    '{"status":"error","errorType":"bad_data","error":"too many points"}',
    /too many points/,
  ],
  ['a file that is cut off', response([series({}, '111')]).slice(0, -9), /JSON/],
])('refuses %s with the cause', async (_, text, cause) => {
  await expect(importLogText(text)).rejects.toThrow(cause);
});
