/** The watch for Prometheus. Series are bounded: some for each peer that the watch knows, one for each of its few settings. */
import { resolve } from 'node:path';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import type { Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { PeerWatch, WatchEvent } from './peer.ts';
import type { WatchSession } from './session.ts';
import type { Watch, WatchListener } from './watch.ts';

/** Longer than the time between two scrapes, so that no close call is missed. */
const RECENT: Ms = 5 * 60_000;
const SECOND: Ms = 1000;
/** In heartbeat intervals. They are timeouts, so the histogram counts what each of them would have taken for a crash. */
const BOUNDS = [0.5, 1.5, 2, 3, 4, 5, 8, 10, 15, 30];

/** One counter per event. */
const COUNTED = {
  'near miss': {
    name: 'flatline_near_misses_total',
    help: 'Heartbeats that used more than half of the time between when they were due and the timeout.',
  },
  suspected: {
    name: 'flatline_suspicions_total',
    help: 'Number of times that the current configuration suspected the peer.',
  },
  'false positive': {
    name: 'flatline_false_positives_total',
    help: 'Suspicions that ended with a heartbeat from the same process.',
  },
  restarted: {
    name: 'flatline_restarts_total',
    help: 'Suspicions that ended with a heartbeat from a new process.',
  },
  'came back': {
    name: 'flatline_returns_total',
    help: 'Suspicions that ended with a heartbeat that has no sequence number, so the peer may or may not have restarted.',
  },
} as const;
type Counted = keyof typeof COUNTED;

const isCounted = (what: WatchEvent['what']): what is Counted => Object.hasOwn(COUNTED, what);

interface PeerGauge {
  readonly name: string;
  readonly help: string;
  /** Not a number, or infinite, while it is unknown. */
  readonly value: (peer: PeerWatch, now: Ms) => number;
}

const GAUGES: readonly PeerGauge[] = [
  {
    name: 'flatline_suspected',
    help: '1 if the current configuration suspects the peer, otherwise 0.',
    value: (peer) => Number(peer.isSuspected),
  },
  {
    name: 'flatline_margin_seconds',
    help: 'Minimum time left before the timeout in the last 5 minutes. Zero or less means that the peer was suspected.',
    value: ({ minutes }, now) =>
      Math.min(...minutes.filter(({ start }) => start > now - RECENT).map(({ left }) => left)) / 1000,
  },
  {
    name: 'flatline_timeout_seconds',
    help: 'Effective timeout for the peer under the current configuration.',
    value: ({ allowed, today }) => allowed[today]! / 1000,
  },
  {
    name: 'flatline_last_heartbeat_timestamp_seconds',
    help: 'Unix time of the last heartbeat from the peer.',
    value: ({ lastDate }) => lastDate / 1000,
  },
];

export class Metrics implements WatchListener {
  readonly registry = new Registry();
  readonly #gaps: Histogram<'peer'>;
  readonly #counters: Readonly<Record<Counted, Counter<'peer'>>>;
  readonly #lastEvent: Gauge<'peer' | 'event'>;
  readonly #gauges: readonly (readonly [Gauge<'peer'>, PeerGauge['value']])[];
  readonly #settings: Counter<'setting'>;
  readonly #pauses: Counter;
  readonly #recording: Gauge<'folder'>;
  readonly #ignored: Counter<'reason'>;
  readonly #newcomers: Gauge;
  /** False positives by setting of forgotten peers, because a counter never falls, without those that an earlier watch has counted. */
  #elsewhere: readonly number[] = [];

  constructor(interval: Ms) {
    const registers = [this.registry];
    const labelNames = ['peer'] as const;
    this.#gauges = GAUGES.map(({ name, help, value }) => [
      new Gauge({ name, help, labelNames, registers }),
      value,
    ]);
    this.#counters = Object.fromEntries(
      Object.entries(COUNTED).map(([what, about]) => [
        what,
        new Counter({ ...about, labelNames, registers }),
      ]),
    ) as Record<Counted, Counter<'peer'>>;
    this.#lastEvent = new Gauge({
      name: 'flatline_last_event_timestamp_seconds',
      help: 'Unix time of the last event of this kind for the peer.',
      labelNames: ['peer', 'event'],
      registers,
    });
    this.#gaps = new Histogram({
      name: 'flatline_heartbeat_gap_seconds',
      help: 'Time between consecutive heartbeats from the peer.',
      labelNames,
      buckets: BOUNDS.map((beats) => (beats * interval) / 1000),
      registers,
    });
    this.#settings = new Counter({
      name: 'flatline_setting_false_positives_total',
      help: 'False positives across all peers for each configuration, including the current one. Do not sum over configurations.',
      labelNames: ['setting'],
      registers,
    });
    this.#pauses = new Counter({
      name: 'flatline_observer_pause_seconds_total',
      help: 'Time during which flatline was paused or its clock jumped forward. Silence during this time is ignored.',
      registers,
    });
    this.#recording = new Gauge({
      name: 'flatline_recording',
      help: '1 while heartbeats and events are being saved, 0 while the disk is full or failing.',
      labelNames: ['folder'],
      registers,
    });
    this.#ignored = new Counter({
      name: 'flatline_ignored_total',
      help: 'Ignored messages by reason: stray (unknown sender), not allowed, or too many peers.',
      labelNames: ['reason'],
      registers,
    });
    this.#newcomers = new Gauge({
      name: 'flatline_newcomers',
      help: 'Pending peers: senders that have not yet sent enough heartbeats. If a pending peer expires, its messages count as stray.',
      registers,
    });
    collectDefaultMetrics({ register: this.registry, eventLoopMonitoringPrecision: SECOND });
    // `process_` is enough: the others are forty series about Node, some with names that promtool rejects
    for (const { name } of this.registry.getMetricsAsArray())
      if (name.startsWith('nodejs_')) this.registry.removeSingleMetric(name);
  }

  event({ what, peer, at }: WatchEvent): void {
    if (!isCounted(what)) return;
    this.#counters[what].inc({ peer });
    this.#lastEvent.set({ peer, event: what }, at / 1000);
  }

  gap(peer: string, gap: Ms): void {
    this.#gaps.observe({ peer }, gap / 1000);
  }

  paused(_: Ms, length: Ms): void {
    this.#pauses.inc(length / 1000);
  }

  forgot({ name: peer, falsePositives }: PeerWatch): void {
    this.#elsewhere = falsePositives.map((count, i) => count + (this.#elsewhere[i] ?? 0));
    for (const metric of [this.#gaps, ...Object.values(this.#counters)]) metric.remove({ peer });
    for (const event of Object.keys(COUNTED)) this.#lastEvent.remove({ peer, event });
  }

  /** What the watch remembers of an earlier one has been counted there. */
  start(watch: Watch): void {
    this.#elsewhere = falsePositivesIn(watch).map((count) => -count);
  }

  /** What the watch says about itself. Call it before `text`. */
  lookAt({ folder, notRecording, ignored, gate }: WatchSession): void {
    this.#recording.set({ folder: resolve(folder) }, Number(notRecording === undefined));
    this.#ignored.reset();
    for (const [reason, count] of Object.entries(ignored.counts)) this.#ignored.inc({ reason }, count);
    this.#newcomers.set(gate.newcomers);
  }

  /** Everything, as Prometheus reads it. */
  text(watch: Watch, now: Ms): Promise<string> {
    for (const [gauge, value] of this.#gauges) {
      gauge.reset();
      for (const peer of watch.peers.values()) {
        const one = value(peer, watch.timeOf(peer, now));
        if (Number.isFinite(one)) gauge.set({ peer: peer.name }, Math.round(1e6 * one) / 1e6);
      }
    }
    // a counter must exist before it rises, or Prometheus misses the first event
    for (const peer of watch.peers.keys())
      for (const counter of Object.values(this.#counters)) counter.inc({ peer }, 0);
    this.#settings.reset();
    const wrong = falsePositivesIn(watch);
    watch.settings.all.forEach(({ name: setting }, i) => {
      this.#settings.inc({ setting }, wrong[i]! + (this.#elsewhere[i] ?? 0));
    });
    return this.registry.metrics();
  }
}

/** Of all peers, by setting. */
function falsePositivesIn({ settings, peers }: Watch): number[] {
  const all = [...peers.values()];
  return settings.all.map((_, i) => sumBy(all, ({ falsePositives }) => falsePositives[i]!));
}
