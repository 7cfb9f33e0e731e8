import { expect, test } from 'vitest';
import { drawNightlySeeds } from '../testing/nightly-sample.ts';
import {
  COVERED_METRICS,
  type CoverageOutcome,
  computeCoveredShare,
  drawCoverageQuestion,
  judgeCoverage,
  QUESTION_KINDS,
  simulateSeeds,
} from './coverage.ts';

const QUESTIONS_PER_KIND = 5;
const SEEDS = 12;

test.each([
  ['the default length', []],
  ['four trials', ['--trials', '4']],
])(
  'intervals cover the truth of drawn questions at %s',
  async (_, length) => {
    const all: CoverageOutcome[] = [];
    for (const kind of QUESTION_KINDS) {
      const ofKind: CoverageOutcome[] = [];
      for (const seed of drawNightlySeeds(`coverage of ${kind} questions`, QUESTIONS_PER_KIND))
        ofKind.push(
          ...judgeCoverage(await simulateSeeds([...drawCoverageQuestion(kind, seed), ...length], SEEDS)),
        );
      for (const metric of COVERED_METRICS)
        expect.soft(computeCoveredShare(ofKind, metric), `${kind}: ${metric}`).toBeGreaterThanOrEqual(0.85);
      all.push(...ofKind);
    }
    for (const metric of COVERED_METRICS)
      expect.soft(computeCoveredShare(all, metric), metric).toBeGreaterThanOrEqual(0.93);
  },
  1_800_000,
);
