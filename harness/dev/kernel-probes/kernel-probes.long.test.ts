/** Compares the probes in virtual time with their recordings on Linux. */
import { beforeAll, describe, expect, test } from 'vitest';
import { PROBE_GROUPS } from './groups.ts';
import { KNOWN_DIFFERENCES } from './known-differences.ts';
import { alignEventTimes, type ProbeRecording, readLinuxRecording } from './recording.ts';
import { simulateGroupsInChild } from './simulate-in-child.ts';

const SEED = 1;
const MAX_WIRE_ERROR_SHARE = 0.1;
/** The events of `loss` are random counts, which a nightly test compares. */
const GROUPS = Object.keys(PROBE_GROUPS).filter((group) => group !== 'loss');
const WIRE_GROUPS = GROUPS.filter((group) => group.startsWith('wire-'));

let simulated: Record<string, ProbeRecording>;

beforeAll(async () => {
  simulated = await simulateGroupsInChild(GROUPS, SEED);
});

describe.each(GROUPS)('%s', (group) => {
  const recorded = readLinuxRecording(group).events;

  test.each(Object.keys(PROBE_GROUPS[group]!.probes))('%s', (probe) => {
    const expected = KNOWN_DIFFERENCES[`${group}/${probe}`]?.simulated ?? recorded[probe];
    expect(expected).toBeDefined();
    expect(alignEventTimes(simulated[group]!.events[probe] ?? [], expected!)).toEqual(expected);
  });
});

test.each(Object.entries(KNOWN_DIFFERENCES))('%s still differs from Linux', (name, difference) => {
  const [group, probe] = name.split('/') as [string, string];
  const recorded = readLinuxRecording(group).events[probe]!;
  expect(alignEventTimes(difference.simulated, recorded)).not.toEqual(recorded);
});

test.each(WIRE_GROUPS)("%s: each host sends the kernel's bytes, within 10 %", (group) => {
  const recorded = readLinuxRecording(group).sentBytes;
  for (const side of ['server', 'client'] as const) {
    const errorShare = Math.abs(simulated[group]!.sentBytes[side] / recorded[side] - 1);
    expect(errorShare, side).toBeLessThan(MAX_WIRE_ERROR_SHARE);
  }
});
