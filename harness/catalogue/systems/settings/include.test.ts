import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import type { IncludedFileReader } from './include.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const akka = systems['akka']!;
const detector = 'akka.cluster.failure-detector';
const files =
  (all: Readonly<Record<string, string>>): IncludedFileReader =>
  (name) =>
    all[name];

test('follows an include, also inside a block, and says where the value is', () => {
  const text = 'akka {\n  include "cluster"\n  actor.x = 1\n}\n';
  const beside = files({
    cluster: '# ours\ncluster.failure-detector {\n  acceptable-heartbeat-pause = 7s\n}\n',
  });
  const { values, lines, notes } = readSystemSettings(akka, text, { path: 'a.conf', beside });
  expect(values['acceptable-heartbeat-pause']).toBe(7000);
  expect(lines).toEqual({ 'acceptable-heartbeat-pause': [] });
  expect(notes).toEqual([expect.stringContaining('cluster:3')]);
});

test('the last value counts, and lines are those of the file itself', () => {
  const text = `include "b"\n${detector}.threshold = 9\n${detector}.acceptable-heartbeat-pause = \${pause}\n`;
  const beside = files({ b: `pause = 5s\n${detector}.threshold = 12\n\n` });
  const { values, lines } = readSystemSettings(akka, text, { path: 'a.conf', beside });
  expect(values).toMatchObject({ threshold: 9, 'acceptable-heartbeat-pause': 5000 });
  expect(lines).toMatchObject({ threshold: [2] });
});

test.each([
  ['akka', 'include "common.conf"\nakka.loglevel = INFO\n', 'common.conf'],
  ['etcd', '[Service]\nEnvironmentFile=-/etc/etcd.env\nExecStart=/usr/bin/etcd\n', '/etc/etcd.env'],
  ['galera', '[mysqld]\nport=3306\n!includedir /etc/mysql/conf.d/\n', '/etc/mysql/conf.d/'],
])('%s: a file that is not there may have the value', (name, text, missing) => {
  expect(() => readSystemSettings(systems[name]!, text, { path: 'a' })).toThrow(
    expect.objectContaining({ code: 'invalid-file', message: expect.stringContaining(missing) }),
  );
});

test('a change stays in the file, unless a later include replaces it', () => {
  const change = { 'acceptable-heartbeat-pause': 9000 };
  const beside = files({ b: `${detector}.acceptable-heartbeat-pause = 5s\n` });
  const first = applySettingChanges(akka, 'include "b"\nakka.loglevel = INFO\n', change, {
    path: 'a',
    beside,
  });
  expect(readSystemSettings(akka, first.text, { path: 'a', beside }).values).toMatchObject(change);
  const last = `${detector}.acceptable-heartbeat-pause = 3s\ninclude "b"\n`;
  const { text, notes } = applySettingChanges(akka, last, change, { path: 'a', beside });
  expect(text).toBe(last);
  expect(notes).toHaveLength(1);
});

test('a file that includes itself ends', () => {
  const beside = files({ a: 'include "a"\n' });
  expect(() => readSystemSettings(akka, 'include "a"\n', { path: 'a', beside })).toThrow(
    /included file a is missing/,
  );
});
