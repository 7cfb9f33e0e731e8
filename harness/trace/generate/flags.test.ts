import { describe, expect, test } from 'vitest';
import { buildModelFromFlags, formatModelFlags } from './flags.ts';
import { namedTraceModels } from './models.ts';

test('without flags, returns a network without loss, stalls or outages', () => {
  const { model, count } = buildModelFromFlags({});
  expect(count).toBe(100_000);
  expect(model).toMatchObject({ interval: 100, schedule: 'absolute', loss: 0, correlation: 0, fifo: false });
  expect(Object.keys(model)).not.toContain('bursts');
});

test('each flag sets its part of the model', () => {
  const { model, count } = buildModelFromFlags({
    interval: '50ms',
    for: '10s',
    schedule: 'relative',
    sendJitter: 'normal:mean=0ms,sd=1ms',
    delay: 'exponential:mean=20ms',
    correlation: '0.5',
    loss: '1%',
    bursts: 'mean=4,rate=0.5%',
    stall: 'every=10m,for=1s,skip',
    outage: 'every=1h,for=30s,hold,regular',
    fifo: true,
  });
  expect(model).toMatchObject({
    interval: 50,
    schedule: 'relative',
    sendJitter: { name: 'normal' },
    delay: { name: 'exponential', mean: 20 },
    correlation: 0.5,
    loss: 0.01,
    stalls: { every: 600_000, for: { mean: 1000 }, skip: true },
    outages: [{ every: 3_600_000, for: { mean: 30_000 }, hold: true, regular: true }],
    fifo: true,
  });
  // Timers that are 0.8 ms late on average reduce the number of heartbeats.
  expect(count).toBe(Math.round(10_000 / (50 + Math.sqrt(2 / Math.PI))));
});

test('converts mean and rate of bursts to the probabilities enter and leave', () => {
  const { bursts } = buildModelFromFlags({ bursts: 'mean=4,rate=20%' }).model;
  expect(bursts).toEqual({ kind: 'gilbert', enter: 0.0625, leave: 0.25 });
  expect(buildModelFromFlags({ bursts: 'enter=6.25%,leave=25%' }).model.bursts).toEqual(bursts);
});

test('outages and pauses of varying length', () => {
  const { model } = buildModelFromFlags({
    stall: 'for=lognormal:median=700ms,sigma=0.8,skip,every=5m',
    outage: 'every=6h,for=exponential:mean=30s,hold',
  });
  expect(model).toMatchObject({
    stalls: { every: 300_000, for: { name: 'lognormal', params: { median: 700, sigma: 0.8 } }, skip: true },
    outages: [{ every: 21_600_000, for: { name: 'exponential', mean: 30_000 }, hold: true }],
  });
});

describe('a named model', () => {
  test.each(Object.entries(namedTraceModels))('%s is returned unchanged, with its source', (name, named) => {
    const { model, count, source } = buildModelFromFlags({ model: name });
    expect(model).toEqual({ ...named.model });
    expect([count, source]).toEqual([named.count, named.source]);
  });

  test('flags replace parts of the model, and `none` removes them', () => {
    const { model, count } = buildModelFromFlags({ model: 'wan', bursts: 'none', delay: '5ms', count: '10' });
    expect(model).not.toHaveProperty('bursts');
    expect(model).toMatchObject({ schedule: 'relative', delay: { name: 'constant', mean: 5 } });
    expect(count).toBe(10);
  });
});

test('formatModelFlags writes flags for a command line', () => {
  expect(formatModelFlags({ model: 'wan', sendJitter: '1ms', fifo: true, count: '7' })).toBe(
    '--model wan --send-jitter 1ms --fifo --count 7',
  );
});

test('suggests a similar model', () => {
  expect(() => buildModelFromFlags({ model: 'wna' })).toThrow('did you mean "wan"?');
});

test.each([
  [{ model: 'wna' }, 'unknown-name', 'flag --model'],
  [{ count: '7', for: '7s' }, 'conflicting-options', 'flags --count and --for'],
  [{ count: '0' }, 'invalid-value', 'flag --count'],
  [{ count: '1e3' }, 'invalid-value', 'flag --count'],
  [{ count: '99999999999' }, 'too-large', 'flag --count'],
  [{ for: '900d' }, 'too-large', 'flag --for'],
  [{ interval: '100' }, 'invalid-value', 'flag --interval'],
  [{ schedule: 'cron' }, 'invalid-value', 'flag --schedule'],
  [{ delay: 'normal:mean=1ms' }, 'invalid-value', 'flag --delay'],
  [{ sendJitter: 'lan' }, 'invalid-value', 'flag --send-jitter'],
  [{ correlation: '1' }, 'invalid-value', 'flag --correlation'],
  [{ correlation: '' }, 'invalid-value', 'flag --correlation'],
  [{ loss: '0.01' }, 'invalid-value', 'flag --loss'],
  [{ loss: '101%' }, 'invalid-value', 'flag --loss'],
  [{ bursts: 'mean=4,leave=25%' }, 'invalid-value', 'flag --bursts'],
  [{ bursts: 'mean=4' }, 'invalid-value', 'flag --bursts'],
  [{ bursts: 'mean=.5,rate=1%' }, 'invalid-value', 'flag --bursts'],
  [{ bursts: 'mean=2,rate=90%' }, 'invalid-value', 'flag --bursts'],
  [{ bursts: 'mean=2,rate=100%' }, 'invalid-value', 'flag --bursts'],
  [{ bursts: 'enter=1%,leave=0%' }, 'invalid-value', 'flag --bursts'],
  [{ stall: 'every=1m' }, 'invalid-value', 'flag --stall'],
  [{ stall: 'every=1m,for=2m' }, 'invalid-value', 'flag --stall'],
  [{ stall: 'every=1m,for=1s,hold' }, 'invalid-value', 'flag --stall'],
  [{ stall: 'every=1m,for=1s,skip=no' }, 'invalid-value', 'flag --stall'],
  [{ outage: 'every=1m,for=zero' }, 'invalid-value', 'flag --outage'],
])('rejects %j', (flags, code, where) => {
  expect(() => buildModelFromFlags(flags)).toThrow(expect.objectContaining({ code, where }));
});
