/**
 * Builds the compact per-trial results that a run stores, so that two runs of the same trials can be
 * compared.
 */
import type { PerTrialValues, TrialBlockValues } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import type { TimeBlockSeries } from '../../../base/stats/blocks.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { FirstTrialsBuffer } from './first-trials.ts';
import { mergeBlockValues, type TimeBlockTally } from './stretches.ts';

/**
 * The maximum number of time blocks for which a result stores a value, such as the false positives, over all
 * trials. Neighbouring blocks are merged to fit, but no trial is left without a block.
 */
const MAX_CELLS = 240;
const OUTCOME_LETTERS = { detected: 'd', missed: 'm', censored: 'c' } as const;

export interface PerTrialColumns {
  /** The per-trial data that all rows of the scenario have in common. */
  readonly shared: ScenarioResult['trials'];
  /** The per-trial data of this candidate. */
  readonly own: PerTrialValues;
}

export function buildPerTrialColumns(
  { parts: trials }: FirstTrialsBuffer,
  time: Pick<TimeBlockTally, 'byTrial' | 'trialsPerEntry'>,
  hasOwnTrials: boolean,
): PerTrialColumns {
  const byTrial = time.byTrial();
  const maxCellsPerTrial = Math.max(1, Math.floor(MAX_CELLS / byTrial.length));
  const cells = (what: keyof TimeBlockSeries): TrialBlockValues =>
    byTrial.map((stretches) => mergeBlockValues(stretches, what, maxCellsPerTrial));
  const shared = {
    observedTime: cells('sharedTime'),
    ...(time.trialsPerEntry > 1 && { trialsPerEntry: time.trialsPerEntry }),
    crashes: trials.map(({ crashes }) => crashes.map(({ crash }) => crash)),
    ...(trials.some(({ crashes }) => crashes[0]?.moment !== undefined) && {
      moments: trials.map(({ crashes }) => crashes.map(({ moment }) => moment!)),
    }),
  };
  const completed = trials.map(({ crashes }) =>
    crashes.map(({ kind, time, observed }) =>
      observed && kind === 'detected' ? roundToMicroseconds(time) : null,
    ),
  );
  return {
    shared,
    own: {
      falsePositives: cells('count'),
      suspected: cells('suspected'),
      detection: trials.map(({ crashes }) =>
        crashes.map((view) => roundToMicroseconds((view.observed ?? view).time)),
      ),
      outcomes: trials.map(({ crashes }) =>
        crashes
          .map((view) => (view.observerEnded ? 'o' : OUTCOME_LETTERS[(view.observed ?? view).kind]))
          .join(''),
      ),
      ...(completed.flat().some((time) => time !== null) && { completed }),
      ...(hasOwnTrials && { observed: shared }),
    },
  };
}
