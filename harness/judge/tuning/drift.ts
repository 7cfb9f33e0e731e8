/** The clocks of two machines drift apart, by seconds in a week. Systems that limit the time of an answer would take that for slow answers. */
import type { Ms } from '../../base/model.ts';
import type { SenderLife } from '../candidates/replay.ts';

/** Clocks are hardly ever worse. Delays that change faster are those of the network. */
const MOST = 200e-6;
/** Less matters to no limit. */
const LEAST: Ms = 100;
/** Part of a life, at its start and at its end, in which some heartbeats were as fast as they can be. */
const PART = 0.1;
const FEWEST = 100;

/** With send times on one clock, if the fastest delays at both ends tell how fast the clocks drifted apart. */
export function withoutDrift(life: SenderLife): SenderLife {
  const { at, sentAt } = life;
  const part = Math.floor(PART * at.length);
  if (part < FEWEST) return life;
  const first = fastest(life, 0, part);
  const last = fastest(life, at.length - part, at.length);
  const change = last.delay - first.delay;
  const rate = change / (last.at - first.at);
  if (Math.abs(change) < LEAST || Math.abs(rate) > MOST) return life;
  const corrected = new Float64Array(at.length);
  // traces have whole microseconds
  for (let i = 0; i < at.length; i++)
    corrected[i] = Math.round(1000 * (sentAt[i]! + rate * (at[i]! - at[0]!))) / 1000;
  return { ...life, sentAt: corrected };
}

function fastest({ at, sentAt }: SenderLife, from: number, to: number): { delay: Ms; at: Ms } {
  let found = from;
  for (let i = from; i < to; i++) if (at[i]! - sentAt[i]! < at[found]! - sentAt[found]!) found = i;
  return { delay: at[found]! - sentAt[found]!, at: at[found]! };
}
