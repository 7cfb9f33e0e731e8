import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { mergeSpans, OpinionTimeline } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from './pairs.ts';
import { findObserverDisagreementSpans } from './split-opinions.ts';

const END = 30;

/**
 * Generates random opinions for a cluster. All times are whole numbers, so that many changes happen at the
 * same instant.
 */
function cluster(seed: number) {
  const random = new Rng(seed);
  const time = () => random.below(END);
  return ['a', 'b'].flatMap((peer) =>
    ['x', 'y', 'z'].map((observer) => {
      const from = time() % 5;
      const until = END - (time() % 10);
      const flips = Array.from({ length: time() % 5 }, time).sort((a, b) => a - b);
      return { peer, observer, from, until, opinion: new OpinionTimeline('trust', flips) };
    }),
  );
}

test.each([0, 1])('finds what a look at every instant finds, with %i quiet observers', (quiet) => {
  for (let seed = 0; seed < 200; seed++) {
    const seen = cluster(seed);
    const isSplit = (at: number, peer: string) => {
      const up = seen.filter(
        (observation) => observation.peer === peer && observation.from <= at && at < observation.until,
      );
      const suspect = up.filter(({ opinion }) => opinion.at(at) === 'suspect');
      return suspect.length > 0 && suspect.length < up.length + quiet;
    };
    const instants = Array.from({ length: END }, (_, at) => ({ from: at, until: at + 1 }));
    const pairs = seen.map(({ peer, observer, from, until }) => ({
      observation: { link: { from: peer, to: observer }, from },
      truth: { observed: { from, until } },
    }));
    const trial = { nodes: { length: 4 + quiet }, quietPairs: quiet } as RecordedTrial;
    const opinions = seen.map(({ opinion }) => opinion);
    expect(
      findObserverDisagreementSpans(trial, pairs as unknown as ObserverPeerPair[], opinions),
      `seed ${seed}`,
    ).toEqual(mergeSpans(instants.filter(({ from }) => isSplit(from, 'a') || isSplit(from, 'b'))));
  }
});
