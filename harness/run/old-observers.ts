/** Lets scoring judge an observer at old age, which takes new trials. */
import { withoutOwnTrials } from '../candidates/loading/kinds.ts';
import { loadDetector } from '../candidates/loading/load.ts';
import type { ScoringOptions } from '../judge/scoring/score.ts';
import { simulateWithOldObservers } from './cluster/simulated/simulate.ts';

export const WITH_OLD_OBSERVERS: ScoringOptions = {
  async ageObserver(subject) {
    const { ObserverAging } = await import('../judge/scoring/aging/old-observers.ts');
    const definition = await loadDetector(withoutOwnTrials(subject.candidate));
    return new ObserverAging(subject, definition, simulateWithOldObservers);
  },
};
