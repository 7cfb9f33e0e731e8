/** All observations of one candidate, pooled over pairs and trials. */

import type { Rng } from '../../../base/stats/random.ts';
import { joinedLists, listOf, type ViewList } from '../../../base/stats/restricted-mean.ts';
import type { Outcome } from '../../../base/stats/survival.ts';
import { Most, Tallies } from '../../../base/stats/tally.ts';
import type { ClusterEvidence } from '../cluster.ts';
import type { Wait } from '../observation.ts';
import { type Lateness, sumOfLateness } from '../overhead/lateness.ts';
import type { SentTraffic } from '../overhead/traffic.ts';
import { groups, type ScopeScore } from '../scope.ts';
import { type Columns, columnsOf } from './columns.ts';
import { type Crashes, CrashTally, type Events, EventTally, sumOfEvents } from './events.ts';
import { FirstTrials } from './first-trials.ts';
import { StretchTally } from './stretches.ts';
import { add, NO_SUMS, type Sums, SumTally } from './sums.ts';

/** What metrics are computed from. */
export interface Evidence
  extends Sums,
    Pick<ScopeScore, 'stretches' | 'maxPairsPerFault' | 'longestPersistent'> {
  readonly crashes: Crashes;
  /** Those of the first trials, one by one. */
  readonly firstCrashes: ViewList;
  /** Partitions, with the waits on all links that each of them cut. */
  readonly unreachable: Events;
  /** The same after their ends. */
  readonly retrust: Events;
  /** Faults, with the time for which writes failed. Only of real systems. */
  readonly outages: Events;
  /** How late each suspicion was, except during requested stalls. */
  readonly lateness: Lateness;
  readonly stateBytes: number | undefined;
  /** What was sent without a pattern; absent for phases and pooled scenarios. */
  readonly heartbeats?: SentTraffic | undefined;
  /** Only for heartbeat patterns. */
  readonly cluster?: ClusterEvidence | undefined;
  /** The same by trial; absent for phases and pooled scenarios. */
  readonly columns?: Columns;
  readonly random: Rng;
}

const nothing = (planned: number) => ({
  sums: new SumTally(planned),
  crashes: new CrashTally(),
  unreachable: new EventTally(),
  retrust: new EventTally(),
  outages: new EventTally(),
  maxPairsPerFault: new Most(1),
  longestPersistent: new Most(0),
  first: new FirstTrials(),
  time: new StretchTally(planned),
});

/** Pools what one candidate did, trial by trial. */
export class EvidenceTally extends Tallies<ReturnType<typeof nothing>> {
  /** @param planned number of trials */
  constructor(planned: number) {
    super(nothing(planned));
  }

  /** Whether it has seen all crashes that it keeps one by one. */
  get hasFirst(): boolean {
    return this.all.first.isFull;
  }

  add(trialIndex: number, score: ScopeScore): void {
    const { all } = this;
    const { crashes } = score;
    all.sums.add(trialIndex, score);
    for (const views of groups(crashes, ({ crash }) => crash)) all.crashes.add(views);
    for (const waits of score.unreachable) all.unreachable.add(waits.map(outcomeOf));
    for (const waits of score.retrust) all.retrust.add(waits.map(outcomeOf));
    for (const outage of score.outages) all.outages.add([outage]);
    all.maxPairsPerFault.join(score.maxPairsPerFault);
    all.longestPersistent.join(score.longestPersistent);
    all.first.add({ index: trialIndex, crashes });
    all.time.add(trialIndex, score.stretches);
  }

  /** @param withColumns whether results keep it by trial */
  evidence(
    extra: Pick<Evidence, 'lateness' | 'stateBytes' | 'random' | 'cluster' | 'heartbeats'>,
    withColumns: boolean,
  ): Evidence {
    const { sums, crashes, unreachable, retrust, outages, maxPairsPerFault, longestPersistent, first, time } =
      this.all;
    return {
      ...sums.sums(),
      crashes: crashes.crashes(),
      unreachable: unreachable.events(),
      retrust: retrust.events(),
      outages: outages.events(),
      firstCrashes: listOf(first.parts.flatMap((trial) => groups(trial.crashes, ({ crash }) => crash))),
      stretches: time.byTrial().flat(),
      maxPairsPerFault: maxPairsPerFault.parts,
      longestPersistent: longestPersistent.parts,
      ...(withColumns && { columns: columnsOf(first, time, extra.cluster !== undefined) }),
      ...extra,
    };
  }
}

/** Treats changes of opinion like detections of a crash, so that the same statistics apply. */
function outcomeOf({ time, seen }: Wait): Outcome {
  return { kind: seen ? 'detected' : 'censored', time };
}

/** The evidence of several scenarios. */
export function poolEvidence(all: readonly Evidence[], random: Rng): Evidence {
  return {
    ...all.reduce<Sums>((total, one) => add(total, one), NO_SUMS),
    crashes: sumOfEvents(all.map(({ crashes }) => crashes)),
    firstCrashes: joinedLists(all.map(({ firstCrashes }) => firstCrashes)),
    unreachable: sumOfEvents(all.map(({ unreachable }) => unreachable)),
    retrust: sumOfEvents(all.map(({ retrust }) => retrust)),
    outages: sumOfEvents(all.map(({ outages }) => outages)),
    stretches: all.flatMap(({ stretches }) => stretches),
    maxPairsPerFault: Math.max(...all.map((one) => one.maxPairsPerFault)),
    longestPersistent: Math.max(...all.map(({ longestPersistent }) => longestPersistent)),
    lateness: sumOfLateness(all.map(({ lateness }) => lateness)),
    stateBytes: all[0]!.stateBytes,
    random,
  };
}
