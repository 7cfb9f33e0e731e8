/**
 * The detail page for one peer: its current state, its recent events and the explanation of its last
 * incident.
 */

import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { wrapText } from '../../../base/util/text.ts';
import { getPeerKey, type WatchViewContext } from './choices.ts';
import { renderRecentEvents } from './events.ts';
import type { ScreenLine } from './line.ts';
import { formatPeerName } from './peer-name.ts';
import { renderMinuteHistory } from './peer-table.ts';
import type { PeerSnapshot, WatchSnapshot } from './snapshot.ts';
import { formatEventTime } from './words.ts';

const MAX_LISTED_EVENTS = 8;

export function renderPeerPage(
  snapshot: WatchSnapshot,
  { choices, explanation }: WatchViewContext,
  columns: number,
): ScreenLine[] {
  const { peers, events, now } = snapshot;
  const peer = peers.find((candidate) => getPeerKey(candidate) === choices.selected);
  const peerEvents = events.filter((event) => getPeerKey(event) === choices.selected);
  const lines: ScreenLine[] = [{ text: '' }];
  if (peer) {
    lines.push(...wrapText(describePeer(peer, now), columns).map((text) => ({ text })));
    const past = renderMinuteHistory(peer, Math.min(60, columns - 18));
    if (past.trim() !== '') lines.push({ text: `last ${past.length} minutes: ${past}` });
  } else lines.push({ text: 'This peer is no longer watched.' });
  if (peerEvents.length > 0)
    lines.push({ text: '' }, ...renderRecentEvents(peerEvents, now, MAX_LISTED_EVENTS));
  if (explanation !== undefined)
    lines.push({ text: '' }, ...explanation.split('\n').map((text) => ({ text })));
  return lines;
}

function describePeer(peer: PeerSnapshot, now: number): string {
  const { state, silence, left, lost, closest, nearMisses, falsePositives } = peer;
  const [median, , longest] = peer.past().gaps;
  const parts = [
    state === 'suspected'
      ? `${formatPeerName(peer)} is SUSPECTED, silent for ${formatDurationCoarse(silence)}.`
      : `${formatPeerName(peer)} is ${state === 'late' ? 'LATE' : 'on time'}: silent for ${formatDurationCoarse(silence)}, ${formatDurationCoarse(Math.max(0, left))} left.`,
    Number.isFinite(median) &&
      `The median gap between heartbeats is ${formatDurationCoarse(median)}, and the longest was ${formatDurationCoarse(longest)}.`,
    lost > 0 && `Lost heartbeats: ${lost}.`,
    closest &&
      (closest.left > 0
        ? `The closest call was at ${formatEventTime(closest.at, now)}, with ${formatDurationCoarse(closest.left)} left.`
        : `At ${formatEventTime(closest.at, now)}, a heartbeat missed the timeout by ${formatDurationCoarse(-closest.left)}.`),
    `Near misses: ${nearMisses}. False positives: ${falsePositives}.`,
  ];
  return parts.filter(Boolean).join(' ');
}
