import * as z from 'zod';
import { type Detector, type DetectorContext, defineWrapper } from '../../harness/base/detector.ts';
import type { Ms } from '../../harness/base/model/cluster.ts';
import { formatDurationExact } from '../../harness/base/util/format-time.ts';
import { parseDuration } from '../../harness/base/util/units.ts';

type Policy =
  { readonly keep: 'all' | 'unsuspected' } | { readonly keep: 'below' | 'clamped'; readonly limit: Ms };

/**
 * Keeps a detector from learning the gaps of outages. The wrapped detector sees a timeline from which these
 * gaps are removed, as if there had been no outage, so this works with any detector.
 */
export default defineWrapper<Policy>({
  name: 'samples',
  cite: 'Akka’s PhiAccrualFailureDetector (skip-if-suspected), Cassandra’s FailureDetector (drop-above)',
  value: z
    .codec(z.string(), z.custom<Policy>(), {
      decode(text, { issues }) {
        const policy = parsePolicy(text);
        if (policy) return policy;
        const message = `expected "keep", "skip-if-suspected", "drop-above:2s" or "clamp:2s", not "${text}"`;
        issues.push({ code: 'custom', message, input: text });
        return z.NEVER;
      },
      encode: formatPolicy,
    })
    .meta({ examples: ['skip-if-suspected', 'drop-above:2s', 'clamp:2s'] })
    .describe(
      'Which gaps between heartbeats the detector learns from. `keep` uses all gaps, and `skip-if-suspected` ignores gaps that caused a suspicion. `drop-above:2s` ignores longer gaps, and `clamp:2s` caps them. With `keep`, an outage slows detection until its gap leaves the window.',
    ),
  wrap: (inner, policy, context) =>
    policy.keep === 'all' ? inner : new FilteredGaps(inner, policy, context),
});

function parsePolicy(text: string): Policy | undefined {
  if (text === 'keep') return { keep: 'all' };
  if (text === 'skip-if-suspected') return { keep: 'unsuspected' };
  const [, name, length = ''] = /^(drop-above|clamp):(.+)$/.exec(text) ?? [];
  const limit = parseDuration(length);
  if (name === undefined || limit === undefined || limit <= 0) return undefined;
  return { keep: name === 'clamp' ? 'clamped' : 'below', limit };
}

function formatPolicy(policy: Policy): string {
  if (!('limit' in policy)) return policy.keep === 'all' ? 'keep' : 'skip-if-suspected';
  return `${policy.keep === 'clamped' ? 'clamp' : 'drop-above'}:${formatDurationExact(policy.limit)}`;
}

class FilteredGaps implements Detector {
  readonly #inner: Detector;
  readonly #policy: Policy;
  readonly #interval: Ms;
  /** The total length of the gaps that were hidden from the wrapped detector. */
  #removedTime: Ms = 0;
  /** The sequence number passed to the wrapped detector. May be fractional. */
  #slot = 0;
  /**
   * How far the sender is behind its heartbeat schedule after an outage. The next heartbeats may arrive in a
   * burst and catch up.
   */
  #behind: Ms = 0;
  #last = Number.NaN;
  #lastSeq = 0;
  /** The deadline of the wrapped detector, on its timeline without the removed gaps. */
  #innerDeadline: Ms = 0;
  #deadline = Number.POSITIVE_INFINITY;
  suspicion?: (now: Ms) => number;
  stalled?: (from: Ms, until: Ms) => Ms;

  constructor(inner: Detector, policy: Policy, { interval }: DetectorContext) {
    this.#inner = inner;
    this.#policy = policy;
    this.#interval = interval;
    if (inner.suspicion) this.suspicion = (now) => inner.suspicion!(now - this.#removedTime);
    if (inner.stalled) {
      this.stalled = (from, until) =>
        this.#setDeadline(inner.stalled!(from - this.#removedTime, until - this.#removedTime));
    }
  }

  heartbeat(at: Ms, seq: number, sentAt: Ms): Ms {
    const isFirst = Number.isNaN(this.#last);
    if (isFirst) this.#slot = seq;
    const learned = isFirst || this.#applyPolicy(at - this.#last, seq - this.#lastSeq, at);
    this.#last = at;
    this.#lastSeq = seq;
    // The wrapped detector does not see this heartbeat, so its previous timeout starts again from now.
    if (!learned) return this.#setDeadline(this.#innerDeadline);
    return this.#setDeadline(
      this.#inner.heartbeat(at - this.#removedTime, this.#slot, sentAt - this.#removedTime),
    );
  }

  /**
   * Applies the `samples` policy to one gap, which may hide all or part of the gap from the wrapped detector.
   * Returns false if the heartbeat must be hidden too. After a hidden gap, sequence numbers are derived from
   * the time that the detector sees. Thus neither an outage nor the burst after it shifts the detector's
   * estimate of arrival times.
   */
  #applyPolicy(gap: Ms, slots: number, at: Ms): boolean {
    const policy = this.#policy;
    const late = gap - slots * this.#interval;
    if (this.#shouldIgnore(gap, at)) {
      this.#behind = Math.max(0, this.#behind + late);
      this.#removedTime += gap;
      return false;
    }
    if (policy.keep === 'clamped' && gap > policy.limit) {
      this.#behind = Math.max(0, late);
      this.#removedTime += gap - policy.limit;
      this.#slot += policy.limit / this.#interval;
      return true;
    }
    const catchesUp = this.#behind > this.#interval / 2 && gap < (slots * this.#interval) / 2;
    this.#behind = catchesUp ? this.#behind + late : 0;
    this.#slot += catchesUp ? gap / this.#interval : slots;
    return true;
  }

  #shouldIgnore(gap: Ms, at: Ms): boolean {
    const policy = this.#policy;
    if (policy.keep === 'below') return gap > policy.limit;
    // Hiding a heartbeat must give a deadline in the future. Otherwise the peer would never be trusted again,
    // so such a heartbeat is passed on.
    return policy.keep === 'unsuspected' && at >= this.#deadline && this.#deadline + gap > at;
  }

  /**
   * Stores a deadline of the wrapped detector, and returns it in real time, with the hidden gaps added back.
   */
  #setDeadline(innerDeadline: Ms): Ms {
    this.#innerDeadline = innerDeadline;
    this.#deadline = innerDeadline + this.#removedTime;
    return this.#deadline;
  }
}
