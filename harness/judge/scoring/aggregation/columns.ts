/** Results by trial, small enough to keep, so that two results of the same trials can be compared. */
import type { Cells, ScenarioResult, TrialColumns } from '../../../base/result.ts';
import type { Stretch } from '../../../base/stats/blocks.ts';
import { amountsOf } from '../../../base/stats/rates.ts';
import { wholeMicroseconds } from '../../../base/util/units.ts';
import type { FirstTrials } from './first-trials.ts';
import { joined, type StretchTally } from './stretches.ts';

/** How many cells a result keeps over all trials, but at least one per trial. */
const MOST_CELLS = 240;
const LETTER = { detected: 'd', missed: 'm', censored: 'c' } as const;

export interface Columns {
  readonly shared: ScenarioResult['trials'];
  readonly own: TrialColumns;
}

export function columnsOf(
  { parts: trials }: FirstTrials,
  time: Pick<StretchTally, 'byTrial' | 'trialsPerEntry'>,
  isCluster: boolean,
): Columns {
  const byTrial = time.byTrial();
  const most = Math.max(1, Math.floor(MOST_CELLS / byTrial.length));
  const cells = (what: keyof Stretch): Cells =>
    byTrial.map((stretches) =>
      joined(
        stretches.flatMap((stretch) => amountsOf(stretch, what)),
        most,
      ).map(wholeMicroseconds),
    );
  const shared = {
    observedTime: cells('sharedTime'),
    ...(time.trialsPerEntry > 1 && { trialsPerEntry: time.trialsPerEntry }),
    crashes: trials.map(({ crashes }) => crashes.map(({ crash }) => crash)),
  };
  return {
    shared,
    own: {
      falsePositives: cells('count'),
      suspected: cells('suspected'),
      detection: trials.map(({ crashes }) => crashes.map((view) => wholeMicroseconds(view.time))),
      outcomes: trials.map(({ crashes }) =>
        crashes.map(({ kind, observerEnded }) => (observerEnded ? 'o' : LETTER[kind])).join(''),
      ),
      ...(isCluster && { observed: shared }),
    },
  };
}
