/**
 * Settings from requirements and a model of the network, without a trace: Chen's configuration procedure (Chen, Toueg, Aguilera,
 * On the Quality of Service of Failure Detectors, IEEE ToC 51(5), 2002).
 */
import type { Ms } from '../../base/model.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { HOUR } from '../../base/util/units.ts';
import { type Configuration, configure, configureBlind, type Requirements } from './chen-procedure.ts';
import { type Delays, type Moments, type NfdQuality, qualityOf, worstQuality } from './chen-quality.ts';

export interface NamedDelays extends Delays {
  /** As typed. */
  readonly text: string;
}

/** Either the distribution of delays, or only their mean and variance. */
export type DelayModel = { readonly loss: number; readonly delays: NamedDelays } | Moments;

export interface Analysis {
  readonly schema: 'flatline-tune-analytic/1';
  readonly required: Requirements;
  readonly network: {
    readonly loss: number;
    readonly mean: Ms;
    readonly variance: number;
    readonly law?: string;
  };
  /** Why no setting satisfies the requirements. `found` is then absent. */
  readonly impossible?: string;
  readonly found?: ChenSettings;
}

export interface ChenSettings extends Configuration {
  readonly messagesPerHour: number;
  /** As text for `--detector`. `unsynchronized` is null if the requirements need synchronized clocks. */
  readonly detectors: { readonly synchronized: string; readonly unsynchronized: string | null };
  /** On the assumed network, then on worse ones. Without a distribution, these are worst-case bounds. */
  readonly quality: readonly Row[];
}

/** JSON has no Infinity: infinite times become null. */
interface Row extends Pick<NfdQuality, 'recurrence' | 'duration' | 'accuracy'> {
  readonly given: string;
  /** Whether it satisfies the requirements. */
  readonly kept: boolean;
  /** Absent without a distribution of delays. */
  readonly detectionMean?: Ms;
}

export function analyse(required: Requirements, model: DelayModel): Analysis {
  const { loss } = model;
  const { mean, variance } = 'delays' in model ? model.delays : model;
  const network = { loss, mean, variance, ...('delays' in model && { law: model.delays.text }) };
  const step = 10 ** (Math.floor(Math.log10(required.detection)) - 4);
  const found = 'delays' in model ? configure(required, model, step) : configureBlind(required, model, step);
  const about = { schema: 'flatline-tune-analytic/1', required, network } as const;
  if (typeof found === 'string') return { ...about, impossible: found };
  const { interval, delta, alpha } = found;
  const quality = variants(model).map(([given, variant]): Row => {
    const { recurrence, duration, accuracy, detectionMean }: Omit<Row, 'given' | 'kept'> =
      'delays' in variant ? qualityOf(found, variant) : worstQuality(found, variant);
    const kept = accuracy > 0 && recurrence >= required.recurrence && duration <= required.duration;
    const mean = detectionMean === undefined ? {} : { detectionMean };
    return { given, kept, recurrence, duration, accuracy, ...mean };
  });
  const detectors = {
    synchronized: `nfd-s:delta=${formatDurationExact(delta)}`,
    unsynchronized: alpha === null ? null : `chen:alpha=${formatDurationExact(alpha)}`,
  };
  return {
    ...about,
    found: { interval, delta, alpha, messagesPerHour: HOUR / interval, detectors, quality },
  };
}

/** The network as assumed, and worse ones. */
function variants(model: DelayModel): [given: string, model: DelayModel][] {
  return [
    ['as assumed', model],
    ...(2 * model.loss <= 1
      ? [['twice the loss', { ...model, loss: 2 * model.loss }] as [string, DelayModel]]
      : []),
    ['twice the delays', stretched(model)],
  ];
}

function stretched(model: DelayModel): DelayModel {
  if (!('delays' in model)) return { ...model, mean: 2 * model.mean, variance: 4 * model.variance };
  const { delays } = model;
  const { text, mean, variance } = delays;
  return {
    ...model,
    delays: { text, mean: 2 * mean, variance: 4 * variance, tail: (x) => delays.tail(x / 2) },
  };
}
