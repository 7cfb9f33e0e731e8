/**
 * Derives detector parameters from QoS requirements and a network model, without a trace, using Chen's
 * configuration procedure (Chen, Toueg, Aguilera, On the Quality of Service of Failure Detectors, IEEE ToC
 * 51(5), 2002).
 */
import type { Ms } from '../../base/model.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { HOUR } from '../../base/util/units.ts';
import { type Configuration, configure, configureBlind, type Requirements } from './chen-procedure.ts';
import { type Delays, type Moments, type NfdQuality, qualityOf, worstQuality } from './chen-quality.ts';

export interface NamedDelays extends Delays {
  /** The delay distribution as the user typed it. */
  readonly text: string;
}

/** A loss probability, with either the full delay distribution or only its mean and variance. */
export type DelayModel = { readonly loss: number; readonly delays: NamedDelays } | Moments;

/** The result of `flatline tune --analytic`. */
export interface Analysis {
  readonly schema: 'flatline-tune-analytic/1';
  readonly required: Requirements;
  readonly network: {
    readonly loss: number;
    readonly mean: Ms;
    readonly variance: number;
    readonly law?: string;
  };
  /** Why no configuration satisfies the requirements. If this is set, `found` is absent. */
  readonly impossible?: string;
  readonly found?: ChenSettings;
}

export interface ChenSettings extends Configuration {
  readonly messagesPerHour: number;
  /**
   * The configuration as specs for `--detector`. `unsynchronized` is null if the requirements can only be met
   * with synchronized clocks.
   */
  readonly detectors: { readonly synchronized: string; readonly unsynchronized: string | null };
  /**
   * The quality of service on the assumed network, followed by that on worse networks. If the delay
   * distribution is unknown, the values are worst-case bounds.
   */
  readonly quality: readonly QualityRow[];
}

/** The quality of service on one network. Infinite times become null in JSON. */
interface QualityRow extends Pick<NfdQuality, 'recurrence' | 'duration' | 'accuracy'> {
  readonly given: string;
  /** Whether the requirements are satisfied on this network. */
  readonly kept: boolean;
  /** The mean detection time. Absent if the delay distribution is unknown. */
  readonly detectionMean?: Ms;
}

export function analyse(required: Requirements, model: DelayModel): Analysis {
  const { loss } = model;
  const { mean, variance } = 'delays' in model ? model.delays : model;
  const network = { loss, mean, variance, ...('delays' in model && { law: model.delays.text }) };
  const step = 10 ** (Math.floor(Math.log10(required.detection)) - 4);
  const solution =
    'delays' in model ? configure(required, model, step) : configureBlind(required, model, step);
  const header = { schema: 'flatline-tune-analytic/1', required, network } as const;
  if (typeof solution === 'string') return { ...header, impossible: solution };
  const { interval, delta, alpha } = solution;
  const quality = listNetworkVariants(model).map(([given, variant]): QualityRow => {
    const { recurrence, duration, accuracy, detectionMean }: Omit<QualityRow, 'given' | 'kept'> =
      'delays' in variant ? qualityOf(solution, variant) : worstQuality(solution, variant);
    const kept = accuracy > 0 && recurrence >= required.recurrence && duration <= required.duration;
    const mean = detectionMean === undefined ? {} : { detectionMean };
    return { given, kept, recurrence, duration, accuracy, ...mean };
  });
  const detectors = {
    synchronized: `nfd-s:delta=${formatDurationExact(delta)}`,
    unsynchronized: alpha === null ? null : `chen:alpha=${formatDurationExact(alpha)}`,
  };
  return {
    ...header,
    found: { interval, delta, alpha, messagesPerHour: HOUR / interval, detectors, quality },
  };
}

/** Returns the assumed network and worse variants of it, each with a label. */
function listNetworkVariants(model: DelayModel): [given: string, model: DelayModel][] {
  return [
    ['as assumed', model],
    ...(2 * model.loss <= 1
      ? [['twice the loss', { ...model, loss: 2 * model.loss }] as [string, DelayModel]]
      : []),
    ['twice the delays', withDoubledDelays(model)],
  ];
}

function withDoubledDelays(model: DelayModel): DelayModel {
  if (!('delays' in model)) return { ...model, mean: 2 * model.mean, variance: 4 * model.variance };
  const { delays } = model;
  const { text, mean, variance } = delays;
  return {
    ...model,
    delays: { text, mean: 2 * mean, variance: 4 * variance, tail: (x) => delays.tail(x / 2) },
  };
}
