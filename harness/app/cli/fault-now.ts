/**
 * Builds the short descriptions of faults that progress output shows: a summary of a trial's faults, and the
 * fault that is currently active.
 */
import { describeEffectState, targetsLinks, targetsNode } from '../../base/effects.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';

/** Lists the faults of a trial in order, with their counts, as in "18 × pause, 4 × crash". */
export function summarizeTrialFaults({ faultEvents }: Pick<TrialPlan, 'faultEvents'>): string {
  return [...Map.groupBy(faultEvents, ({ fault }) => fault)]
    .map(([fault, events]) => {
      const count = countInjections(events);
      return count > 1 ? `${count} × ${fault}` : fault;
    })
    .join(', ');
}

/**
 * Describes the most recently started fault that is still active, as in "n2 is down (crash 3 of 4)". Returns
 * an empty string if no fault is active.
 * @param now The time since the start of the trial.
 */
export function describeActiveFault({ faultEvents }: Pick<TrialPlan, 'faultEvents'>, now: Ms): string {
  const active = faultEvents.filter(({ from, until }) => from <= now && now < until);
  const newest = active.reduce<FaultEvent | undefined>(
    (last, event) => (last && last.from > event.from ? last : event),
    undefined,
  );
  if (!newest) return '';
  const eventsOfFault = faultEvents.filter(({ fault }) => fault === newest.fault);
  const total = countInjections(eventsOfFault);
  const begun = countInjections(eventsOfFault.filter(({ from }) => from <= now));
  const effects = active.flatMap(({ fault, effect }) => (fault === newest.fault ? [effect] : []));
  return `${describeEffects(effects)}${total > 1 ? ` (${newest.fault} ${begun} of ${total})` : ''}`;
}

/** Counts how often a fault is injected. A fault that hits several links at the same time counts once. */
function countInjections(events: readonly FaultEvent[]): number {
  const injections = new Set(events.map(({ from, effect }, i) => (targetsLinks(effect) ? from : `${i}`)));
  return injections.size;
}

/**
 * Describes what a fault does to its targets, as in "n2 is down".
 * @param effects The effects of a single fault. Must not be empty.
 */
function describeEffects(effects: readonly FaultEffect[]): string {
  const [first] = effects as [FaultEffect, ...FaultEffect[]];
  const nodes = new Set(effects.flatMap((effect) => (targetsNode(effect) ? [effect.node] : [])));
  const links = new Set(
    effects.flatMap((effect) =>
      targetsLinks(effect) ? effect.links.map(({ from, to }) => `${from} → ${to}`) : [],
    ),
  );
  const targets = targetsLinks(first)
    ? formatSubject([...links], 'links')
    : targetsNode(first)
      ? formatSubject([...nodes], 'nodes')
      : 'the host is';
  return `${targets} ${describeEffectState(first)}`;
}

/** Returns the subject and verb of a sentence, as in "n2 is", "n1 and n2 are" or "4 nodes are". */
function formatSubject(names: readonly string[], noun: string): string {
  if (names.length > 2) return `${names.length} ${noun} are`;
  return `${names.join(' and ')} ${names.length === 1 ? 'is' : 'are'}`;
}
