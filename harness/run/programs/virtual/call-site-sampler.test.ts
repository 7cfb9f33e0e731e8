import { expect, test } from 'vitest';
import type { ObservedCall } from '../event-log/program-probe.ts';
import { CallSiteSampler } from './call-site-sampler.ts';

/** Each capture gives the next line. */
function createSampler(): CallSiteSampler {
  let line = 0;
  return new CallSiteSampler(() => ({ frames: [{ file: 'it.js', line: ++line, column: 1 }] }));
}

function writeIn(timer: number, bytes = 5): ObservedCall {
  return { action: { kind: 'write', bytes }, trigger: { kind: 'timer', timer } };
}

test('only a long replay reuses a site, and only for the same call in the same timer', () => {
  const sampler = createSampler();
  expect(sampler.findSite(0, writeIn(1))).not.toEqual(sampler.findSite(1, writeIn(1)));
  for (let now = 2; now < 3000; now++) sampler.findSite(now);
  const site = sampler.findSite(3000, writeIn(1));
  expect(sampler.findSite(3001, writeIn(1))).toBe(site);
  expect(sampler.findSite(3002, writeIn(2))).not.toEqual(site);
  expect(sampler.findSite(3003, writeIn(1, 6))).not.toEqual(site);
});

test('a flood of calls is sampled until time advances', () => {
  const sampler = createSampler();
  const sites = Array.from({ length: 10_000 }, () => sampler.findSite(0));
  expect(sites.slice(0, 1000)).not.toContain('unknown');
  expect(sites.slice(1000).filter((site) => site !== 'unknown')).toHaveLength(170);
  expect(sampler.findSite(1)).not.toBe('unknown');
});
