/** Collects the data for the timeline charts of a scenario, while its trials are scored. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { LinkTimeline, TrialTimeline } from '../../../base/result/timeline.ts';
import { isRealSystem } from '../../../base/subject.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { buildLinkTimelines } from './description.ts';
import type { ScoredPairs } from './timelines/scored-pairs.ts';
import { buildTrialTimeline } from './timelines/trial-timeline.ts';

/**
 * Collects the data for a scenario's timeline charts from the first trial of each protocol or heartbeat
 * interval. Those trials have the same faults, so all are drawn in the same charts.
 */
export class LinkTimelineCollector {
  /** The first trial of each protocol or heartbeat interval. Real systems have none. */
  readonly timelines: TrialTimeline[] = [];
  readonly #planned: PlannedScenario;
  /**
   * The labels of the protocols whose first trial has been drawn. Trials without a protocol are listed by
   * their `interval`.
   */
  readonly #drawnProtocols = new Set<string | Ms | undefined>();
  #pictures: ReturnType<typeof buildLinkTimelines> = { links: [], linksLeftOut: 0 };

  constructor(planned: PlannedScenario) {
    this.#planned = planned;
  }

  get pictures(): ReturnType<typeof buildLinkTimelines> {
    return this.#pictures;
  }

  /** Draws the trial if it is the first of its protocol. `getPairs` is called only in that case. */
  add(trial: RecordedTrial, getPairs: () => ScoredPairs): void {
    const protocol = trial.plan.pattern?.label ?? trial.plan.part ?? trial.plan.interval;
    if (!this.#canDraw(trial) || this.#drawnProtocols.has(protocol)) return;
    const { candidates, cluster } = this.#planned;
    const pairs = getPairs();
    const added = buildLinkTimelines(trial, pairs, candidates);
    if (cluster !== 'real') this.timelines.push(buildTrialTimeline(pairs, candidates, []));
    this.#pictures =
      this.#drawnProtocols.size === 0 ? added : { ...this.#pictures, links: this.#overlay(added.links) };
    this.#drawnProtocols.add(protocol);
  }

  /**
   * Returns whether a trial can be added to the timeline charts. With real systems, only one trial is drawn:
   * faults hit the current leader, so no two trials have the same faults.
   */
  #canDraw({ plan }: RecordedTrial): boolean {
    if (this.#planned.cluster !== 'real') return true;
    return isRealSystem(plan.pattern) && this.#drawnProtocols.size === 0;
  }

  /** Returns the existing charts, with the suspicions of another protocol added. */
  #overlay(added: readonly LinkTimeline[]): LinkTimeline[] {
    return this.#pictures.links.map((picture) => {
      const other = added.find(({ link }) => link === picture.link);
      return other ? { ...picture, suspected: [...picture.suspected, ...other.suspected] } : picture;
    });
  }
}
