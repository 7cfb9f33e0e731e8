import { test } from 'vitest';
import { publishedStandings } from '../../../docs/learn/lab/standings.ts';
import { Rng } from '../../base/stats/random.ts';
import { SYSTEM_CANDIDATE_PREFIX } from './data.ts';
import { expectPointReproduces, expectSuiteRowReproduces } from './repeat.ts';

const random = new Rng(1, 'points of the standings');
const pick = (count: number): number => Math.floor(random.float() * count);

test('twenty points, with the commands that the page offers for them', { timeout: 900_000 }, async () => {
  for (let i = 0; i < 20; i++) {
    const isSystem = i % 3 === 2;
    const all = publishedStandings.results.filter(
      ({ candidate, points }) =>
        candidate.startsWith(SYSTEM_CANDIDATE_PREFIX) === isSystem && points.length > 0,
    );
    const measured = all[pick(all.length)]!;
    await expectPointReproduces(publishedStandings, measured, pick(measured.points.length));
  }
});

test('a row of the standard suite, with its command', { timeout: 300_000 }, async () => {
  const { settings } = publishedStandings.suite;
  await expectSuiteRowReproduces(settings[pick(settings.length)]!);
});
