/** Random numbers by slot of a schedule, so that a fault does not change the random numbers of anything else. */
import type { FaultEvent, Ms, RandomImpairment } from '../../../base/model.ts';
import { type Distribution, parseDistribution } from '../../../base/stats/distributions.ts';
import type { Rng } from '../../../base/stats/random.ts';

/** An upper bound for random times, longer than any trial. */
const NEVER: Ms = 1e13;

/** For each kind of impairment: whether it applies, uniform in [0, 1), and its size, as a standard normal number. */
export type SlotNumbers = Float64Array;

interface Kind {
  readonly name: string;
  readonly law: Distribution;
}

/** The random impairments that a plan has for a link or a node, and which of them are active. */
export class ActiveImpairments {
  readonly #kinds: readonly Kind[];
  #active: { readonly draw: RandomImpairment; readonly kind: number }[] = [];

  /** @param kinds one that may be active several times at once is listed as often */
  constructor(kinds: readonly Kind[]) {
    this.#kinds = kinds;
  }

  /** The same kinds for another link, none of them active. */
  fresh(): ActiveImpairments {
    return new ActiveImpairments(this.#kinds);
  }

  /** Each kind has its own random stream, so that none changes the numbers of another. */
  numbersFrom(random: Rng): SlotNumberSource {
    const names = this.#kinds.map(({ name }) => name);
    return new SlotNumberSource(
      names.map((name, i) => random.fork(name, names.slice(0, i).filter((n) => n === name).length)),
    );
  }

  /** Numbers for each kind, for messages that follow no schedule. */
  numbersNow(random: Rng): SlotNumbers {
    const numbers = new Float64Array(2 * this.#kinds.length);
    for (let i = 0; i < numbers.length; i += 2) {
      numbers[i] = random.float();
      numbers[i + 1] = random.normal();
    }
    return numbers;
  }

  set(draws: readonly RandomImpairment[]): void {
    const free = this.#kinds.map(({ name }) => name as string | undefined);
    this.#active = draws.map((draw) => {
      const kind = free.indexOf(nameOf(draw));
      free[kind] = undefined;
      return { draw, kind };
    });
  }

  /** The total of the random delays. */
  delay(numbers: SlotNumbers): Ms {
    let sum = 0;
    for (const { draw, kind } of this.#active) {
      if (draw.adds === 'delay') sum += this.#sizeOf(draw, kind, numbers) ?? 0;
    }
    return Math.min(NEVER, sum);
  }

  /** For each copy: how much later than the original it arrives. */
  copies(numbers: SlotNumbers): Ms[] {
    return this.#active.flatMap(({ draw, kind }) =>
      draw.adds === 'copy' ? (this.#sizeOf(draw, kind, numbers) ?? []) : [],
    );
  }

  #sizeOf({ share }: RandomImpairment, kind: number, numbers: SlotNumbers): Ms | undefined {
    if (numbers[2 * kind]! >= share) return undefined;
    return Math.min(NEVER, this.#kinds[kind]!.law.ofNormal(numbers[2 * kind + 1]!));
  }
}

/** Gives every slot its numbers for each kind, whether it is active or not. */
export class SlotNumberSource {
  readonly #applies: readonly SlotRandom[];
  readonly #sizes: readonly SlotRandom[];

  /** @param streams one for each kind */
  constructor(streams: readonly Rng[]) {
    this.#applies = streams.map((random) => new SlotRandom(random.fork('applies'), uniform));
    this.#sizes = streams.map((random) => new SlotRandom(random.fork('size'), normal));
  }

  at(slot: number): SlotNumbers {
    const kinds = this.#applies.length;
    const numbers = new Float64Array(2 * kinds);
    for (let kind = 0; kind < kinds; kind++) {
      numbers[2 * kind] = this.#applies[kind]!.at(slot);
      numbers[2 * kind + 1] = this.#sizes[kind]!.at(slot);
    }
    return numbers;
  }
}

/** The random impairments of these fault events; undefined if there are none. */
export function randomImpairments(
  faultEvents: readonly {
    readonly faultEvent: Pick<FaultEvent, 'from' | 'until'>;
    readonly draw: RandomImpairment;
  }[],
): ActiveImpairments | undefined {
  if (faultEvents.length === 0) return undefined;
  const kinds = [...Map.groupBy(faultEvents, ({ draw }) => nameOf(draw)).values()].flatMap((alike) => {
    const most = maxOverlap(alike.map(({ faultEvent }) => faultEvent));
    const { draw } = alike[0]!;
    return Array.from({ length: most }, () => ({ name: nameOf(draw), law: parseDistribution(draw.law) }));
  });
  return new ActiveImpairments(kinds);
}

/** Events that touch count as overlapping. */
function maxOverlap(faultEvents: readonly Pick<FaultEvent, 'from' | 'until'>[]): number {
  const begins = faultEvents.map(({ from }) => from).sort((a, b) => a - b);
  const ends = faultEvents.map(({ until }) => until).sort((a, b) => a - b);
  let most = 0;
  let over = 0;
  begins.forEach((from, i) => {
    while (ends[over]! < from) over++;
    most = Math.max(most, i + 1 - over);
  });
  return most;
}

function nameOf({ adds, share, law }: RandomImpairment): string {
  return `${adds} ${share} ${law}`;
}

/** Slots that share a random stream. Finding a slot takes up to this many steps, and a new stream takes time too. */
const BLOCK_SIZE = 1024;

/** One random number for each slot of a schedule, independent of which slots are used. Fastest in ascending order. */
export class SlotRandom {
  readonly #random: Rng;
  readonly #draw: (random: Rng) => number;
  #block: Rng | undefined;
  #number = 0;
  /** The slot that the stream is at, and the end of its block. */
  #next = 0;
  #end = 0;

  /** @param draw may use any amount of random numbers */
  constructor(random: Rng, draw: (random: Rng) => number) {
    this.#random = random;
    this.#draw = draw;
  }

  at(slot: number): number {
    if (slot !== this.#next || slot === this.#end) this.#seek(slot);
    this.#next = slot + 1;
    return this.#draw(this.#block!);
  }

  #seek(slot: number): void {
    const number = Math.floor(slot / BLOCK_SIZE);
    if (this.#block === undefined || number !== this.#number || slot < this.#next) {
      this.#number = number;
      this.#next = number * BLOCK_SIZE;
      this.#end = this.#next + BLOCK_SIZE;
      this.#block = this.#random.fork(number);
    }
    for (; this.#next < slot; this.#next++) this.#draw(this.#block);
  }
}

export function uniform(random: Rng): number {
  return random.float();
}

export function normal(random: Rng): number {
  return random.normal();
}

/** With mean 1. */
export function exponential(random: Rng): number {
  return random.exponential(1);
}
