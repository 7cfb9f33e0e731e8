/**
 * Checks the arrivals of a live trial of programs while it runs, because the trace does not keep their single
 * messages.
 */
import { targetsLinks } from '../../base/effects.ts';
import { type Link, linkName, type Ms } from '../../base/model/cluster.ts';
import type { LinkImpairment } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type { ArrivalCheck, CheckedArrival } from '../../base/result/arrivals.ts';
import { roundToMicroseconds } from '../../base/util/units.ts';
import {
  EarliestArrivals,
  type FaultStep,
  type LinkTraffic,
  type MessageTransit,
} from '../../catalogue/faults/arrivals/earliest.ts';
import { ArrivalTally } from '../../catalogue/faults/arrivals/tally.ts';
import { dropsEverything } from '../../catalogue/faults/combine.ts';
import type { UndoFault } from '../cluster/cluster.ts';
import { readHostTime } from '../cluster/host-time.ts';

export class TrialArrivalChecks {
  readonly #traffic: LinkTraffic;
  readonly #boundsByLink = new Map<string, EarliestArrivals>();
  readonly #tally = new ArrivalTally();

  constructor(traffic: LinkTraffic) {
    this.#traffic = traffic;
  }

  /** Calls `inject`, and records when the impairment took effect and when it was removed. */
  async track(
    links: readonly Link[],
    impairment: LinkImpairment,
    inject: () => Promise<UndoFault>,
  ): Promise<UndoFault> {
    const tracked = { ...impairment };
    const bounds = links.map((link) => this.#getBounds(linkName(link)));
    const record = (step: FaultStep): void => {
      const at = readHostTime();
      for (const ofLink of bounds) ofLink.recordStep(at, step, tracked);
    };
    record('starting');
    const undo = await inject();
    record('started');
    return async () => {
      record('ending');
      await undo();
      record('ended');
    };
  }

  /** @param transit with times on the host's clock */
  add(link: Link, transit: MessageTransit): void {
    const name = linkName(link);
    const bounds = this.#boundsByLink.get(name);
    if (bounds) this.#tally.add(name, transit, bounds.findBound(transit));
  }

  /** @param origin time 0 of the trial, on the host's clock */
  summarise({ faultEvents }: Pick<TrialPlan, 'faultEvents'>, origin: Ms): ArrivalCheck | undefined {
    for (const { fault, effect } of faultEvents)
      if (targetsLinks(effect) && !this.#isChecked(effect.impairment)) this.#tally.addUncheckedFault(fault);
    const check = this.#tally.parts;
    const toTrialTime = (arrival: CheckedArrival): CheckedArrival => ({
      ...arrival,
      sentAt: roundToMicroseconds(arrival.sentAt - origin),
    });
    return (
      check && {
        ...check,
        ...(check.longest && { longest: toTrialTime(check.longest) }),
        ...(check.earliest && { earliest: toTrialTime(check.earliest) }),
      }
    );
  }

  /** Only `tcp` shows a `drop`, as a late retransmission. A dropped packet never reaches the check. */
  #isChecked(impairment: LinkImpairment): boolean {
    const { delay, cut, rate, draws = [] } = impairment;
    if (dropsEverything(impairment)) return this.#traffic === 'tcp';
    const hasLaw = draws.some(({ adds, share }) => adds === 'delay' && share === 1);
    return Boolean(delay || rate) || cut === 'hold' || hasLaw;
  }

  #getBounds(link: string): EarliestArrivals {
    const bounds = this.#boundsByLink.getOrInsertComputed(link, () => new EarliestArrivals(this.#traffic));
    return bounds;
  }
}
