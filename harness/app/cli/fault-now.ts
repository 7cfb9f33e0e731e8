/** Says in a few words what the faults of a trial do: all in all, and at one moment. */
import { stateOf, strikesLinks, strikesNode } from '../../base/effects.ts';
import type { Effect, FaultEvent, Ms, TrialPlan } from '../../base/model.ts';

/** `18 × pause, 4 × crash`: the faults of a trial, in order. */
export function faultSummary({ faultEvents }: Pick<TrialPlan, 'faultEvents'>): string {
  return [...Map.groupBy(faultEvents, ({ fault }) => fault)]
    .map(([fault, events]) => {
      const count = countOf(events);
      return count > 1 ? `${count} × ${fault}` : fault;
    })
    .join(', ');
}

/**
 * `n2 is down (crash 3 of 4)`: the faults that began last and still last. Empty if there are none.
 * @param now time of the trial
 */
export function faultNow({ faultEvents }: Pick<TrialPlan, 'faultEvents'>, now: Ms): string {
  const active = faultEvents.filter(({ from, until }) => from <= now && now < until);
  const newest = active.reduce<FaultEvent | undefined>(
    (last, event) => (last && last.from > event.from ? last : event),
    undefined,
  );
  if (!newest) return '';
  const same = faultEvents.filter(({ fault }) => fault === newest.fault);
  const all = countOf(same);
  const begun = countOf(same.filter(({ from }) => from <= now));
  const effects = active.flatMap(({ fault, effect }) => (fault === newest.fault ? [effect] : []));
  return `${describe(effects)}${all > 1 ? ` (${newest.fault} ${begun} of ${all})` : ''}`;
}

/** A fault that affects several links at the same time counts once. */
function countOf(events: readonly FaultEvent[]): number {
  const once = new Set(events.map(({ from, effect }, i) => (strikesLinks(effect) ? from : `${i}`)));
  return once.size;
}

/** @param effects of one fault, at least one */
function describe(effects: readonly Effect[]): string {
  const [first] = effects as [Effect, ...Effect[]];
  const nodes = new Set(effects.flatMap((effect) => (strikesNode(effect) ? [effect.node] : [])));
  const links = new Set(
    effects.flatMap((effect) =>
      strikesLinks(effect) ? effect.links.map(({ from, to }) => `${from} → ${to}`) : [],
    ),
  );
  const struck = strikesLinks(first)
    ? subject([...links], 'links')
    : strikesNode(first)
      ? subject([...nodes], 'nodes')
      : 'the host is';
  return `${struck} ${stateOf(first)}`;
}

/** `n2 is`, `n1 and n2 are`, `4 nodes are` */
function subject(names: readonly string[], noun: string): string {
  if (names.length > 2) return `${names.length} ${noun} are`;
  return `${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'}`;
}
