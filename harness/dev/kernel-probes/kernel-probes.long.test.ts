/** Compares the probes in virtual time with their recordings on Linux. */
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, test } from 'vitest';
import { buildProbeEnv } from './credentials.ts';
import { PROBE_GROUPS } from './groups.ts';
import { KNOWN_DIFFERENCES } from './known-differences.ts';
import { alignEventTimes, type ProbeRecording, readLinuxRecording } from './recording.ts';

const CHILD_FILE = join(import.meta.dirname, 'child.ts');
const SEED = 1;
const MAX_WIRE_ERROR_SHARE = 0.1;
const GROUPS = Object.keys(PROBE_GROUPS);
/** The events of `loss` are random counts. */
const EXACT_GROUPS = GROUPS.filter((group) => group !== 'loss');
const WIRE_GROUPS = GROUPS.filter((group) => group.startsWith('wire-'));

let simulated: Record<string, ProbeRecording>;

beforeAll(async () => {
  const command = ['--expose-internals', '--no-warnings', CHILD_FILE, String(SEED), ...GROUPS];
  const { stdout } = await execa(process.execPath, command, { env: buildProbeEnv() });
  simulated = JSON.parse(stdout);
});

describe.each(EXACT_GROUPS)('%s', (group) => {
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

test.each([
  { system: 'Linux', read: () => readLinuxRecording('loss') },
  { system: 'virtual time', read: () => simulated['loss']! },
])('under loss on $system, noDelay saves most late heartbeats', ({ read }) => {
  const countLateGaps = (probe: string): number => {
    const event = read().events[probe]!.find((text) => text.includes('more than 1 s'))!;
    return Number(event.split(' ').at(-1));
  };
  expect(countLateGaps('beat-100ms-nodelay')).toBeGreaterThan(0);
  expect(countLateGaps('beat-100ms')).toBeGreaterThan(3 * countLateGaps('beat-100ms-nodelay'));
});
