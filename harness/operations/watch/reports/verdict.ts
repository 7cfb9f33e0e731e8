/**
 * The status lines at the top of the watch screen, which say whether any peer is suspected or about to be.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { measureTerminalWidth } from './cells.ts';
import type { ScreenLine } from './line.ts';
import { formatPeerName } from './peer-name.ts';
import type { PeerSnapshot, WatchSnapshot } from './snapshot.ts';
import { formatEventTime } from './words.ts';

/** Renders the status as exactly two lines, so that the content below never moves. */
export function renderStatusLines(
  snapshot: WatchSnapshot,
  columns: number,
): readonly [ScreenLine, ScreenLine] {
  const { peers, hint, status = '', warning, interval } = snapshot;
  if (peers.length === 0) return [{ text: 'No heartbeats yet.' }, { text: hint }];
  const suspected = peers.filter(({ state }) => state === 'suspected').sort((a, b) => a.silence - b.silence);
  const late = peers.filter(({ state }) => state === 'late').sort((a, b) => a.left - b.left);
  const lines: ScreenLine[] = warning === undefined ? [] : [{ text: warning, tone: 'late' }];
  if (suspected.length > 0)
    lines.push({ text: describeSuspectedPeers(suspected, peers, interval, columns), tone: 'suspected' });
  if (late.length > 0) {
    const text = formatPeerList(
      'LATE: ',
      late,
      columns,
      ({ silence, left }) =>
        `silent for ${formatDurationCoarse(silence)}${left > 0 ? `, suspected in ${formatDurationCoarse(left)}` : ''}`,
    );
    lines.push({ text, tone: 'late' });
  }
  if (lines.length === 0) lines.push({ text: describeAllOnTime(snapshot) });
  return [lines[0]!, lines[1] ?? { text: status }];
}

function describeSuspectedPeers(
  suspected: readonly PeerSnapshot[],
  { length: count }: readonly PeerSnapshot[],
  interval: Ms,
  columns: number,
): string {
  const medianSilence = suspected[suspected.length >> 1]!.silence;
  const together = suspected.filter(({ silence }) => Math.abs(silence - medianSilence) < 5 * interval).length;
  if (count > 2 && together > count / 2)
    return `SUSPECTED: ${together} of ${count} at once. Check this host's network.`;
  return formatPeerList(
    'SUSPECTED: ',
    suspected,
    columns,
    ({ silence }) => `silent for ${formatDurationCoarse(silence)}`,
  );
}

/** Lists as many peers as fit on the line, followed by the number of the rest. */
function formatPeerList(
  prefix: string,
  peers: readonly PeerSnapshot[],
  columns: number,
  formatDetails: (peer: PeerSnapshot) => string,
): string {
  const items = peers.map((peer) =>
    columns < 60 ? formatPeerName(peer) : `${formatPeerName(peer)}, ${formatDetails(peer)}`,
  );
  const formatLine = (count: number): string => {
    const more = items.length - count;
    return `${prefix}${items.slice(0, count).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
  };
  let count = items.length;
  while (count > 1 && measureTerminalWidth(formatLine(count)) > columns) count--;
  return formatLine(count);
}

function describeAllOnTime({ peers, now }: WatchSnapshot): string {
  const closest = peers
    .flatMap((peer) => (peer.closest ? { peer, ...peer.closest } : []))
    .sort((a, b) => a.left - b.left)[0];
  if (!closest) return 'All peers are on time.';
  const who = formatPeerName(closest.peer);
  const what =
    closest.left > 0
      ? `Closest call: ${who}, ${formatDurationCoarse(closest.left)} left`
      : `Worst: ${who} missed the timeout by ${formatDurationCoarse(-closest.left)}`;
  return `All peers are on time. ${what}, at ${formatEventTime(closest.at, now)}.`;
}
