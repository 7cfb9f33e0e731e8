/** The answer to «is a node about to be thrown out?», in words. */
import type { Ms } from '../../harness/base/model.ts';
import { formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { widthOf } from './cells.ts';
import type { Line } from './line.ts';
import { peerName } from './peer-name.ts';
import type { PeerState, Snapshot } from './snapshot.ts';
import { clock } from './words.ts';

/** Always two lines, so that the lines below never move. */
export function verdict(snapshot: Snapshot, columns: number): readonly [Line, Line] {
  const { peers, hint, status = '', warning, interval } = snapshot;
  if (peers.length === 0) return [{ text: 'No heartbeats yet.' }, { text: hint }];
  const suspected = peers.filter(({ state }) => state === 'suspected').sort((a, b) => a.silence - b.silence);
  const late = peers.filter(({ state }) => state === 'late').sort((a, b) => a.left - b.left);
  const lines: Line[] = warning === undefined ? [] : [{ text: warning, tone: 'late' }];
  if (suspected.length > 0)
    lines.push({ text: wrong(suspected, peers, interval, columns), tone: 'suspected' });
  if (late.length > 0) {
    const text = listed(
      'LATE: ',
      late,
      columns,
      ({ silence, left }) =>
        `silent for ${formatDurationTwoUnits(silence)}${left > 0 ? `, suspected in ${formatDurationTwoUnits(left)}` : ''}`,
    );
    lines.push({ text, tone: 'late' });
  }
  if (lines.length === 0) lines.push({ text: calm(snapshot) });
  return [lines[0]!, lines[1] ?? { text: status }];
}

function wrong(
  suspected: readonly PeerState[],
  { length: count }: readonly PeerState[],
  interval: Ms,
  columns: number,
): string {
  const middle = suspected[suspected.length >> 1]!.silence;
  const together = suspected.filter(({ silence }) => Math.abs(silence - middle) < 5 * interval).length;
  if (count > 2 && together > count / 2)
    return `SUSPECTED: ${together} of ${count} at once. Check this host's network.`;
  return listed(
    'SUSPECTED: ',
    suspected,
    columns,
    ({ silence }) => `silent for ${formatDurationTwoUnits(silence)}`,
  );
}

/** As many as fit, and how many more there are. */
function listed(
  start: string,
  peers: readonly PeerState[],
  columns: number,
  detailsOf: (peer: PeerState) => string,
): string {
  const items = peers.map((peer) =>
    columns < 60 ? peerName(peer) : `${peerName(peer)}, ${detailsOf(peer)}`,
  );
  const textOf = (count: number): string => {
    const more = items.length - count;
    return `${start}${items.slice(0, count).join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
  };
  let count = items.length;
  while (count > 1 && widthOf(textOf(count)) > columns) count--;
  return textOf(count);
}

function calm({ peers, now }: Snapshot): string {
  const closest = peers
    .flatMap((peer) => (peer.closest ? { peer, ...peer.closest } : []))
    .sort((a, b) => a.left - b.left)[0];
  if (!closest) return 'All peers are on time.';
  const who = peerName(closest.peer);
  const what =
    closest.left > 0
      ? `Closest call: ${who}, ${formatDurationTwoUnits(closest.left)} left`
      : `Worst: ${who} missed the timeout by ${formatDurationTwoUnits(-closest.left)}`;
  return `All peers are on time. ${what}, at ${clock(closest.at, now)}.`;
}
