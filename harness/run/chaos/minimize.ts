/** Searches for a shorter and simpler list of faults that still fails. */

import type { Ms } from '../../base/model/cluster.ts';
import type { ChaosFault } from '../../base/model/trial-plan.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { parseDuration } from '../../base/util/units.ts';

type Faults = readonly ChaosFault[];

/**
 * Runs a trial with the proposed faults. Resolves to the faults with which it failed, which may be retimed, or
 * to undefined if it did not fail in the same way.
 * @param current the simplest faults so far that are known to fail
 */
export type FaultListTest = (proposed: Faults, current: Faults) => Promise<Faults | undefined>;

/** A time with more significant digits than this is not worth a replay. A judgement call. */
const MAX_ROUNDED_DIGITS = 5;

/**
 * Removes faults, moves the rest towards the start of the trial, and rounds their durations. No fault of the
 * result can be removed, alone or together with one other.
 * @param failing faults that are known to fail, in the order of their start
 * @param interval the heartbeat interval. Faults move by multiples of it, and so stay in step with heartbeats.
 */
export async function minimizeFaults(failing: Faults, interval: Ms, test: FaultListTest): Promise<Faults> {
  const tested = new Set<string>();
  let current = failing;
  const adoptFirstFailing = async (proposals: Iterable<Faults>): Promise<boolean> => {
    for (const proposed of proposals) {
      const key = JSON.stringify(proposed);
      if (tested.has(key)) continue;
      tested.add(key);
      const failed = await test(proposed, current);
      if (!failed) continue;
      current = failed;
      return true;
    }
    return false;
  };
  const removeFaults = async (): Promise<boolean> => {
    const { length } = current;
    while (await adoptFirstFailing(listShorterLists(current)));
    return current.length < length;
  };

  await removeFaults();
  // Other times can make one more fault unnecessary.
  do {
    await adoptFirstFailing(listEarlierLists(current, interval));
    for (let i = 0; i < current.length; i++)
      for (const key of Object.keys(current[i]!)) await adoptFirstFailing(listRounderLists(current, i, key));
  } while (await removeFaults());
  return current;
}

/** Most failures need one fault, so the shortest lists come first. Two faults can also cancel each other. */
function* listShorterLists(faults: Faults): Generator<Faults> {
  if (faults.length > 0) yield [];
  if (faults.length > 1) for (const fault of faults) yield [fault];
  for (const i of faults.keys()) yield faults.toSpliced(i, 1);
  for (const second of faults.keys())
    for (let first = 0; first < second; first++) yield faults.toSpliced(second, 1).toSpliced(first, 1);
}

function* listEarlierLists(faults: Faults, interval: Ms): Generator<Faults> {
  const idleIntervals = Math.floor((faults[0]?.at ?? 0) / interval);
  for (const intervals of [idleIntervals, idleIntervals - 1]) {
    if (intervals <= 0) return;
    yield faults.map((fault) => ({ ...fault, at: Number((fault.at - intervals * interval).toFixed(3)) }));
  }
}

/** Rounds one key of one fault, to the fewest digits first. Yields nothing unless the key is a duration. */
function* listRounderLists(faults: Faults, index: number, key: string): Generator<Faults> {
  const fault = faults[index];
  const written = fault?.[key];
  const time = typeof written === 'string' ? parseDuration(written) : written;
  if (!fault || typeof time !== 'number' || time === 0) return;
  for (let digits = 1; digits <= MAX_ROUNDED_DIGITS; digits++) {
    const nearest = Number(time.toPrecision(digits));
    if (Math.abs(nearest - time) < 1e-6) return;
    const step = 10 ** (Math.floor(Math.log10(time)) + 1 - digits);
    const other = Number((nearest + Math.sign(time - nearest) * step).toPrecision(digits));
    for (const rounded of [nearest, other]) {
      const value = typeof written === 'string' ? formatDurationExact(rounded) : rounded;
      yield faults.with(index, { ...fault, [key]: value });
    }
  }
}
