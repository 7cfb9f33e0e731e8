/** Tells how far the search of a fit has got, and the best setting that it has found. */
import { sumBy } from '../../../base/stats/arrays.ts';
import type { DetectorParams } from '../../scoring/margins/ranges.ts';

export interface SearchStatus {
  /** How much of the search is done, from 0 to below 1. */
  readonly fraction: number;
  /** The best setting of the latest stage that has found one, as changes in the syntax of `-d`. */
  readonly best: DetectorParams | undefined;
}

/**
 * The stages in their order, with their usual work if they have any, and the descents that share it. An unmet
 * threshold takes several to find its obstacle.
 */
const STAGE_SIZES = {
  budget: { work: 1, descents: 1 },
  'milder networks': { work: 2, descents: 1 },
  thresholds: { work: 3, descents: 3 },
  checks: { work: 0.5, descents: 1 },
} as const;
export type SearchStage = keyof typeof STAGE_SIZES;
const STAGES = Object.keys(STAGE_SIZES) as SearchStage[];

/** A descent is taken to be half done after this many shapes for each parameter besides the margin. */
const TYPICAL_SHAPES_PER_AXIS = 8;

export class SearchProgress {
  readonly #stages: readonly SearchStage[];
  readonly #typicalShapes: number;
  readonly #report: (fraction: number, best: DetectorParams | undefined) => void;
  #stage: SearchStage = 'budget';
  #shapes = 0;
  #best: DetectorParams | undefined;

  /** @param skipped the stages that have nothing to do */
  constructor(
    skipped: readonly SearchStage[],
    axisCount: number,
    report: (fraction: number, best: DetectorParams | undefined) => void,
  ) {
    this.#stages = STAGES.filter((stage) => !skipped.includes(stage));
    this.#typicalShapes = 1 + TYPICAL_SHAPES_PER_AXIS * axisCount;
    this.#report = report;
  }

  begin(stage: SearchStage, best: DetectorParams): void {
    // A search that starts again under other conditions stays in the stage that it has reached.
    if (this.#stages.indexOf(stage) > this.#stages.indexOf(this.#stage)) {
      this.#stage = stage;
      this.#shapes = 0;
    }
    this.#best = best;
    this.#report(this.#fraction, best);
  }

  /** @param best the best setting of the running search, if it has one */
  countShape(best: DetectorParams | undefined): void {
    this.#shapes++;
    this.#best = best ?? this.#best;
    this.#report(this.#fraction, this.#best);
  }

  /** The length of a stage is not known before its end, so its share is only approached. */
  get #fraction(): number {
    const sumWork = (stages: readonly SearchStage[]): number =>
      sumBy(stages, (stage) => STAGE_SIZES[stage].work);
    const earlier = sumWork(this.#stages.slice(0, this.#stages.indexOf(this.#stage)));
    const { work, descents } = STAGE_SIZES[this.#stage];
    const current = (work * this.#shapes) / (this.#shapes + descents * this.#typicalShapes);
    return (earlier + current) / sumWork(this.#stages);
  }
}
