/**
 * Watches a live trial of `flatline run` by reading the journals that the observers write anyway. Watching
 * therefore adds no work to the observers, and does not affect the result.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Detector } from '../../../base/detector.ts';
import { getPartitionedLinks, getStalledNode } from '../../../base/effects.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import { type Link, linkName, type Ms, type NodeId } from '../../../base/model/cluster.ts';
import { listLinksCrossing } from '../../../base/model/exchange.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { isScoredByReplay } from '../../../candidates/loading/kinds.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import type { WatchedConfigurations } from '../../../judge/tuning/neighbours.ts';
import { JournalReader, RECORD_KIND } from '../../../trace/journal.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import { HeartbeatWatcher, type WatchListener } from './watch.ts';

/**
 * Converts a run's candidates into configurations to watch, with the first one marked as current. Returns
 * undefined if no detector runs in the observers.
 */
export async function loadRunConfigurations(
  candidates: readonly Candidate[],
  interval: Ms,
): Promise<WatchedConfigurations | undefined> {
  const running = candidates.filter((candidate) => !isScoredByReplay(candidate));
  const all = running.map(async (candidate, i) => {
    const definition = await loadDetector(candidate);
    return {
      name: candidate.label,
      isToday: i === 0,
      create: () => createGuardedDetector(() => definition.create(candidate.params, { interval })),
    };
  });
  return running.length === 0 ? undefined : { param: 'detector', all: await Promise.all(all) };
}

/** Wraps a detector so that its exceptions are ignored. The run itself reports detectors that throw. */
function createGuardedDetector(create: () => Detector): Detector {
  const attempt = <T>(work: () => T): T | undefined => {
    try {
      return work();
    } catch {
      return undefined;
    }
  };
  const detector = attempt(create);
  return {
    heartbeat: (...heartbeat) => attempt(() => detector?.heartbeat(...heartbeat)) ?? Number.POSITIVE_INFINITY,
  };
}

/** Follows the journals of a live trial, with one `HeartbeatWatcher` per observer. */
export class LiveTrialWatcher {
  readonly #folder: string;
  readonly #plan: TrialPlan;
  readonly #observers: Observer[];
  readonly #excusedSpans = new Map<string, readonly TimeSpan[]>();

  /** @param startedAt the start of the trial, in ms since 1970 */
  constructor(
    folder: string,
    plan: TrialPlan,
    settings: WatchedConfigurations,
    startedAt: number,
    listenerOf: (observer: NodeId) => WatchListener,
  ) {
    this.#folder = folder;
    this.#plan = plan;
    const { interval } = plan.scenario.heartbeat;
    this.#observers = [...new Set(plan.links.map(({ to }) => to))].map((name) => ({
      name,
      watch: new HeartbeatWatcher({ settings, interval, startedAt }, [listenerOf(name)]),
      incarnation: 0,
      read: 0,
    }));
  }

  get observers(): readonly Pick<Observer, 'name' | 'watch'>[] {
    return this.#observers;
  }

  /** Reads the journal records that were written since the last call. */
  update(now: Ms): void {
    for (const observer of this.#observers) {
      const pathOf = (incarnation: number): string =>
        join(this.#folder, `${observer.name}.${incarnation}.journal`);
      if (existsSync(pathOf(observer.incarnation))) this.#read(observer, pathOf(observer.incarnation));
      // A journal with the next incarnation number means that the observer crashed and restarted.
      while (existsSync(pathOf(observer.incarnation + 1))) {
        observer.incarnation++;
        observer.read = 0;
        this.#read(observer, pathOf(observer.incarnation));
      }
      observer.watch.expire(now);
    }
  }

  /** Returns the periods in which the scenario's `truth` makes it correct to suspect a link's live peer. */
  #findExcusedSpans({ from, to }: Link): readonly TimeSpan[] {
    const name = linkName({ from, to });
    let spans = this.#excusedSpans.get(name);
    if (spans) return spans;
    const { faultEvents, scenario } = this.#plan;
    const { partitioned, paused } = scenario.truth;
    spans = faultEvents.filter(
      ({ effect }) =>
        (partitioned === 'suspect' &&
          listLinksCrossing(this.#plan, getPartitionedLinks(effect)).some(
            (link) => linkName(link) === name,
          )) ||
        (paused === 'suspect' && getStalledNode(effect) === from),
    );
    this.#excusedSpans.set(name, spans);
    return spans;
  }

  #read(observer: Observer, path: string): void {
    const journal = new JournalReader(path, observer.read);
    observer.read += journal.length;
    for (let i = 0; i < journal.length; i++) {
      if (journal.kind(i) !== RECORD_KIND.heard) continue;
      const peer = this.#plan.nodes[journal.peer(i)]!.id;
      const at = journal.at(i);
      const last = observer.watch.peers.get(peer)?.lastAt ?? at;
      observer.watch.heartbeat({
        peer,
        at,
        seq: journal.seq(i),
        sentAt: journal.other(i),
        incarnation: journal.incarnation(i),
        // The scenario can make it correct to suspect a paused or partitioned peer. After such a silence,
        // mark the heartbeat as having no sequence number, so that no false positive is reported.
        numbered: !this.#findExcusedSpans({ from: peer, to: observer.name }).some(
          ({ from, until }) => from < at && until > last,
        ),
      });
    }
  }
}

interface Observer {
  readonly name: NodeId;
  readonly watch: HeartbeatWatcher;
  incarnation: number;
  /** The number of records already read from the current incarnation's journal. */
  read: number;
}
