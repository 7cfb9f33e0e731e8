/**
 * The user's view state on the watch screen (page, selection, filter and sort order), and the list of peers
 * that results from it.
 */
import { compareNames } from './peer-name.ts';
import type { PeerSnapshot } from './snapshot.ts';

export interface WatchViewState {
  readonly page: 'peers' | 'peer' | 'help';
  /** The selected peer, as returned by `getPeerKey`. */
  readonly selected?: string | undefined;
  /** The index of the first visible line on a text page. */
  readonly scroll: number;
  /** Only peers whose name contains this text are shown. */
  readonly filter: string;
  /** Whether the user is typing the filter. */
  readonly typing: boolean;
  readonly order: (typeof PEER_SORT_ORDERS)[number];
  readonly paused: boolean;
}

/**
 * The user's page, selection and filter, together with the rest of the session state that the screen needs.
 */
export interface WatchViewContext {
  readonly choices: WatchViewState;
  /** Whether keyboard input is available. */
  readonly hasKeys: boolean;
  /**
   * The output of `flatline explain` for the selected peer's most recent event. Absent until it has been
   * computed.
   */
  readonly explanation?: string | undefined;
}

export const PEER_SORT_ORDERS = ['trouble', 'name', 'time left'] as const;

export const INITIAL_VIEW_STATE: WatchViewState = {
  page: 'peers',
  scroll: 0,
  filter: '',
  typing: false,
  order: 'trouble',
  paused: false,
};

/** Returns a key that identifies a peer on the screen, even if several observers monitor it. */
export function getPeerKey({ where, name }: Pick<PeerSnapshot, 'where' | 'name'>): string {
  return `${name} ${where}`;
}

/** Returns the peers that match the filter, in the selected sort order. */
export function filterAndSortPeers(
  peers: readonly PeerSnapshot[],
  { filter, order }: WatchViewState,
): PeerSnapshot[] {
  const wanted = filter.toLowerCase();
  return peers.filter((peer) => getPeerKey(peer).toLowerCase().includes(wanted)).sort(COMPARATORS[order]);
}

const byName = (a: PeerSnapshot, b: PeerSnapshot): number => compareNames(getPeerKey(a), getPeerKey(b));

const COMPARATORS: Readonly<Record<WatchViewState['order'], (a: PeerSnapshot, b: PeerSnapshot) => number>> = {
  // Sort by state, then by the least time ever left before the timeout, then by name. In this order, rows
  // rarely move.
  trouble: (a, b) =>
    URGENCY[b.state] - URGENCY[a.state] ||
    difference(getClosestMargin(a), getClosestMargin(b)) ||
    byName(a, b),
  name: byName,
  'time left': (a, b) => difference(a.left, b.left) || byName(a, b),
};

const URGENCY = { suspected: 2, late: 1, fine: 0 } as const;

/** Returns `a - b`, but 0 instead of NaN if both are the same infinity. */
function difference(a: number, b: number): number {
  return a === b ? 0 : a - b;
}

export function hadCloseCall({ nearMisses, falsePositives }: PeerSnapshot): boolean {
  return nearMisses + falsePositives > 0;
}

function getClosestMargin(peer: PeerSnapshot): number {
  return hadCloseCall(peer) ? (peer.closest?.left ?? 0) : Number.POSITIVE_INFINITY;
}
