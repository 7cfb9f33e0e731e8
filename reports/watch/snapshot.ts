/** What watches know at one moment, as plain values. So a paused display can still be scrolled, sorted and resized. */
import type { Ms, NodeId } from '../../harness/base/model.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import type { Minute, PeerWatch, WatchEvent } from '../../harness/judge/watch/peer.ts';
import type { Watch } from '../../harness/judge/watch/watch.ts';
import { compareNames, peerName } from './peer-name.ts';
import { sentence } from './words.ts';

export interface Snapshot {
  /** Such as `flatline watch`. */
  readonly title: string;
  /** Such as the folder of the recording. */
  readonly note: string;
  /** In ms since 1970, like all times here. */
  readonly now: number;
  /** When the counts of peers and settings began. */
  readonly since: number;
  readonly interval: Ms;
  readonly peers: readonly PeerState[];
  /** What the names of settings are values of, such as `timeout`. */
  readonly param: string;
  readonly settings: readonly SettingState[];
  /** What marks the setting whose deadlines the peers have. */
  readonly inUse: 'current' | 'shown';
  /** The newest last. */
  readonly events: readonly ShownEvent[];
  /** Such as `last 7 days: 2 near misses`. */
  readonly totals: string;
  /** What to do while there are no heartbeats. */
  readonly hint: string;
  /** What the key `q` does. */
  readonly leaving: 'stops the watch' | 'closes this view';
  /** Why the rest may not be true any more. */
  readonly warning?: string;
  /** Such as the fault that a run injects now. */
  readonly status?: string;
}

export interface PeerState {
  /** Tells apart peers of the same name, such as `→ n2` if n2 hears it, or `(trial 2)`; may be empty. */
  readonly where: string;
  readonly name: NodeId;
  readonly state: 'suspected' | 'late' | 'fine';
  readonly silence: Ms;
  /** Until the deadline of the setting in use; below 0 for a new peer that is not judged yet. */
  readonly left: Ms;
  readonly lost: number;
  readonly closest: { readonly left: Ms; readonly at: number } | undefined;
  readonly nearMisses: number;
  readonly falsePositives: number;
  /** Computed when it is shown, because there may be thousands of peers. */
  readonly past: () => Past;
}

interface Past {
  /** The median gap, the 99th percentile and the longest. */
  readonly gaps: readonly [Ms, Ms, Ms];
  /** Parts of the allowed silence that were used in each minute, the newest last; undefined where nothing was heard. */
  readonly minutes: readonly (number | undefined)[];
}

export interface SettingState {
  readonly name: string;
  readonly isToday: boolean;
  readonly falsePositives: number;
  /** How long a crash stays unnoticed now; undefined before the first heartbeat. */
  readonly wait: Ms | undefined;
  /** Peers that it takes for dead now. */
  readonly suspects: readonly string[];
}

export interface ShownEvent {
  readonly time: number;
  /** The peer, or `flatline` itself. */
  readonly name: NodeId;
  readonly where: string;
  readonly words: string;
}

/** One of possibly several who hear peers. */
export interface Listening {
  readonly where: string;
  readonly watch: Watch;
  /** On the clock of its heartbeats. */
  readonly now: Ms;
  /** Peers that the observer suspects itself, with the date of their last heartbeats, if it says so before it passes on heartbeats. */
  readonly suspected?: { readonly last: ReadonlyMap<NodeId, number>; readonly date: number };
}

export function shownEvent(event: WatchEvent, where = ''): ShownEvent {
  return { time: event.at, name: event.peer, where, words: sentence(event) };
}

/** Watches that are shown together have the same settings. */
export function snapshotOf(
  all: readonly Listening[],
  others: Omit<Snapshot, 'interval' | 'peers' | 'param' | 'settings'>,
): Snapshot {
  const { interval, settings } = all[0]!.watch;
  return { ...others, interval, peers: peerStates(all), param: settings.param, settings: settingStates(all) };
}

function peerStates(all: readonly Listening[]): PeerState[] {
  return all.flatMap((listening) =>
    [...listening.watch.peers.values()].map((peer) => stateOf(peer, listening)),
  );
}

function stateOf(peer: PeerWatch, { where, watch, now, suspected }: Listening): PeerState {
  const time = watch.timeOf(peer, now);
  const last = suspected?.last.get(peer.name);
  // clocks of two processes can differ by a moment
  const silence = Math.max(0, last === undefined ? watch.silenceOf(peer, now) : suspected!.date - last);
  const left = peer.deadline - time;
  let past: Past | undefined;
  return {
    where,
    name: peer.name,
    state:
      peer.isSuspected || last !== undefined
        ? 'suspected'
        : isLate(silence, left, peer.interval)
          ? 'late'
          : 'fine',
    silence,
    left,
    lost: peer.missing,
    closest: peer.closest,
    nearMisses: peer.nearMisses,
    falsePositives: peer.falsePositives[peer.today]!,
    past: () => (past ??= { gaps: peer.gaps(), minutes: minutesOf(peer.minutes, time) }),
  };
}

/** More than half of the time from when the heartbeat was due to the deadline is gone. */
function isLate(silence: Ms, left: Ms, interval: Ms): boolean {
  return left < (silence + left - interval) / 2;
}

const MINUTES = 60;

function minutesOf(minutes: readonly Minute[], time: Ms): (number | undefined)[] {
  const current = Math.floor(time / 60_000);
  const used = new Map(minutes.map(({ start, used }) => [current - start / 60_000, used]));
  return Array.from({ length: MINUTES }, (_, i) => used.get(MINUTES - 1 - i));
}

/** What each setting would have done with the same heartbeats. */
function settingStates(all: readonly Listening[]): SettingState[] {
  const peers = all.flatMap(({ where, watch, now }) =>
    [...watch.peers.values()].map((peer) => {
      const { name, allowed, falsePositives } = peer;
      const silence = watch.silenceOf(peer, now);
      return { name: peerName({ name, where }), allowed, falsePositives, silence };
    }),
  );
  return all[0]!.watch.settings.all.map(({ name, isToday }, i) => {
    const waits = peers.map(({ allowed }) => allowed[i]!).sort((a, b) => a - b);
    return {
      name,
      isToday,
      falsePositives: sumBy(peers, ({ falsePositives }) => falsePositives[i]!),
      wait: waits[waits.length >> 1],
      suspects: peers
        .filter(({ allowed, silence }) => silence >= allowed[i]!)
        .map(({ name }) => name)
        .sort(compareNames),
    };
  });
}
