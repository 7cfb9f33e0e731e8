/**
 * What a system survives, and what follows a crash: found by replaying its model, so without a recording. Much depends on luck, such as how much
 * of a heartbeat interval has passed when trouble begins.
 */
import type { Ms } from '../../../base/model.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { surelyRepeatedBefore } from '../../../trace/generate/tcp.ts';
import type { ModelledDetector, System, Values } from './define.ts';
import { checkPeriodOf, definitionOf, parsedParams, REMEMBERED } from './modelled-detector.ts';

/** A new number from 0 to 1 at each call. The first is the part of a heartbeat interval that has passed. */
type Luck = () => number;

/** What can keep heartbeats away although nobody has crashed. */
type Trouble =
  /** The process stands still. */
  | 'pause'
  /** The network loses everything. */
  | 'outage'
  /** What the holder of a lease must reach refuses connections, as during a restart. */
  | 'refusal';

export interface Outlook {
  /** The longest trouble of a kind that does no harm. */
  survives(trouble: Trouble, luck: Luck, roundTrip?: Ms): Ms;
  /** Time from a crash until what follows has happened. */
  takeover(luck: Luck): Ms;
  /** How many heartbeats in a row must get lost for a suspicion; Infinity if the network sends them again. */
  losses(luck: Luck): number;
}

/** @param repeated the longest outage after which TCP delivers lost data in time */
export function outlookOf(
  system: System,
  values: Values,
  repeated: (end: Ms, roundTrip: Ms) => Ms = surelyRepeatedBefore,
): Outlook {
  const { holder, ...own } = system.model(values);
  const others = silencesOf(own);
  const leader = holder && silencesOf(holder);
  // one that tries more often than it renews tries again and again
  const triesAlways = holder !== undefined && holder.interval < own.interval;
  const { interval } = holder ?? own;
  const isAlone = system.transport === 'oneshot';
  const outage = (passed: number, silence: Ms, roundTrip: Ms, alone: boolean): Ms => {
    if (triesAlways) return silence;
    const kept = alone
      ? beatsWithin(silence, interval) - 1
      : repeated(silence - interval, roundTrip) / interval;
    return Math.max(0, (1 - passed + kept) * interval);
  };
  return {
    survives(trouble, luck, roundTrip = 0) {
      const passed = luck();
      // if a leader pauses, it usually loses its lease only when the others take it
      const lost = holder?.final ? leader! : others;
      if (trouble === 'pause') return Math.max(0, lost(luck) - passed * own.interval);
      return outage(passed, (leader ?? others)(luck), roundTrip, isAlone || trouble === 'refusal');
    },
    takeover(luck) {
      const passed = luck();
      const noticed = (): Ms => others(luck);
      const all = system.crash?.takes?.(noticed, luck, values) ?? noticed();
      return all - passed * own.interval;
    },
    losses(luck) {
      luck();
      return isAlone ? beatsWithin(others(luck), own.interval) : Number.POSITIVE_INFINITY;
    },
  };
}

/** How many more heartbeats can arrive in time. One that arrives at the very end is too late. */
function beatsWithin(silence: Ms, interval: Ms): number {
  return Math.ceil(silence / interval - 1e-9) - 1;
}

/** When a detector that counts periods starts to count, as parts of a period. */
const PHASES = [...Array.from({ length: 8 }, (_, i) => i / 8), 1 - 1e-9];

/** The silence that a detector tolerates after regular heartbeats. */
function silencesOf(model: ModelledDetector & { readonly interval: Ms }): (luck: Luck) => Ms {
  const { check: _, ...params } = parsedParams(model);
  const { interval } = model;
  const check = checkPeriodOf(model);
  const definition = definitionOf(model);
  const all = PHASES.map((phase) => {
    const detector = definition.create(params, { interval, phase });
    let silence = 0;
    for (let seq = 0; seq <= REMEMBERED; seq++) {
      const at = seq * interval;
      silence = detector.heartbeat(at, seq, at) - at;
    }
    return silence;
  }).sort((a, b) => a - b);
  const depends = all.at(-1)! > all[0]!;
  return (luck) =>
    (depends ? all[Math.floor(luck() * all.length)]! : all[0]!) + (check > 0 ? luck() * check : 0);
}

// All kinds of luck.

/** More than any system needs. */
const DRAWS = 7;
const ALMOST_ONE = 1 - 1e-9;

function lucky(numbers: readonly number[]): Luck {
  let next = 0;
  return () => numbers[next++]!;
}

/** The best and the worst of each kind. */
const corners = Array.from({ length: 2 ** DRAWS }, (_, i) =>
  Array.from({ length: DRAWS }, (__, j) => ((i >> j) & 1 ? ALMOST_ONE : 0)),
);

/** Spread evenly, and the same at each call: multiples of the powers of the root of x^(n+1) = x + 1. */
const spread = (() => {
  let root = 1.1;
  for (let i = 0; i < 50; i++) root = (1 + root) ** (1 / (DRAWS + 1));
  return Array.from({ length: 500 }, (_, i) =>
    Array.from({ length: DRAWS }, (__, j) => (0.5 + (i + 1) * root ** -(j + 1)) % 1),
  );
})();

/** However unlucky the moment. */
export function always(time: (luck: Luck) => Ms): Ms {
  return Math.min(...corners.map((one) => time(lucky(one))));
}

export function atWorst(time: (luck: Luck) => Ms): Ms {
  return Math.max(...corners.map((one) => time(lucky(one))));
}

export function typically(time: (luck: Luck) => Ms): Ms {
  return spread.map((one) => time(lucky(one))).sort((a, b) => a - b)[spread.length / 2]!;
}

export function onAverage(value: (luck: Luck) => number): number {
  return sumBy(spread, (one) => value(lucky(one))) / spread.length;
}
