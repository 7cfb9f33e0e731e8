/** Searches for the best or the worst timing of timers that reach it too rarely for random runs to find it. */
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';

const STEPS = 2000;

/**
 * Redraws one random number of a run at a time, and keeps each change that raises the score. Returns a function
 * that starts the best sequence of numbers anew.
 */
export function climb(score: (random: () => number) => Ms): () => () => number {
  const rng = new Rng(0, 'system timers', 'climb');
  const replay = (draws: number[]) => {
    let next = 0;
    return () => (draws[next++] ??= rng.float());
  };
  let best: number[] = [];
  let bestScore = score(replay(best));
  for (let step = 0; step < STEPS; step++) {
    const changed = best.with(Math.floor(rng.float() * best.length), rng.float());
    const changedScore = score(replay(changed));
    if (changedScore < bestScore) continue;
    best = changed;
    bestScore = changedScore;
  }
  return () => replay(best);
}
