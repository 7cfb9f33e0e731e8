/** Ages an observer in a rehearsal, and then simulates trials in which it takes the place of a new one. */
import { inspect } from 'node:util';
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { CheckResult } from '../../../base/result/checks.ts';
import { findMax, findMin, median } from '../../../base/stats/arrays.ts';
import { memoizeWeak } from '../../../base/stats/memoize.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../../base/stats/random.ts';
import type { UpcomingHeartbeats } from '../../../base/upcoming-heartbeats.ts';
import { findRehearsalCeiling } from '../../../candidates/observers/candidate.ts';
import type { ObserverSubject } from '../../../candidates/observers/host.ts';
import { measureRecovery, measureTimeout } from '../../../candidates/observers/outages.ts';
import { CALM_DELAY_MS, Rehearsal, type ScriptedNetwork } from '../../../candidates/observers/rehearsal.ts';
import {
  hostTurns,
  type OldTrialSimulator,
  type VirtualObserver,
} from '../../../candidates/observers/virtual-observer.ts';
import { HEARTBEATS_UNTIL_SETTLED } from '../trial/settling.ts';
import { isCandidateInTrial } from '../trial.ts';
import { isDetectorError, OldAgeFailure } from './breakage.ts';
import { SteadyHeartbeats } from './heartbeats.ts';
import {
  type AgedSubject,
  type Aging,
  type Direction,
  MIN_TIMEOUT_CHANGE,
  OLD_AGE_HEARTBEATS,
  type TimeoutChange,
} from './subject.ts';

/** A sweep or a round meets each of these crashes at another point. */
const SCREENED_CRASHES = 7;
const INTERVALS_BETWEEN_CRASHES = 50;
/** A longer timeout is judged on trials with this many links in all. */
const MIN_JUDGED_LINKS = 12;
/** A network without losses, and with delays below this share of the interval, counts as perfect. */
const MAX_CALM_DELAY_INTERVALS = 0.1;

type Changes = Map<Direction, TimeoutChange>;

/** Most scenarios of a suite have no lasting fault, and so ask the same question. */
const getCalmScreenings = memoizeWeak((_: DetectorDefinition) => new Map<string, Promise<Changes>>());

export class ObserverAging implements Aging {
  readonly age = OLD_AGE_HEARTBEATS;
  readonly #subject: AgedSubject;
  readonly #simulate: OldTrialSimulator;
  readonly #configuration: ObserverSubject & { readonly definition: DetectorDefinition };
  /** Undefined on a perfect network. */
  readonly #past: UpcomingHeartbeats | undefined;

  /** @param definition the observer's own, which has its behaviour */
  constructor(subject: AgedSubject, definition: DetectorDefinition, simulate: OldTrialSimulator) {
    const { candidate, interval } = subject;
    this.#subject = subject;
    this.#simulate = simulate;
    this.#configuration = { definition, params: candidate.params, interval };
    const steady = new SteadyHeartbeats(subject.readTrials(), candidate, this.age);
    const past = steady.count > 0 ? steady.join(Math.min(this.age, steady.count), 0) : undefined;
    this.#past = past && !isCalm(past, interval) ? past : undefined;
  }

  screen(): Promise<Changes> {
    const screen = (): Promise<Changes> => hostTurns(() => this.#compareTimeouts());
    if (this.#past) return screen();
    const { definition, params, interval } = this.#configuration;
    const key = inspect([params, interval], { depth: null, maxArrayLength: null });
    return getCalmScreenings(definition).getOrInsertComputed(key, screen);
  }

  async replayTrials(needsAll: boolean): Promise<Record<Direction, CheckResult[]>> {
    const { candidate, definition, createJudge, readTrials } = this.#subject;
    const judge = await createJudge(definition);
    let observers: Map<NodeId, VirtualObserver> | undefined;
    let longer: CheckResult[] | undefined;
    let links = 0;
    for (const young of readTrials()) {
      if (!isCandidateInTrial(young, candidate)) continue;
      const { plan } = young;
      observers ??= await hostTurns(() => this.#ageAll(plan));
      const trial = await this.#simulate(plan, observers);
      const [failure] = trial.end.detectorFailures;
      if (failure) throw new OldAgeFailure(failure.message, this.age);
      judge.add(trial);
      links += plan.links.length;
      if (links < MIN_JUDGED_LINKS) continue;
      longer ??= judge.listChecks();
      if (!needsAll) return { longer, shorter: [] };
    }
    const shorter = judge.listChecks();
    return { longer: longer ?? shorter, shorter };
  }

  /** The young timeouts span a range, which the typical old one must leave. */
  #compareTimeouts(): Changes {
    const young = this.#sampleTimeouts(this.#rehearse(['n1'], HEARTBEATS_UNTIL_SETTLED));
    const old = median(this.#sampleTimeouts(this.#rehearse(['n1'], this.age)))!;
    const change = { young: median(young)!, old };
    if (old > (1 + MIN_TIMEOUT_CHANGE) * findMax(young)) return new Map([['longer', change]]);
    return new Map(old < (1 - MIN_TIMEOUT_CHANGE) * findMin(young) ? [['shorter', change]] : []);
  }

  #sampleTimeouts(rehearsal: Rehearsal): Ms[] {
    const ceiling = findRehearsalCeiling(this.#configuration);
    const timeouts = Array.from({ length: SCREENED_CRASHES }, (_, crash) => {
      const isTrusted = measureRecovery(rehearsal, 'n1', ceiling) !== undefined;
      const phase = (crash * GOLDEN_RATIO_CONJUGATE) % 1;
      rehearsal.run((INTERVALS_BETWEEN_CRASHES + crash + phase) * rehearsal.interval);
      return isTrusted ? (measureTimeout(rehearsal, 'n1', ceiling) ?? Number.POSITIVE_INFINITY) : 0;
    });
    this.#rethrowFailure(rehearsal);
    return timeouts;
  }

  #ageAll({ links }: TrialPlan): Map<NodeId, VirtualObserver> {
    const observers = new Map<NodeId, VirtualObserver>();
    for (const [node, watched] of Map.groupBy(links, ({ to }) => to)) {
      const peers = watched.map(({ from }) => from);
      const rehearsal = this.#rehearse(peers, this.age);
      rehearsal.drain();
      observers.set(node, rehearsal.observer);
    }
    return observers;
  }

  #rehearse(peers: readonly NodeId[], intervals: number): Rehearsal {
    const rehearsal = new Rehearsal(this.#configuration, { peers, seed: 0 });
    if (this.#past) rehearsal.network = repeatPast(this.#past, peers);
    rehearsal.run(intervals * rehearsal.interval);
    this.#rethrowFailure(rehearsal);
    return rehearsal;
  }

  #rethrowFailure({ failure }: Rehearsal): void {
    if (failure)
      throw isDetectorError(failure.error) ? new OldAgeFailure(failure.error, this.age) : failure.error;
  }
}

function isCalm({ at, seq, sentAt, to }: UpcomingHeartbeats, interval: Ms): boolean {
  const isPunctual = (row: number): boolean => at[row]! - sentAt[row]! < MAX_CALM_DELAY_INTERVALS * interval;
  return seq[to - 1] === to - 1 && Array.from({ length: to }, (_, row) => row).every(isPunctual);
}

/** Gives each peer the losses and delays of the past, from another starting point. */
function repeatPast({ at, seq, sentAt, to }: UpcomingHeartbeats, peers: readonly NodeId[]): ScriptedNetwork {
  const delays = new Array<Ms | undefined>(seq[to - 1]! + 1).fill(undefined);
  for (let row = 0; row < to; row++) delays[seq[row]!] = Math.max(CALM_DELAY_MS, at[row]! - sentAt[row]!);
  const sent = new Map(
    peers.map((peer, i) => [peer, Math.floor(((i * GOLDEN_RATIO_CONJUGATE) % 1) * delays.length)]),
  );
  return (peer) => {
    const count = sent.get(peer)!;
    sent.set(peer, count + 1);
    return delays[count % delays.length];
  };
}
