/** Tells why a page sends, and what it still does after close(). Neither shows on the network. */
import { performance } from 'node:perf_hooks';
import type { EffectAfterClose, PageAction } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';

// The following numbers are judgement calls.
/**
 * What a page does within this time of a timer or an event counts as its reaction. The time covers a
 * callback, its promises and a message from a Worker.
 */
const MAX_REACTION_MS: Ms = 25;
/** A timeout joins the chain of the timer that set it if their delays differ by at most this factor. */
const MAX_DELAY_RATIO = 2;
/**
 * A timer that sends more often than this per heartbeat interval sends application traffic, not heartbeats.
 */
const MAX_SENDS_PER_INTERVAL = 2;
/**
 * The shortest time between two reports of one effect. It makes the limited number of reports last longer
 * than the 60 s that a socket can take to close.
 */
const MIN_REPORT_GAP_MS: Ms = 1000;
const MAX_REPORTS_PER_EFFECT = 200;
const MAX_REMEMBERED_ERRORS = 100;

/** One `setInterval()` timer, or a series of timeouts of which each sets the next. */
export interface TimerChain {
  readonly delay: Ms;
  readonly startedAt: Ms;
  readonly followsOffline: boolean;
  /** How many firings of the chain sent on a WebSocket or closed one. The last did so at `lastUsedAt`. */
  socketUses: number;
  lastUsedAt: Ms;
}

export class PageActivity {
  readonly report: (action: PageAction) => void;
  readonly #reportTimes: Record<EffectAfterClose, Ms[]> = {
    send: [],
    'send-on-closed': [],
    error: [],
    'heartbeat-timer': [],
  };
  readonly #earlierErrors = new Set<string>();
  #latestCause: TimerChain | 'offline' | 'other' = 'other';
  #causedAt: Ms = 0;
  #awaitsOfflinePing = false;
  /** Set once the application has closed its client. */
  #closed: { readonly heartbeatInterval: Ms } | undefined;

  constructor(report: (action: PageAction) => void) {
    this.report = report;
  }

  get #cause(): TimerChain | 'offline' | 'other' {
    return performance.now() - this.#causedAt <= MAX_REACTION_MS ? this.#latestCause : 'other';
  }

  beginCallback(cause: TimerChain | 'offline' | 'other'): void {
    this.#latestCause = cause;
    if (cause !== 'other') this.#causedAt = performance.now();
    if (cause === 'offline') this.#awaitsOfflinePing = true;
  }

  /** Returns the chain of a timer that the page is setting. */
  addTimer(delay: Ms): TimerChain {
    const cause = this.#cause;
    if (typeof cause === 'object' && areSimilar(cause.delay, delay)) {
      this.recordRepeat(cause);
      return cause;
    }
    const startedAt = performance.now();
    return { delay, startedAt, followsOffline: cause === 'offline', socketUses: 0, lastUsedAt: startedAt };
  }

  /** Notes that a timer is pending again after it has fired. */
  recordRepeat({ delay, socketUses, startedAt, lastUsedAt }: TimerChain): void {
    if (!this.#closed || socketUses === 0) return;
    // A single use gives no period, so take the timer's delay. Otherwise, one late message of a fast timer,
    // such as that of an outbox, would look like a heartbeat.
    const period = socketUses === 1 ? delay : (lastUsedAt - startedAt) / socketUses;
    if (period * MAX_SENDS_PER_INTERVAL >= this.#closed.heartbeatInterval)
      this.#reportEffect('heartbeat-timer');
  }

  recordSocketUse(use: 'send' | 'send-on-closed' | 'close'): void {
    const cause = this.#cause;
    if (typeof cause === 'object' && cause.lastUsedAt < this.#causedAt) {
      cause.socketUses++;
      cause.lastUsedAt = this.#causedAt;
    }
    if (use === 'close') return;
    if (this.#closed) this.#reportEffect(use);
    const isForOffline = typeof cause === 'object' ? cause.followsOffline : cause === 'offline';
    if (!isForOffline || !this.#awaitsOfflinePing) return;
    this.#awaitsOfflinePing = false;
    this.report({ kind: 'pinged-on-offline' });
  }

  /** Reports an error after close(), unless the page also threw it before close(). */
  recordError(thrown: unknown): void {
    const message = getErrorMessage(thrown);
    if (this.#earlierErrors.has(message)) return;
    if (this.#closed) this.#reportEffect('error');
    else if (this.#earlierErrors.size < MAX_REMEMBERED_ERRORS) this.#earlierErrors.add(message);
  }

  recordClose(heartbeatInterval: Ms): void {
    this.beginCallback('other');
    this.#closed = { heartbeatInterval };
    this.report({ kind: 'page-closed' });
  }

  #reportEffect(effect: EffectAfterClose): void {
    const times = this.#reportTimes[effect];
    const now = performance.now();
    if (times.length >= MAX_REPORTS_PER_EFFECT || now - (times.at(-1) ?? -Infinity) < MIN_REPORT_GAP_MS)
      return;
    times.push(now);
    this.report({ kind: 'acted-after-close', effect });
  }
}

function areSimilar(a: Ms, b: Ms): boolean {
  return Math.max(a, b) <= MAX_DELAY_RATIO * Math.min(a, b);
}
