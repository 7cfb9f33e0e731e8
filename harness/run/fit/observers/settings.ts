/** The settings that a fit may try for an observer, ordered by the timeout that their rehearsals show. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { withoutOwnTrials } from '../../../candidates/loading/kinds.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import { formatDetectorParamValues } from '../../../candidates/loading/param-values.ts';
import { withOwnTrials } from '../../../candidates/observers/candidate.ts';
import {
  type DetectorParams,
  listFreeAxes,
  listMarginValues,
  type ParamAxis,
} from '../../../judge/scoring/margins/ranges.ts';
import { countScenarioNodes } from '../../scenario/subjects.ts';
import { toSearchSubject, withChangedParams } from '../candidates.ts';

/** A rehearsal takes as long as its timeout, so the margin stays within this factor of the file's value. */
const MAX_MARGIN_FACTOR = 50;

/** Rehearses a configuration for a scenario, and gives it trials under its own label. */
export async function hostInScenario(candidate: Candidate, scenario: Scenario): Promise<Candidate> {
  const detector = withoutOwnTrials(candidate);
  const peers = countScenarioNodes(scenario) - 1;
  return withOwnTrials(detector, await loadDetector(detector), scenario.heartbeat.interval, peers);
}

/** The parameter that moves the timeout most, with its values from the fastest to the slowest. */
export interface MarginAxis {
  readonly param: string;
  readonly values: readonly number[];
  /** The index of the file's value. */
  readonly start: number;
}

export class ObserverSettings {
  readonly axes: readonly ParamAxis[];
  readonly #written: Candidate;
  readonly #definition: DetectorDefinition;
  readonly #scenario: Scenario;

  static async open(written: Candidate, scenario: Scenario): Promise<ObserverSettings> {
    return new ObserverSettings(written, await loadDetector(withoutOwnTrials(written)), scenario);
  }

  private constructor(written: Candidate, definition: DetectorDefinition, scenario: Scenario) {
    this.#written = written;
    this.#definition = definition;
    this.#scenario = scenario;
    this.axes = listFreeAxes(definition, toSearchSubject(written), scenario.heartbeat.interval);
  }

  /** Returns the values in the syntax of `-d`. */
  format(values: DetectorParams): DetectorParams {
    return formatDetectorParamValues(this.#definition, values);
  }

  /** Returns undefined if the schema or the observer rejects the values, or it never suspects a peer. */
  async host(values: DetectorParams): Promise<Candidate | undefined> {
    if (!this.#definition.params.safeParse(this.format({ ...this.#written.params, ...values })).success)
      return undefined;
    try {
      const changed = await withChangedParams(this.#written, this.format(values));
      const hosted = await hostInScenario(changed, this.#scenario);
      return readTimeout(hosted) === undefined ? undefined : hosted;
    } catch (error) {
      if (error instanceof FlatlineError) return undefined;
      throw error;
    }
  }

  async rehearseTimeout(values: DetectorParams): Promise<Ms | undefined> {
    const hosted = await this.host(values);
    return hosted && readTimeout(hosted);
  }

  /** Returns undefined if no parameter that the fit may change moves the timeout. */
  async chooseMargin(): Promise<MarginAxis | undefined> {
    let strongest: { axis: ParamAxis; effect: number } | undefined;
    for (const axis of this.axes) {
      const effect = await this.#measureEffect(axis);
      if (Math.abs(effect) > Math.abs(strongest?.effect ?? 0)) strongest = { axis, effect };
    }
    if (!strongest) return undefined;
    const { param, values: grid } = strongest.axis;
    const own = this.#written.params[param] as number;
    const isNear = (value: number): boolean =>
      grid.includes(value) || (own / MAX_MARGIN_FACTOR <= value && value <= own * MAX_MARGIN_FACTOR);
    const rising = listMarginValues(this.#definition, param, [own, ...(grid as number[])], false).filter(
      isNear,
    );
    const values = strongest.effect > 0 ? rising : rising.toReversed();
    return { param, values, start: values.indexOf(own) };
  }

  /** Returns the logarithm of the timeout at a parameter's largest value over that at its smallest. */
  async #measureEffect({ param, values }: ParamAxis): Promise<number> {
    const numbers = [this.#written.params[param], ...values];
    if (!numbers.every((value) => typeof value === 'number')) return 0;
    const timeouts: Ms[] = [];
    for (const value of new Set(numbers.toSorted((a, b) => a - b))) {
      const timeout = await this.rehearseTimeout({ [param]: value });
      if (timeout) timeouts.push(timeout);
    }
    return timeouts.length < 2 ? 0 : Math.log(timeouts.at(-1)! / timeouts[0]!);
  }
}

function readTimeout({ pattern }: Candidate): Ms | undefined {
  const timeout = pattern?.kind === 'observer' ? pattern.traits.timeout : null;
  return timeout ? (timeout.shortest + timeout.longest) / 2 : undefined;
}
