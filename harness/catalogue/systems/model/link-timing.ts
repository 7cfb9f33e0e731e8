/** What a model declares about how a delay affects its system, and the detector parameters that follow from it. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { HeartbeatExchange } from '../../../base/model/exchange.ts';

/** Every built-in model declares the first two fields. They default to `arrival` and `never`. */
export interface LinkTiming {
  /**
   * Where the timeout starts: at the `arrival` of the last heartbeat, at the `timestamp` that its sender wrote into
   * it, or when the first unanswered `probe` was sent.
   */
  readonly deadlineFrom: 'arrival' | 'timestamp' | 'probe';
  /**
   * Whether the sender awaits the reply before it sends again. With `fixed-rate`, the wait is part of the
   * interval. With `fixed-delay`, the interval starts after the reply.
   */
  readonly waits: 'never' | 'fixed-rate' | 'fixed-delay';
  /** With `fixed-rate`: the time that the sender still sleeps after a late reply (default: 0). */
  readonly minSleep?: Ms;
  /** The number of requests in a row that the sender awaits for each heartbeat (default: 1). */
  readonly requests?: number;
  /** The steady round trip above which every heartbeat fails, such as the timeout of its request. */
  readonly maxRoundTrip?: Ms;
}

/** The parameters of a deadline that can start anywhere from the last answered probe to the arrival of its reply. */
export const FROM_PROBE_TO_ARRIVAL = { backdate: 0, replyWait: '100%' };

interface Detector {
  readonly with: Readonly<Record<string, string | number>>;
}

interface TimedModel extends Detector, HeartbeatExchange, Partial<LinkTiming> {
  readonly interval: Ms;
  readonly holder?: Detector & { readonly renewals?: Detector; readonly waits?: 'never' };
}

/** Returns the model with the parameters that its timing implies. A parameter in `with` takes precedence. */
export function applyLinkTiming<Model extends TimedModel>(model: Model): Model {
  const { deadlineFrom = 'arrival', waits = 'never', minSleep = 0, requests, maxRoundTrip, holder } = model;
  if (deadlineFrom === 'arrival' && waits === 'never' && !model.roundTrip) return model;
  const sleepShare = waits === 'fixed-delay' ? 1 : Math.min(1, minSleep / model.interval);
  const replyWait = [`${Number((100 * sleepShare).toFixed(1))}%`, requests].filter(Boolean).join(':');
  // A probe that follows a reply by one interval needs no backdating, and one on a fixed rate no wait.
  const isProbeOnSchedule = deadlineFrom === 'probe' && waits !== 'fixed-delay';
  const addParams = <Spec extends Detector>(spec: Spec, ageOfTimestamp: number): Spec => ({
    ...spec,
    with: {
      ...spec.with,
      ...(waits !== 'never' && !isProbeOnSchedule && { replyWait }),
      ...(isProbeOnSchedule && { backdate: 1 }),
      ...(deadlineFrom === 'timestamp' && { backdate: ageOfTimestamp }),
      ...(maxRoundTrip && { maxRoundTrip }),
      ...spec.with,
    },
  });
  // An observer reads a timestamp after half a round trip. A holder relies on it only when the reply has come.
  const renewals = holder?.renewals && { renewals: addParams(holder.renewals, 1) };
  return {
    ...addParams(model, 0.5),
    roundTrip: true,
    ...(holder && holder.waits !== 'never' && { holder: { ...addParams(holder, 1), ...renewals } }),
  };
}

export const DEADLINE_STARTS = {
  arrival: 'the last arrival',
  timestamp: 'the sender’s timestamp',
  probe: 'the first unanswered probe',
};
export const WAITS = {
  never: 'never waits for a reply',
  'fixed-rate': 'waits for each reply',
  'fixed-delay': 'waits for each reply, then for an interval',
};

/** Returns undefined for a custom model that declares nothing. */
export function describeLinkTiming({
  deadlineFrom,
  waits,
}: {
  readonly [Key in 'deadlineFrom' | 'waits']: LinkTiming[Key] | undefined;
}): string | undefined {
  const start = deadlineFrom && `timed from ${DEADLINE_STARTS[deadlineFrom]}`;
  return [start, waits && `the sender ${WAITS[waits]}`].filter(Boolean).join('; ') || undefined;
}
