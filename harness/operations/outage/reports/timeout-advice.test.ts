import { expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { loadSystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import { findDetectionTimeSetting } from '../../tune/judge/detection-setting.ts';
import { buildTimeoutAdvice } from './timeout-advice.ts';

async function advise(spec: string, detectedAfter: Ms, downtime: Ms): Promise<string> {
  const { name, system, today, values } = await loadSystemWithCurrentValues(spec, undefined);
  const setting = findDetectionTimeSetting(system, today, Object.keys(values))!;
  return JSON.stringify(buildTimeoutAdvice({ name, title: system.title, setting }, detectedAfter, downtime));
}

test('a default that the measurement contradicts is an assumption, and explains nothing', async () => {
  const text = await advise('redis-sentinel', 3180, 3400);
  expect(text).toContain('Assuming the default down-after-milliseconds of 30 s');
  expect(text).toContain('seems to use a lower value');
  expect(text).toContain('--system redis-sentinel:down-after-milliseconds=<value>');
  expect(text).not.toMatch(/immediately|accounts for/);
  expect(await advise('etcd', 550, 600)).toContain('seems to use a lower value');
  expect(await advise('etcd', 6000, 6200)).toContain('seems to use a higher value');
});

test('a default that fits the measurement is still an assumption, unlike a value that was given', async () => {
  expect(await advise('etcd', 1400, 1500)).toContain('(assuming the default, 1 s) accounts for 1.40 s');
  const given = await advise('etcd:election-timeout=1000', 1400, 1500);
  expect(given).toContain('election-timeout (1 s) accounts for 1.40 s of the 1.50 s');
  expect(given).not.toContain('default');
});

test('a detection is immediate only below 250 ms, however long the timeout is', async () => {
  expect(await advise('redis-sentinel', 249, 1000)).toContain('detected immediately');
  expect(await advise('redis-sentinel', 250, 1000)).not.toContain('immediately');
});

test('a lucky trial does not predict a downtime below the shorter timeout', () => {
  const setting = {
    name: 'election-timeout',
    value: 1000,
    noticed: 1450,
    range: { min: 900, max: 2000 },
    shorter: { value: 500, saves: 750 },
  };
  const blocks = buildTimeoutAdvice({ name: 'etcd', title: 'etcd', setting }, 1030, 1080);
  expect(JSON.stringify(blocks)).toContain('With 500 ms, the model predicts a downtime of about 0.75 s.');
});

test('a measurement of an earlier version shows an assumption by its flags', () => {
  const setting = { name: 'election-timeout', value: 1000, noticed: 1450 };
  const adviseWith = (flags: string): string =>
    JSON.stringify(buildTimeoutAdvice({ name: 'etcd', title: 'etcd', setting, flags }, 1400, 1500));
  expect(adviseWith('--system etcd')).toContain('assuming the default');
  expect(adviseWith('--system etcd:election-timeout=1000')).not.toContain('default');
  expect(adviseWith('--system etcd --settings etcd.yaml')).not.toContain('default');
});
