/**
 * Parameters that change a protocol's traffic, such as batching and jitter. Every protocol accepts them, as
 * in `push:batch=50ms`.
 */
import * as z from 'zod';
import type { Ms } from '../../base/model/cluster.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { ParamSchema } from '../../base/util/params.ts';
import { percent, positiveDuration } from '../../base/util/unit-schemas.ts';
import {
  APPLICATION_MESSAGE_KIND,
  type Handlers,
  type NodeNumber,
  type Pattern,
  type PatternNode,
} from './define.ts';
import { createStubNode } from './idle-node.ts';

interface TrafficParam<V> {
  readonly value: z.ZodType<V>;
  /** What a protocol must do for this parameter to have an effect, such as sending at fixed intervals. */
  readonly needs?: keyof PatternTraits;
  /**
   * Applies the parameter by starting the protocol on a wrapper around `node`, which intercepts timers or
   * messages.
   */
  wrap(value: V, node: PatternNode, create: (node: PatternNode) => Handlers): Handlers;
}

/** A message that is waiting to be batched with other messages to the same node. */
interface BatchedMessage {
  readonly kind: string;
  readonly payload: unknown;
  readonly bytes: number;
}

const PART_BYTES = 4;

const application: TrafficParam<number> = {
  value: z
    .number()
    .positive()
    .max(1000)
    .describe(
      'Application messages per second that each node sends to random nodes. Each counts as a heartbeat, so a node skips a heartbeat to a peer that it has just sent a message to.',
    ),
  needs: 'sendsBareHeartbeats',
  wrap(rate, node, create) {
    const sentAt = new Float64Array(node.size).fill(Number.NEGATIVE_INFINITY);
    const handlers = create(
      withNodeOverrides(node, {
        send(to, kind, payload, bytes) {
          const isHeartbeat = payload === undefined;
          if (!isHeartbeat || node.now() - sentAt[to]! > node.interval / 2)
            node.send(to, kind, payload, bytes);
        },
      }),
    );
    node.every(1000 / rate, () => {
      const peer = (node.self + 1 + Math.floor(node.random() * (node.size - 1))) % node.size;
      sentAt[peer] = node.now();
      node.send(peer, APPLICATION_MESSAGE_KIND);
    });
    return { ...handlers, [APPLICATION_MESSAGE_KIND]: (from) => node.heard(from) };
  },
};

const batch: TrafficParam<Ms> = {
  value: positiveDuration.describe(
    'How long a message waits to share a packet with other messages to the same node. Longer: fewer packets, but higher latency.',
  ),
  wrap(maxWait, node, create) {
    const waiting = new Map<NodeNumber, BatchedMessage[]>();
    const flush = (to: NodeNumber): void => {
      const parts = waiting.get(to)!;
      waiting.delete(to);
      const [only, ...others] = parts as [BatchedMessage, ...BatchedMessage[]];
      if (others.length === 0) node.send(to, only.kind, only.payload, only.bytes);
      else
        node.send(
          to,
          'batch',
          parts,
          sumBy(parts, ({ bytes }) => PART_BYTES + bytes),
        );
    };
    const handlers = create(
      withNodeOverrides(node, {
        send(to, kind, payload, bytes = 0) {
          const parts = waiting.get(to);
          if (parts) parts.push({ kind, payload, bytes });
          else {
            waiting.set(to, [{ kind, payload, bytes }]);
            node.after(maxWait, () => flush(to));
          }
        },
      }),
    );
    return {
      ...handlers,
      batch(from, parts: readonly BatchedMessage[]) {
        for (const { kind, payload } of parts) handlers[kind]?.(from, payload as never);
      },
    };
  },
};

const jitter: TrafficParam<number> = {
  value: percent.describe(
    'Delays each heartbeat by a random time of up to this fraction of the interval, so that nodes that started together do not send at the same moment. Higher: lower traffic peaks, but less regular heartbeats.',
  ),
  needs: 'repeats',
  wrap: (fraction, node, create) =>
    create(
      withNodeOverrides(node, {
        every(interval, call) {
          node.every(interval, () => node.after(fraction * interval * node.random(), call));
        },
      }),
    ),
};

const together: TrafficParam<boolean> = {
  value: z
    .boolean()
    .describe(
      'Make all nodes send at the same time, as after a simultaneous start. By default, each node starts at a random point in the interval.',
    ),
  needs: 'repeats',
  wrap: (isTogether, node, create) =>
    create(
      withNodeOverrides(
        node,
        isTogether && {
          every(interval, call) {
            const next = (): void => {
              node.after(interval - (node.now() % interval), next);
              call();
            };
            node.after(interval - (node.now() % interval), next);
          },
        },
      ),
    ),
};

const interval: TrafficParam<Ms> = {
  value: positiveDuration.describe(
    'The heartbeat interval of this protocol (default: the scenario’s interval). Use it to compare protocols at equal traffic.',
  ),
  wrap: (patternInterval, node, create) => create(withNodeOverrides(node, { interval: patternInterval })),
};

/**
 * The number of intervals without a missed heartbeat after which the `stretch` parameter starts to lengthen
 * the interval. The value is a judgement call: a larger one saves fewer messages.
 */
const STABLE_AFTER_INTERVALS = 20;

const stretch: TrafficParam<number> = {
  value: z
    .int()
    .min(1)
    .max(10)
    .describe(
      'Factor by which the interval grows while heartbeats arrive regularly. Higher: fewer messages, but timeouts must be longer.',
    ),
  needs: 'repeats',
  wrap(factor, node, create) {
    const heardAt = new Float64Array(node.size).fill(Number.NaN);
    let lastMissAt = node.now();
    const isStable = (): boolean => node.now() - lastMissAt > STABLE_AFTER_INTERVALS * node.interval;
    return create(
      withNodeOverrides(node, {
        every(interval, call) {
          let skipsLeft = 0;
          node.every(interval, () => {
            if (skipsLeft > 0 && isStable()) {
              skipsLeft--;
              return;
            }
            skipsLeft = factor - 1;
            call();
          });
        },
        heard(peer, beat) {
          // A gap this long means a missed heartbeat, even if the peer sends at the fully stretched interval.
          if (node.now() - heardAt[peer]! > 1.5 * factor * node.interval) lastMissAt = node.now();
          heardAt[peer] = node.now();
          node.heard(peer, beat);
        },
      }),
    );
  },
};

/**
 * The traffic parameters that every protocol accepts. Each wraps the protocol together with the wrappers
 * listed before it. `application` comes after `batch` and `jitter`, so application messages are not delayed
 * by them.
 */
export const trafficParams = { batch, jitter, stretch, together, application, interval };

/**
 * The properties of a protocol that decide whether a traffic parameter, such as `jitter`, has any effect on
 * it.
 */
interface PatternTraits {
  /** Whether the protocol sends at fixed intervals. */
  readonly repeats: boolean;
  /** Whether the protocol sends heartbeats without a payload, which any other message can replace. */
  readonly sendsBareHeartbeats: boolean;
}

const NO_EFFECT_REASONS = {
  repeats: 'it does not send at fixed intervals',
  sendsBareHeartbeats: 'its messages carry data, so application messages cannot replace them',
} as const satisfies Record<keyof PatternTraits, string>;

/** Returns a message for each traffic parameter in `params` that has no effect on the protocol. */
export function describeIneffectiveTrafficParams(
  pattern: Pattern,
  params: Readonly<Record<string, unknown>>,
): string[] {
  const used = Object.entries(
    trafficParams as unknown as Readonly<Record<string, TrafficParam<unknown>>>,
  ).filter(([name, { needs }]) => needs && params[name] !== undefined);
  if (used.length === 0) return [];
  const traits = detectTraits(pattern, params);
  return used.flatMap(([name, { needs }]) =>
    traits[needs!] ? [] : [`${name} has no effect on ${pattern.name}: ${NO_EFFECT_REASONS[needs!]}`],
  );
}

/**
 * Finds out whether a protocol sends at fixed intervals, and whether it sends heartbeats without a payload.
 * To do so, it starts the protocol on a stub node and fires each timer once.
 */
function detectTraits(pattern: Pattern, params: Readonly<Record<string, unknown>>): PatternTraits {
  const traits = { repeats: false, sendsBareHeartbeats: false };
  const timers: (() => void)[] = [];
  const node: PatternNode = {
    ...createStubNode({ size: 4, interval: 1000 }),
    after(_, call) {
      timers.push(call);
      return () => undefined;
    },
    timer: (call) => ({ set: () => void timers.push(call), stop: () => undefined }),
    every(_, call) {
      traits.repeats = true;
      timers.push(call);
    },
    send(_, __, payload) {
      if (payload === undefined) traits.sendsBareHeartbeats = true;
    },
  };
  const patternParams = Object.entries(params).filter(([name]) => !Object.hasOwn(trafficParams, name));
  try {
    pattern.create(Object.fromEntries(patternParams), node);
    for (const call of [...timers]) call();
  } catch {
    // Errors in the protocol are ignored here, because the trial reports them with their source location.
    return { repeats: true, sendsBareHeartbeats: true };
  }
  return traits;
}

/** Returns a node that delegates to `node`, except for the methods and properties in `changes`. */
export function withNodeOverrides(node: PatternNode, changes: Partial<PatternNode> | false): PatternNode {
  return {
    self: node.self,
    size: node.size,
    interval: node.interval,
    incarnation: node.incarnation,
    now: () => node.now(),
    random: () => node.random(),
    after: (delay, call) => node.after(delay, call),
    timer: (call) => node.timer(call),
    every: (interval, call) => node.every(interval, call),
    send: (to, kind, payload, bytes) => node.send(to, kind, payload, bytes),
    heard: (peer, beat) => node.heard(peer, beat),
    think: (peer, state) => node.think(peer, state),
    ...changes,
  };
}

/** Adds the traffic parameters, such as `batch` and `jitter`, to a protocol. */
export function withTrafficParams(pattern: Pattern): Pattern {
  const trafficEntries = Object.entries(
    trafficParams as unknown as Readonly<Record<string, TrafficParam<unknown>>>,
  );
  const clash = trafficEntries.find(([name]) => Object.hasOwn(pattern.params.shape, name));
  if (clash)
    throw new Error(
      `the parameter name "${clash[0]}" is reserved for a parameter that every protocol has; rename the parameter`,
    );
  const shape = Object.fromEntries(trafficEntries.map(([name, { value }]) => [name, value.optional()]));
  return {
    ...pattern,
    params: pattern.params.safeExtend(shape) as unknown as ParamSchema,
    create(params, node) {
      const wrapped = trafficEntries.reduce(
        (create, [name, { wrap }]) => {
          const value = params[name];
          return value === undefined ? create : (inner: PatternNode) => wrap(value, inner, create);
        },
        (inner: PatternNode) => pattern.create(params, inner),
      );
      return wrapped(node);
    },
  };
}
