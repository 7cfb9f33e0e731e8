/** One peer: how it is now, what happened to it, and why. */

import { formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { wrapText } from '../../harness/base/util/text.ts';
import { keyOf, type Reader } from './choices.ts';
import { listEvents } from './events.ts';
import type { Line } from './line.ts';
import { peerName } from './peer-name.ts';
import { strip } from './peer-table.ts';
import type { PeerState, Snapshot } from './snapshot.ts';
import { clock } from './words.ts';

const MOST_EVENTS = 8;

export function peerPage(snapshot: Snapshot, { choices, explanation }: Reader, columns: number): Line[] {
  const { peers, events, now } = snapshot;
  const peer = peers.find((one) => keyOf(one) === choices.selected);
  const own = events.filter((event) => keyOf(event) === choices.selected);
  const lines: Line[] = [{ text: '' }];
  if (peer) {
    lines.push(...wrapText(description(peer, now), columns).map((text) => ({ text })));
    const past = strip(peer, Math.min(60, columns - 18));
    if (past.trim() !== '') lines.push({ text: `last ${past.length} minutes: ${past}` });
  } else lines.push({ text: 'This peer is no longer watched.' });
  if (own.length > 0) lines.push({ text: '' }, ...listEvents(own, now, MOST_EVENTS));
  if (explanation !== undefined)
    lines.push({ text: '' }, ...explanation.split('\n').map((text) => ({ text })));
  return lines;
}

function description(peer: PeerState, now: number): string {
  const { state, silence, left, lost, closest, nearMisses, falsePositives } = peer;
  const [usual, , longest] = peer.past().gaps;
  const parts = [
    state === 'suspected'
      ? `${peerName(peer)} is SUSPECTED, silent for ${formatDurationTwoUnits(silence)}.`
      : `${peerName(peer)} is ${state === 'late' ? 'LATE' : 'on time'}: silent for ${formatDurationTwoUnits(silence)}, ${formatDurationTwoUnits(Math.max(0, left))} left.`,
    Number.isFinite(usual) &&
      `The median gap between heartbeats is ${formatDurationTwoUnits(usual)}, and the longest was ${formatDurationTwoUnits(longest)}.`,
    lost > 0 && `Lost heartbeats: ${lost}.`,
    closest &&
      (closest.left > 0
        ? `The closest call was at ${clock(closest.at, now)}, with ${formatDurationTwoUnits(closest.left)} left.`
        : `At ${clock(closest.at, now)}, a heartbeat missed the timeout by ${formatDurationTwoUnits(-closest.left)}.`),
    `Near misses: ${nearMisses}. False positives: ${falsePositives}.`,
  ];
  return parts.filter(Boolean).join(' ');
}
