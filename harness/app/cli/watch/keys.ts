/** What keys do to the screen. */
import { type Choices, keyOf, ORDERS, START } from '../../../../reports/watch/choices.ts';
import type { PeerState } from '../../../../reports/watch/snapshot.ts';

/** As Node's readline reports it. */
export interface Key {
  readonly name?: string | undefined;
  readonly sequence?: string | undefined;
  readonly ctrl?: boolean | undefined;
  readonly meta?: boolean | undefined;
}

/** What the terminal would do by itself if it did not pass on all keys. */
const SIGNALS = { c: 'SIGINT', z: 'SIGTSTP', '\\': 'SIGQUIT' } as const;
type Signal = (typeof SIGNALS)[keyof typeof SIGNALS];

export interface OnScreen {
  /** The peers that can be selected, in order. */
  readonly peers: readonly PeerState[];
  readonly furthest: number;
}

const PAGE = 10;
const LONGEST_FILTER = 64;

export function press(choices: Choices, key: Key, screen: OnScreen): Choices | Signal | 'end' {
  const { name = '', ctrl, sequence = '' } = key;
  if (ctrl && Object.hasOwn(SIGNALS, name)) return SIGNALS[name as keyof typeof SIGNALS];
  if (choices.typing) return typed(choices, key);
  if (sequence === 'q') return 'end';
  if (sequence === '?') return { ...choices, page: choices.page === 'help' ? 'peers' : 'help', scroll: 0 };
  if (sequence === ' ') return { ...choices, paused: !choices.paused };
  const steps = stepsOf(name, screen);
  if (choices.page !== 'peers') {
    if (steps !== undefined)
      return { ...choices, scroll: Math.max(0, Math.min(screen.furthest, choices.scroll + steps)) };
    return ['escape', 'return', 'enter', 'backspace', 'left'].includes(name)
      ? { ...choices, page: 'peers', scroll: 0 }
      : choices;
  }
  if (steps !== undefined) return { ...choices, selected: moved(choices.selected, steps, screen.peers) };
  if (name === 'return' || name === 'enter') {
    const selected = choices.selected ?? moved(undefined, 1, screen.peers);
    return selected === undefined ? choices : { ...choices, selected, page: 'peer', scroll: 0 };
  }
  if (sequence === '/') return { ...choices, typing: true };
  if (sequence === 's')
    return { ...choices, order: ORDERS[(ORDERS.indexOf(choices.order) + 1) % ORDERS.length]! };
  // back to what was shown first
  if (name === 'escape') return { ...START, paused: choices.paused };
  return choices;
}

function stepsOf(name: string, { peers, furthest }: OnScreen): number | undefined {
  const all = Math.max(peers.length, furthest);
  return { up: -1, down: 1, pageup: -PAGE, pagedown: PAGE, home: -all, end: all }[name];
}

function moved(selected: string | undefined, steps: number, peers: readonly PeerState[]): string | undefined {
  const from = peers.findIndex((peer) => keyOf(peer) === selected);
  const to = peers[Math.max(0, Math.min(peers.length - 1, from + steps))];
  return to && keyOf(to);
}

function typed(choices: Choices, { name = '', sequence = '', ctrl, meta }: Key): Choices {
  const { filter } = choices;
  if (name === 'return' || name === 'enter') return { ...choices, typing: false };
  if (name === 'escape') return { ...choices, typing: false, filter: '' };
  if (name === 'backspace') return { ...choices, filter: [...filter].slice(0, -1).join('') };
  const isText = !ctrl && !meta && /^\P{C}+$/u.test(sequence);
  return isText && filter.length < LONGEST_FILTER ? { ...choices, filter: filter + sequence } : choices;
}
