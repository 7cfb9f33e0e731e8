/** Imports public logs, and compares the results with statistics that other tools computed. */
import { describe, expect, test } from 'vitest';
import { countGapsOverTimeout, importLogFileForTest } from '../../dev/testing/logs.ts';
import { findExternalTraceFile } from '../../dev/testing/traces.ts';
import type { Observation } from '../../trace/trace.ts';

const missing = findExternalTraceFile('README.md') === undefined;
const file = (path: string): string => findExternalTraceFile(path)!;

function longestDelay({ heard: { at, sentAt } }: Observation): number {
  return at.reduce((most, arrival, i) => Math.max(most, arrival - sentAt[i]!), 0);
}

describe.skipIf(missing)('ping logs of private 5G', () => {
  test.each([
    ['ping-MEC-ORAN.txt', 874, 4, 11_051, 1040.07],
    ['ping-MEC-ORAN-upd.txt', 982, 0, 461, 1044.706],
    ['ping-MEC-cmWave.txt', 877, 0, 23.3, 1003.167],
    ['ping-cloud-ORAN.txt', 1162, 0, 10_361, 1024.332],
    ['ping-cloud-ORAN-upd.txt', 1772, 1, 637, 1008.245],
    ['ping-cloud-cmWave.txt', 985, 0, 184, 1024.655],
    ['ping-cloud-mmWave.txt', 1297, 0, 41.6, 1051.061],
    ['ping_results_MEC_ORAN.txt', 1149, 2, 194, 1000],
  ])('%s: %d heard, %d lost, %d ms at most', async (name, heard, lost, most, interval) => {
    const { trace, trial, imported, said } = await importLogFileForTest(file(`deterministic6g-ping/${name}`));
    expect(imported).toMatchObject({ heard, lost, links: 1 });
    expect(trace.about.interval).toBe(interval);
    expect(longestDelay(trial.observations[0]!)).toBeCloseTo(most, 6);
    // One of the logs ends in the middle of a line, which causes a warning.
    expect(said.slice(1)).toEqual(
      name === 'ping_results_MEC_ORAN.txt' ? [expect.stringMatching(/^warning: .*line 1151/)] : [],
    );
  });
});

describe.skipIf(missing)('cellular links', () => {
  test.each([
    ['TMobile-UMTS-driving.up', 23, 5830],
    ['Verizon-LTE-short.up', 1, 1774],
  ])(
    '%s: a timeout of 1 s has %d false positives, and the longest gap is %d ms',
    async (name, falsePositives, longest) => {
      const { trial } = await importLogFileForTest(file(`mahimahi-cellular/${name}`), { from: 'delivery' });
      const [observation] = trial.observations;
      expect(countGapsOverTimeout(1000, observation!)).toBe(falsePositives);
      expect(countGapsOverTimeout(longest - 1, observation!)).toBe(1);
      expect(countGapsOverTimeout(longest, observation!)).toBe(0);
    },
  );
});

describe.skipIf(missing)('round trips of 24 hours over 4G', () => {
  const path = 'tyrell-rtt/tyrell_roundtrip003.csv';
  test('the time-faithful conversion keeps the duration and the outages', async () => {
    const { trial, imported } = await importLogFileForTest(file(path), { from: 'rtt' });
    // The number of heartbeats is the sum of all round trips divided by 100 ms.
    expect(imported.heard).toBe(877_062);
    expect(imported.duration / 3_600_000).toBeCloseTo(24.36, 2);
    expect(countGapsOverTimeout(1000, trial.observations[0]!)).toBe(21);
  });
  test('the conversion one-per-heartbeat hides all outages', async () => {
    const { trial, imported } = await importLogFileForTest(file(path), {
      from: 'rtt',
      conversion: 'one-per-heartbeat',
    });
    expect(imported.heard).toBe(741_735);
    expect(longestDelay(trial.observations[0]!)).toBe(4692);
    expect(countGapsOverTimeout(1000, trial.observations[0]!)).toBe(0);
  });
});

describe.skipIf(missing)('packets through an industrial switch', () => {
  test.each([
    ['upstream-nocross', 102.982],
    ['downstream-cross900mbps', 103.773],
  ])('%s: 1000 arrivals, %d ms apart on average', async (name, mean) => {
    const path = file(`deterministic6g-wired/${name}-10pkt_per_sec.csv`);
    const { trial, imported } = await importLogFileForTest(path, { from: 'arrivals', unit: 'ns' });
    expect(imported).toMatchObject({ heard: 1000, lost: 0 });
    expect(imported.measuredInterval).toBeCloseTo(mean, 2);
    expect(countGapsOverTimeout(101.8, trial.observations[0]!)).toBe(999);
    expect(countGapsOverTimeout(107.7, trial.observations[0]!)).toBe(0);
  });
});

test.skipIf(missing)(
  'a JVM with too little memory: 3409 pauses, 149 over 100 ms, 38 over a second',
  async () => {
    const { trial, said } = await importLogFileForTest(
      file('gc-logs/SampleSun1_5_0ConcurrentModeFailure.txt'),
    );
    expect(said).toEqual(['recognized as gc-log']);
    const lengths = trial.truth.map(({ from, until }) => until - from).sort((a, b) => a - b);
    expect(lengths).toHaveLength(3409);
    expect(lengths[1704]).toBeCloseTo(9.8, 1);
    expect(lengths.filter((length) => length > 100)).toHaveLength(149);
    expect(lengths.filter((length) => length > 1000)).toHaveLength(38);
    expect(lengths.at(-1)).toBeCloseTo(1480, 0);
    // There are more long gaps than long pauses, because a gap also includes part of the interval before the
    // pause.
    expect(countGapsOverTimeout(1000, trial.observations[0]!)).toBe(105);
  },
);
