/**
 * Recognises that the programs of a connection system have settled after their faults: they do again what they did
 * before, and hold nothing that could act later. The rest of the trial would only repeat their heartbeats.
 */
import type { Ms } from '../../../base/model.ts';

// The following numbers are judgement calls.
const STEADY_PROMISES = 2;
/** The rule `one-connection` does not judge a trial that ends sooner after its faults. */
const MIN_CALM_MS: Ms = 10_000;
/** No simple share of an interval, so that the samples do not all meet a heartbeat on its way. */
const SAMPLE_PERIOD_IN_PROMISES = 0.29;
/** Leaves room for one heartbeat more or less, and is below the growth that `no-leak` reports. */
const MAX_TRAFFIC_RATIO = 1.5;

/** What the user's code holds at one end. */
export interface ProgramState {
  readonly timers: number;
  readonly intervals: number;
  /** The longest time for which a pending timer has neither fired nor been refreshed. */
  readonly oldestTimerAge: Ms;
  readonly pendingSends: number;
  /** The total so far. A program that reads a clock may be checking a stale deadline, which needs no timer. */
  readonly clockReads: number;
}

export interface EndState {
  readonly isConnected: boolean;
  /** The total so far of its attempts to connect, and of its reports of up and down. */
  readonly changes: number;
  /** The total so far of its writes. */
  readonly messages: number;
  /** The bytes that each of its sockets has received, by a key that both ends of a connection share. */
  readonly sockets: ReadonlyMap<string, number>;
  /** Undefined for a built-in peer. */
  readonly program: ProgramState | undefined;
}

export interface StateSample {
  readonly at: Ms;
  readonly ends: readonly EndState[];
}

export class SteadyStateWatch {
  readonly samplePeriod: Ms;
  readonly #minLength: Ms;
  readonly #faultsFrom: Ms;
  readonly #faultsUntil: Ms;
  /** The samples before the first fault. */
  readonly #healthy: StateSample[] = [];
  /** The first of the latest samples that all look healthy. */
  #steadySince: StateSample | undefined;

  /** @param promise the interval plus the timeout */
  constructor(faults: readonly { readonly from: Ms; readonly until: Ms }[], promise: Ms) {
    this.samplePeriod = Math.ceil(SAMPLE_PERIOD_IN_PROMISES * promise);
    this.#minLength = STEADY_PROMISES * promise;
    this.#faultsFrom = Math.min(...faults.map(({ from }) => from));
    this.#faultsUntil = Math.max(...faults.map(({ until }) => until));
  }

  /** Takes the next sample, and returns whether the programs have settled. */
  add(sample: StateSample): boolean {
    if (sample.at < this.#faultsFrom) {
      this.#healthy.push(sample);
      return false;
    }
    if (sample.at <= this.#faultsUntil || this.#healthy.length < 2) return false;
    if (!sample.ends.every((end, i) => this.#looksHealthy(end, i))) {
      this.#steadySince = undefined;
      return false;
    }
    if (!this.#steadySince || hasChanged(this.#steadySince, sample)) this.#steadySince = sample;
    const since = this.#steadySince;
    const length = sample.at - since.at;
    if (length < this.#minLength || sample.at - this.#faultsUntil < MIN_CALM_MS) return false;
    return (
      sample.ends.every(({ program }) => !program || program.oldestTimerAge < length) &&
      haveAllConnectionsCarriedData(since, sample) &&
      sample.ends.every((_, i) => this.#hasHealthyTraffic(since, sample, i))
    );
  }

  /** Compares with the lowest healthy counts, so that what only the start needed cannot hide a leak. */
  #looksHealthy(end: EndState, index: number): boolean {
    const before = this.#healthy.map(({ ends }) => ends[index]!);
    const hasSame = (count: (state: EndState) => number): boolean =>
      count(end) === Math.min(...before.map(count));
    return (
      (end.isConnected || before.every(({ isConnected }) => !isConnected)) &&
      !end.program?.pendingSends &&
      hasSame(({ sockets }) => sockets.size) &&
      hasSame(({ program }) => program?.timers ?? 0) &&
      hasSame(({ program }) => program?.intervals ?? 0)
    );
  }

  #hasHealthyTraffic(from: StateSample, until: StateSample, index: number): boolean {
    const before = measureMessageRate(this.#healthy[0]!, this.#healthy.at(-1)!, index);
    const after = measureMessageRate(from, until, index);
    return after <= MAX_TRAFFIC_RATIO * before && before <= MAX_TRAFFIC_RATIO * after;
  }
}

function hasChanged(from: StateSample, until: StateSample): boolean {
  return until.ends.some(({ changes, program }, i) => {
    const earlier = from.ends[i]!;
    return changes !== earlier.changes || program?.clockReads !== earlier.program?.clockReads;
  });
}

/** An open socket may be dead, which only a later timeout of the kernel would show. */
function haveAllConnectionsCarriedData(from: StateSample, until: StateSample): boolean {
  const keys = until.ends.flatMap(({ sockets }) => [...sockets.keys()]);
  const hasCarriedData = (key: string): boolean =>
    until.ends.some(
      ({ sockets }, i) => (sockets.get(key) ?? 0) > (from.ends[i]!.sockets.get(key) ?? Infinity),
    );
  return keys.length > 0 && keys.every(hasCarriedData);
}

function measureMessageRate(from: StateSample, until: StateSample, index: number): number {
  return (until.ends[index]!.messages - from.ends[index]!.messages) / (until.at - from.at);
}
