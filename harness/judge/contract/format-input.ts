/** Describes the heartbeats on which a check failed. */
import { pluralize } from '../../base/util/text.ts';
import { formatExactMs, type HeartbeatArrival } from './clause.ts';
import { type HeartbeatStep, heartbeatsToSteps } from './shrink.ts';

const MAX_LISTED_GAP_RUNS = 10;

/** Returns a text such as "4 heartbeats, the first at 10000 ms, then gaps of 2 × 1000 ms, 5000 ms (4 lost)". */
export function formatHeartbeatInput(heartbeats: readonly HeartbeatArrival[]): string {
  const [first] = heartbeats;
  if (!first) return 'no heartbeat yet';
  if (heartbeats.length === 1) return `1 heartbeat, at ${formatExactMs(first.at)}`;
  const runs: { gap: string; count: number }[] = [];
  for (const gap of heartbeatsToSteps(heartbeats).map(formatStep)) {
    const last = runs.at(-1);
    if (last?.gap === gap) last.count++;
    else runs.push({ gap, count: 1 });
  }
  const listed = runs
    .slice(-MAX_LISTED_GAP_RUNS)
    .map(({ gap, count }) => (count === 1 ? gap : `${count} × ${gap}`))
    .join(', ');
  const opening = `${pluralize(heartbeats.length, 'heartbeat')}, the first at ${formatExactMs(first.at)}`;
  if (runs.length > MAX_LISTED_GAP_RUNS)
    return `${opening}, ending with gaps of ${listed} (--json lists all)`;
  return `${opening}, then ${heartbeats.length === 2 ? 'a gap' : 'gaps'} of ${listed}`;
}

function formatStep({ gap, advance, delay }: HeartbeatStep): string {
  const notes: string[] = [];
  if (advance > 1) notes.push(`${advance - 1} lost`);
  if (advance === 0) notes.push('a duplicate');
  if (advance < 0) notes.push(`seq goes back by ${-advance}`);
  if (delay !== 0) notes.push(`sent ${formatExactMs(delay)} earlier`);
  return notes.length === 0 ? formatExactMs(gap) : `${formatExactMs(gap)} (${notes.join(', ')})`;
}
