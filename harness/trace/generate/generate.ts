/** Generates heartbeats from a network model. */
import type { Link, Ms } from '../../base/model.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { Rng } from '../../base/stats/random.ts';
import type { Truth } from '../trace.ts';
import { type Bursts, meanInterval, type TraceModel } from './models.ts';
import { Recurrence } from './recurrence.ts';
import { TcpStream } from './tcp.ts';

interface Sink {
  heard(seq: number, sentAt: Ms, at: Ms): void;
  lost(seq: number, sentAt: Ms): void;
}

interface Generated {
  readonly until: Ms;
  /** The stalls of the sender and the outages of the network. */
  readonly truth: readonly Truth[];
}

const YIELD_EVERY = 1 << 16;

/**
 * Passes heartbeats to `sink`, arrivals in order. Yields regularly, with the last sequence number.
 * Every random quantity has its own stream, so that adding a stall keeps the delays.
 * @param count of heartbeats on the sender’s schedule
 */
export function* generate(
  model: TraceModel,
  count: number,
  link: Link,
  random: Rng,
  sink: Sink,
): Generator<number, Generated> {
  const sender = new Sender(model, random);
  const outages = outagesOf(model, random);
  const nextDelay = delays(model, random.fork('delay'));
  const isLost = independentLosses(model.loss, random.fork('loss'));
  const isLostInBurst = burstLosses(model.bursts, count, random.fork('bursts'));
  const stream = model.tcp && new TcpStream(2 * model.delay.ofNormal(0));
  const isLostLater = stream && repeatsLost(model, count, random);
  const inFlight = new InFlight();
  const deliver = (until: Ms): void => {
    while (inFlight.size > 0 && inFlight.next!.at <= until) {
      const { seq, sentAt, at } = inFlight.take();
      sink.heard(seq, sentAt, at);
    }
  };
  let newest: Ms = 0;
  for (let done = 1; sender.seq < count - 1; done++) {
    sender.send();
    const { seq, sentAt } = sender;
    deliver(sentAt);
    // Draw all three for every heartbeat, so that one quantity does not shift the others.
    const lost = isLost();
    const lostInBurst = isLostInBurst();
    const delay = nextDelay();
    const active = outages.flatMap((one, i) => {
      const end = one.activeUntil(sentAt);
      return end === undefined ? [] : [{ end, hold: model.outages![i]!.hold }];
    });
    const isCut = active.some(({ hold }) => !hold);
    const heldUntil = active.reduce(
      (latest, { end, hold }) => (hold ? Math.max(latest, end) : latest),
      sentAt,
    );
    if (stream) {
      const isLostAt = (at: Ms): boolean => (at === sentAt ? lost || lostInBurst || isCut : isLostLater!(at));
      newest = Math.max(newest, stream.passes(heldUntil, isLostAt) + delay);
      inFlight.add({ seq, sentAt, at: newest });
    } else if (lost || lostInBurst || isCut) {
      sink.lost(seq, sentAt);
    } else {
      const arrival = heldUntil + delay;
      newest = model.fifo ? Math.max(newest, arrival) : arrival;
      inFlight.add({ seq, sentAt, at: newest });
    }
    if (done % YIELD_EVERY === 0) yield seq;
  }
  // Heartbeats with a much longer delay than usual count as lost, so that the trace ends.
  const until = Math.max(sender.sentAt, stream?.free ?? 0) + model.interval + 2 * model.delay.ofNormal(0);
  deliver(until);
  while (inFlight.size > 0) {
    const { seq, sentAt } = inFlight.take();
    sink.lost(seq, sentAt);
  }
  const spans = ({ started }: Recurrence) =>
    started
      .filter(({ from }) => from < until)
      .map((span) => ({ ...span, until: Math.min(span.until, until) }));
  const stalls = spans(sender.stalls).map((span) => ({ cause: 'stall' as const, node: link.from, ...span }));
  const cuts = outages.flatMap(spans).map((span) => ({ cause: 'partition' as const, link, ...span }));
  return { until, truth: [...stalls, ...cuts] };
}

function outagesOf({ outages = [], interval }: TraceModel, random: Rng): Recurrence[] {
  return outages.map((rule, i) => {
    const own = i === 0 ? random.fork('outages') : random.fork('outages', i);
    return new Recurrence(rule, interval, own);
  });
}

/** Whether the network loses what TCP repeats at this time: the same outages and bursts as for heartbeats, seen ahead of them. */
function repeatsLost(model: TraceModel, count: number, random: Rng): (at: Ms) => boolean {
  const outages = outagesOf(model, random);
  const isLost = independentLosses(model.loss, random.fork('repeats'));
  const isLostInBurst = burstLosses(model.bursts, count, random.fork('bursts'));
  let heartbeats = 0;
  let inBurst = false;
  return (at) => {
    for (; heartbeats <= at / meanInterval(model); heartbeats++) inBurst = isLostInBurst();
    const isCut = outages.some((one, i) => one.activeUntil(at) !== undefined && !model.outages![i]!.hold);
    return isLost() || inBurst || isCut;
  };
}

/** Decides when each heartbeat is sent. */
class Sender {
  /** The last heartbeat that was sent. */
  seq = -1;
  sentAt: Ms = 0;
  readonly stalls: Recurrence;
  readonly #model: TraceModel;
  readonly #jitter: Rng;

  constructor(model: TraceModel, random: Rng) {
    this.#model = model;
    this.#jitter = random.fork('jitter');
    this.stalls = new Recurrence(model.stalls, model.interval, random.fork('stalls'));
  }

  /** Sends the next heartbeat. After a stall, it may skip sequence numbers. */
  send(): void {
    const { schedule, interval, stalls } = this.#model;
    if (schedule === 'relative') {
      const due = this.seq < 0 ? 0 : this.sentAt + interval;
      this.seq++;
      this.#sendAt(due + this.#drawJitter());
      return;
    }
    this.seq++;
    const due = this.seq * interval + this.#drawJitter();
    const stallEnd = this.#sendAt(due);
    if (stallEnd === undefined || !stalls?.skip) return;
    // the newest heartbeat that is due by then
    this.seq = Math.max(this.seq, Math.ceil(stallEnd / interval) - 1);
  }

  /** Sends at this time, or at the end of the stall that covers it. Returns that end. */
  #sendAt(time: Ms): Ms | undefined {
    const due = Math.max(this.sentAt, time);
    const stallEnd = this.stalls.activeUntil(due);
    this.sentAt = stallEnd ?? due;
    return stallEnd;
  }

  #drawJitter(): Ms {
    return this.#model.sendJitter?.sample(this.#jitter) ?? 0;
  }
}

interface Heartbeat {
  readonly seq: number;
  readonly sentAt: Ms;
  readonly at: Ms;
}

/** Heartbeats on their way, as a binary heap by arrival. */
class InFlight {
  readonly #heap: Heartbeat[] = [];

  get size(): number {
    return this.#heap.length;
  }

  get next(): Heartbeat | undefined {
    return this.#heap[0];
  }

  add(heartbeat: Heartbeat): void {
    const heap = this.#heap;
    let place = heap.length;
    heap.push(heartbeat);
    while (place > 0) {
      const parent = (place - 1) >> 1;
      if (!arrivesBefore(heartbeat, heap[parent]!)) break;
      heap[place] = heap[parent]!;
      place = parent;
    }
    heap[place] = heartbeat;
  }

  take(): Heartbeat {
    const heap = this.#heap;
    const first = heap[0]!;
    const last = heap.pop()!;
    if (heap.length === 0) return first;
    let place = 0;
    for (;;) {
      let child = 2 * place + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && arrivesBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!arrivesBefore(heap[child]!, last)) break;
      heap[place] = heap[child]!;
      place = child;
    }
    heap[place] = last;
    return first;
  }
}

/** Simultaneous arrivals keep the order in which they were sent. */
function arrivesBefore(a: Heartbeat, b: Heartbeat): boolean {
  return a.at < b.at || (a.at === b.at && a.seq < b.seq);
}

/**
 * Draws one delay after another. Correlated delays use a Gaussian copula: an AR(1) process of standard normal values, each
 * mapped to the delay with the same quantile.
 */
function delays({ delay, correlation }: TraceModel, random: Rng): () => Ms {
  if (correlation === 0) return () => delay.sample(random);
  const innovation = Math.sqrt(1 - correlation * correlation);
  let z = random.normal();
  return () => {
    const current = z;
    z = correlation * z + innovation * random.normal();
    return delay.ofNormal(current);
  };
}

/** Whether the next heartbeat is lost. */
type Losses = () => boolean;

function independentLosses(share: number, random: Rng): Losses {
  return share > 0 ? () => random.float() < share : () => false;
}

/** @param count of heartbeats to generate */
function burstLosses(bursts: Bursts | undefined, count: number, random: Rng): Losses {
  if (bursts === undefined) return () => false;
  return bursts.kind === 'gilbert' ? gilbertLosses(bursts, random) : listedLosses(bursts, count, random);
}

function gilbertLosses({ enter, leave }: Bursts & { kind: 'gilbert' }, random: Rng): Losses {
  // start in the stationary distribution
  let bad = random.float() < enter / (enter + leave);
  return () => {
    const lost = bad;
    bad = random.float() < (bad ? 1 - leave : enter);
    return lost;
  };
}

function listedLosses(
  { lengths: all, per }: Bursts & { kind: 'listed' },
  count: number,
  random: Rng,
): Losses {
  const chosen = chooseEvenly(all, Math.round((all.length * count) / per), random.fork('lengths'));
  const lengths = random.fork('order').shuffled(chosen);
  const lost = sum(lengths);
  // Each burst starts after a different number of delivered heartbeats, so no two bursts touch.
  const deliveredBefore = distinctNumbers(lengths.length, count - lost, random.fork('places'));
  let heartbeat = 0;
  let burst = 0;
  let remaining = 0;
  let start = deliveredBefore[0];
  let lostSoFar = 0;
  return () => {
    if (heartbeat++ === start) {
      remaining = lengths[burst]!;
      lostSoFar += remaining;
      burst++;
      start = deliveredBefore[burst] === undefined ? undefined : deliveredBefore[burst]! + lostSoFar;
    }
    return remaining-- > 0;
  };
}

/** Chooses `count` values, with long and short ones in the same proportion as in `all`. */
function chooseEvenly(all: readonly number[], count: number, random: Rng): number[] {
  const sorted = [...all].sort((a, b) => b - a);
  const offset = random.float();
  return Array.from({ length: count }, (_, i) => sorted[Math.floor(((i + offset) * all.length) / count)]!);
}

/** Distinct whole numbers from 1 to `end - 1`, ascending. */
function distinctNumbers(count: number, end: number, random: Rng): number[] {
  const numbers = new Set<number>();
  while (numbers.size < count) numbers.add(1 + random.below(end - 1));
  return [...numbers].sort((a, b) => a - b);
}
