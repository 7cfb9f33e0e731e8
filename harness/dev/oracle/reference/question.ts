/** Reads the question that the reference simulator is asked. All times are milliseconds. */

/** A `flatline run` of one link, with faults and detectors in the syntax of `--fault` and `-d`. */
export interface LinkQuestion {
  readonly interval: number;
  readonly transport: 'oneshot' | 'stream';
  /** Whether the observer pings, and a heartbeat is the reply. */
  readonly roundTrip?: boolean;
  /** Each interval is drawn uniformly, up to this fraction shorter or longer. */
  readonly jitter?: number;
  readonly faults: readonly string[];
  readonly detectors: readonly string[];
}

/** A fault or a detector. Its bare value, as in `loss:2%`, has the key `value`. */
export interface WrittenSpec {
  readonly name: string;
  readonly numbers: Readonly<Record<string, number | undefined>>;
  readonly words: Readonly<Record<string, string | undefined>>;
}

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, '%': 0.01, '': 1 };

/** @example parseSpec('pause:for=2s,node=observer') // numbers: { for: 2000 }, words: { node: 'observer' } */
export function parseSpec(text: string): WrittenSpec {
  const [name = '', list = ''] = text.split(':');
  const numbers: Record<string, number> = {};
  const words: Record<string, string> = {};
  for (const item of list.split(',')) {
    const [key = '', value = ''] = item.includes('=') ? item.split('=') : ['value', item];
    const [, number, unit = ''] = /^([\d.]+)(ms|s|m|h|%|)$/.exec(value) ?? [];
    if (number) numbers[key] = Number(number) * UNITS[unit]!;
    else words[key] = value;
  }
  return { name, numbers, words };
}

/** The systems that suspect a peer after a fixed silence, with the defaults from their own documentation. */
export const FIXED_TIMEOUT_MODELS: Readonly<
  Record<string, { readonly interval: number; readonly timeout: number }>
> = {
  // heartbeat.interval.ms and session.timeout.ms
  'system:kafka': { interval: 3000, timeout: 45_000 },
  'system:kafka:2.8': { interval: 3000, timeout: 10_000 },
  // timers bgp 3 9
  'system:frr:bgp-datacenter': { interval: 3000, timeout: 9000 },
  // RFC 5798: three advertisement intervals, plus (256 − priority) / 256 of one, at priority 100
  'system:keepalived': { interval: 1000, timeout: 3000 + (1000 * 156) / 256 },
};

/** Reads a detector. A model becomes the fixed timeout that it is. */
export function parseDetector(text: string): WrittenSpec {
  const model = FIXED_TIMEOUT_MODELS[text];
  return model ? { name: 'fixed', numbers: { value: model.timeout }, words: {} } : parseSpec(text);
}

/** Returns a uniform random number in [0, 1). */
export type UniformRandom = () => number;

export function createUniformRandom(seed: number): UniformRandom {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return () => {
    state = (state + 0x9e3779b9) | 0;
    let x = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
    x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
    return ((x ^ (x >>> 16)) >>> 0) / 2 ** 32;
  };
}
