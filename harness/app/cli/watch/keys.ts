/** Maps key presses to changes in the interactive view of `flatline watch`. */
import {
  getPeerKey,
  INITIAL_VIEW_STATE,
  PEER_SORT_ORDERS,
  type WatchViewState,
} from '../../../operations/watch/reports/choices.ts';
import type { PeerSnapshot } from '../../../operations/watch/reports/snapshot.ts';

/** A key press, as the `keypress` event of Node's readline reports it. */
export interface KeyPress {
  readonly name?: string | undefined;
  readonly sequence?: string | undefined;
  readonly ctrl?: boolean | undefined;
  readonly meta?: boolean | undefined;
}

/**
 * The signals for Ctrl-C, Ctrl-Z and Ctrl-\. A terminal in raw mode does not send these signals, so the
 * interactive view sends them itself.
 */
const SIGNALS_BY_CTRL_KEY = { c: 'SIGINT', z: 'SIGTSTP', '\\': 'SIGQUIT' } as const;
type Signal = (typeof SIGNALS_BY_CTRL_KEY)[keyof typeof SIGNALS_BY_CTRL_KEY];

/** The limits within which keys can move the selection and scroll. */
export interface NavigationBounds {
  /** The peers that can be selected, in display order. */
  readonly peers: readonly PeerSnapshot[];
  /** The largest scroll offset of the current page, in lines. */
  readonly furthest: number;
}

const LINES_PER_PAGE = 10;
const MAX_FILTER_LENGTH = 64;

/**
 * Returns the view state after a key press, or the signal that the key stands for, or `end` if the user
 * quits.
 */
export function applyKeyPress(
  choices: WatchViewState,
  key: KeyPress,
  screen: NavigationBounds,
): WatchViewState | Signal | 'end' {
  const { name = '', ctrl, sequence = '' } = key;
  if (ctrl && Object.hasOwn(SIGNALS_BY_CTRL_KEY, name))
    return SIGNALS_BY_CTRL_KEY[name as keyof typeof SIGNALS_BY_CTRL_KEY];
  if (choices.typing) return editFilter(choices, key);
  if (sequence === 'q') return 'end';
  if (sequence === '?') return { ...choices, page: choices.page === 'help' ? 'peers' : 'help', scroll: 0 };
  if (sequence === ' ') return { ...choices, paused: !choices.paused };
  const steps = stepsForKey(name, screen);
  if (choices.page !== 'peers') {
    if (steps !== undefined)
      return { ...choices, scroll: Math.max(0, Math.min(screen.furthest, choices.scroll + steps)) };
    return ['escape', 'return', 'enter', 'backspace', 'left'].includes(name)
      ? { ...choices, page: 'peers', scroll: 0 }
      : choices;
  }
  if (steps !== undefined)
    return { ...choices, selected: moveSelection(choices.selected, steps, screen.peers) };
  if (name === 'return' || name === 'enter') {
    const selected = choices.selected ?? moveSelection(undefined, 1, screen.peers);
    return selected === undefined ? choices : { ...choices, selected, page: 'peer', scroll: 0 };
  }
  if (sequence === '/') return { ...choices, typing: true };
  if (sequence === 's')
    return {
      ...choices,
      order: PEER_SORT_ORDERS[(PEER_SORT_ORDERS.indexOf(choices.order) + 1) % PEER_SORT_ORDERS.length]!,
    };
  // Escape resets the view to its initial state, but does not resume a paused view.
  if (name === 'escape') return { ...INITIAL_VIEW_STATE, paused: choices.paused };
  return choices;
}

function stepsForKey(name: string, { peers, furthest }: NavigationBounds): number | undefined {
  const maxSteps = Math.max(peers.length, furthest);
  return {
    up: -1,
    down: 1,
    pageup: -LINES_PER_PAGE,
    pagedown: LINES_PER_PAGE,
    home: -maxSteps,
    end: maxSteps,
  }[name];
}

function moveSelection(
  selected: string | undefined,
  steps: number,
  peers: readonly PeerSnapshot[],
): string | undefined {
  const from = peers.findIndex((peer) => getPeerKey(peer) === selected);
  const to = peers[Math.max(0, Math.min(peers.length - 1, from + steps))];
  return to && getPeerKey(to);
}

function editFilter(
  choices: WatchViewState,
  { name = '', sequence = '', ctrl, meta }: KeyPress,
): WatchViewState {
  const { filter } = choices;
  if (name === 'return' || name === 'enter') return { ...choices, typing: false };
  if (name === 'escape') return { ...choices, typing: false, filter: '' };
  if (name === 'backspace') return { ...choices, filter: [...filter].slice(0, -1).join('') };
  const isText = !ctrl && !meta && /^\P{C}+$/u.test(sequence);
  return isText && filter.length < MAX_FILTER_LENGTH ? { ...choices, filter: filter + sequence } : choices;
}
