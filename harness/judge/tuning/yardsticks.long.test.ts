import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { countPublishedSilencesLongerThan, SILENCE_LENGTH_THRESHOLDS_MS } from './yardsticks.ts';

const PHONE = join(packageRoot(), '../shared/traces/tyrell-rtt/tyrell_roundtrip003.csv');

test.skipIf(!existsSync(PHONE))('the counts of the phone are those of its recording, or enclose them', () => {
  const all = readFileSync(PHONE, 'utf8').trim().split('\n').map(Number);
  const long = all.filter((time) => time > SILENCE_LENGTH_THRESHOLDS_MS[0]!);
  const longer = (time: number) => long.filter((silence) => silence > time).length;
  expect(
    all.reduce((sum, time) => sum + time) / countPublishedSilencesLongerThan(0)[0]!.observed!,
  ).toBeCloseTo(1, 2);
  for (const time of SILENCE_LENGTH_THRESHOLDS_MS)
    expect(countPublishedSilencesLongerThan(time)[0]).toMatchObject({
      atLeast: longer(time),
      atMost: longer(time),
    });
  for (let time = 200; time < 6000; time += 37) {
    const { atLeast, atMost } = countPublishedSilencesLongerThan(time)[0]!;
    expect([atLeast! <= longer(time), longer(time) <= atMost!]).toEqual([true, true]);
  }
});
