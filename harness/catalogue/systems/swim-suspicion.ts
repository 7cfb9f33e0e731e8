/**
 * Models SWIM with Lifeguard. Each member probes one other member per interval. The first failed probe starts a
 * suspicion, whose timeout shrinks with each further member whose probe fails.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { memoize } from '../../base/stats/memoize.ts';
import { Rng } from '../../base/stats/random.ts';
import type { SystemDetectorModel } from './model/define.ts';
import { tabulateDelay } from './model/random-timing.ts';

interface Suspicion {
  readonly interval: Ms;
  /** The number of members that probe a crashed one. */
  readonly probers: number;
  /** Whether a member shuffles its list for each round of probes. */
  readonly order: 'shuffled' | 'fixed';
  /** The time until an unanswered probe has failed. */
  readonly probeTimeout: Ms;
  /** The length of a suspicion after one, two and more failed probes. At most one entry per prober. */
  readonly timeouts: readonly Ms[];
  /** The longest time until a member notices that a suspicion has expired. */
  readonly check: Ms;
}

/** Five of this many crashes are slower than `WORST_QUANTILE`. */
const SAMPLED_CRASHES = 5000;
/**
 * The quantile that counts as the worst case. The true bound needs every member to probe the crashed one last,
 * which takes minutes in a large cluster and does not happen.
 */
const WORST_QUANTILE = 0.999;

/**
 * Returns a model in which one heartbeat per interval stands for the probes of all members. Its deadline is the
 * time at which the first member declares the peer dead.
 */
export function modelSuspicion(suspicion: Suspicion): SystemDetectorModel {
  const { interval, probeTimeout, timeouts } = suspicion;
  const timeout = interval + probeTimeout + timeouts.at(-1)!;
  return {
    interval,
    deadlineFrom: 'probe',
    waits: 'never',
    maxRoundTrip: probeTimeout,
    use: 'fixed',
    with: { timeout, randomDelay: tabulateWait(JSON.stringify(suspicion)), firstProbes: `${probeTimeout}ms` },
  };
}

/** Tabulates the time that a detection takes beyond the shortest one and the wait for the next heartbeat. */
const tabulateWait = memoize((json: string): string => {
  const suspicion: Suspicion = JSON.parse(json);
  const rng = new Rng(0, 'suspicion');
  const waits = Float64Array.from({ length: SAMPLED_CRASHES }, (_, index) =>
    drawWait(suspicion, (index + 0.5) / SAMPLED_CRASHES, rng),
  ).sort();
  return tabulateDelay((random) => {
    const quantile = Math.min(random(), WORST_QUANTILE);
    if (quantile === 0) return 0;
    return Math.max(0, waits[Math.floor(quantile * SAMPLED_CRASHES)]! - quantile * suspicion.interval);
  });
});

/**
 * Draws the times at which the first few members probe a crashed one, and returns by how much its detection is
 * slower than the fastest possible.
 * @param luck a number between 0 and 1, which decides the time of the first probe
 */
function drawWait(suspicion: Suspicion, luck: number, rng: Rng): Ms {
  const { interval, probers, order, timeouts, check } = suspicion;
  let firstProbe: Ms | undefined;
  let expiry = Number.POSITIVE_INFINITY;
  let laterShare = 1;
  for (const [earlierProbes, timeout] of timeouts.entries()) {
    // This draws the smallest of the remaining members' uniform numbers.
    laterShare *= (1 - (earlierProbes === 0 ? luck : rng.float())) ** (1 / (probers - earlierProbes));
    const turns = (1 - laterShare) * probers;
    const probe = interval * (order === 'fixed' ? turns : countShuffledTurns(turns, probers));
    firstProbe ??= probe;
    expiry = Math.min(expiry, Math.max(probe, firstProbe + timeout));
  }
  return expiry - timeouts.at(-1)! + rng.float() * check;
}

/**
 * Converts a wait for a member's turn in a list of fixed order to the equally likely wait in a list that is
 * shuffled for each round. Two turns of a member are then between 1 and `2 × length − 1` apart.
 */
function countShuffledTurns(fixedTurns: number, length: number): number {
  let remaining = fixedTurns;
  for (let turns = 0; turns < 2 * length - 1; turns++) {
    const shareFurtherApart =
      turns < length
        ? 1 - (turns * (turns + 1)) / (2 * length ** 2)
        : ((2 * length - 1 - turns) * (2 * length - turns)) / (2 * length ** 2);
    if (remaining <= shareFurtherApart) return turns + remaining / shareFurtherApart;
    remaining -= shareFurtherApart;
  }
  return 2 * length - 1;
}
