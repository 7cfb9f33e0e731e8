/**
 * The detail page for one peer: its current state, its recent events and the explanation of its last
 * incident.
 */

import { formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { wrapText } from '../../harness/base/util/text.ts';
import { keyOf, type Reader } from './choices.ts';
import { listEvents } from './events.ts';
import type { Line } from './line.ts';
import { peerName } from './peer-name.ts';
import { strip } from './peer-table.ts';
import type { PeerState, Snapshot } from './snapshot.ts';
import { clock } from './words.ts';

const MAX_LISTED_EVENTS = 8;

export function peerPage(snapshot: Snapshot, { choices, explanation }: Reader, columns: number): Line[] {
  const { peers, events, now } = snapshot;
  const peer = peers.find((candidate) => keyOf(candidate) === choices.selected);
  const peerEvents = events.filter((event) => keyOf(event) === choices.selected);
  const lines: Line[] = [{ text: '' }];
  if (peer) {
    lines.push(...wrapText(describePeer(peer, now), columns).map((text) => ({ text })));
    const past = strip(peer, Math.min(60, columns - 18));
    if (past.trim() !== '') lines.push({ text: `last ${past.length} minutes: ${past}` });
  } else lines.push({ text: 'This peer is no longer watched.' });
  if (peerEvents.length > 0) lines.push({ text: '' }, ...listEvents(peerEvents, now, MAX_LISTED_EVENTS));
  if (explanation !== undefined)
    lines.push({ text: '' }, ...explanation.split('\n').map((text) => ({ text })));
  return lines;
}

function describePeer(peer: PeerState, now: number): string {
  const { state, silence, left, lost, closest, nearMisses, falsePositives } = peer;
  const [median, , longest] = peer.past().gaps;
  const parts = [
    state === 'suspected'
      ? `${peerName(peer)} is SUSPECTED, silent for ${formatDurationTwoUnits(silence)}.`
      : `${peerName(peer)} is ${state === 'late' ? 'LATE' : 'on time'}: silent for ${formatDurationTwoUnits(silence)}, ${formatDurationTwoUnits(Math.max(0, left))} left.`,
    Number.isFinite(median) &&
      `The median gap between heartbeats is ${formatDurationTwoUnits(median)}, and the longest was ${formatDurationTwoUnits(longest)}.`,
    lost > 0 && `Lost heartbeats: ${lost}.`,
    closest &&
      (closest.left > 0
        ? `The closest call was at ${clock(closest.at, now)}, with ${formatDurationTwoUnits(closest.left)} left.`
        : `At ${clock(closest.at, now)}, a heartbeat missed the timeout by ${formatDurationTwoUnits(-closest.left)}.`),
    `Near misses: ${nearMisses}. False positives: ${falsePositives}.`,
  ];
  return parts.filter(Boolean).join(' ');
}
