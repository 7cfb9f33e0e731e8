/** What makes heartbeats cheaper or dearer. Every pattern takes these parameters, as in `push:batch=50ms`. */
import * as z from 'zod';
import type { Ms } from '../../base/model.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import type { ParamSchema } from '../../base/util/params.ts';
import { percent, positiveDuration } from '../../base/util/units.ts';
import { APPLICATION, type Handlers, type NodeNumber, type Pattern, type PatternNode } from './define.ts';
import { idleNode } from './idle-node.ts';

interface Saving<V> {
  readonly value: z.ZodType<V>;
  /** What a pattern must do so that it has an effect. */
  readonly needs?: keyof Habits;
  /** Changes what the pattern sees of its node, and what its node does with messages. */
  wrap(value: V, node: PatternNode, create: (node: PatternNode) => Handlers): Handlers;
}

/** A message that waits for others to the same node. */
interface Part {
  readonly kind: string;
  readonly payload: unknown;
  readonly bytes: number;
}

const PART_BYTES = 4;

const application: Saving<number> = {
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
      changed(node, {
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
      node.send(peer, APPLICATION);
    });
    return { ...handlers, [APPLICATION]: (from) => node.heard(from) };
  },
};

const batch: Saving<Ms> = {
  value: positiveDuration.describe(
    'How long a message waits to share a packet with other messages to the same node. Longer: fewer packets, but higher latency.',
  ),
  wrap(longest, node, create) {
    const waiting = new Map<NodeNumber, Part[]>();
    const flush = (to: NodeNumber): void => {
      const parts = waiting.get(to)!;
      waiting.delete(to);
      const [only, ...others] = parts as [Part, ...Part[]];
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
      changed(node, {
        send(to, kind, payload, bytes = 0) {
          const parts = waiting.get(to);
          if (parts) parts.push({ kind, payload, bytes });
          else {
            waiting.set(to, [{ kind, payload, bytes }]);
            node.after(longest, () => flush(to));
          }
        },
      }),
    );
    return {
      ...handlers,
      batch(from, parts: readonly Part[]) {
        for (const { kind, payload } of parts) handlers[kind]?.(from, payload as never);
      },
    };
  },
};

const jitter: Saving<number> = {
  value: percent.describe(
    'Delays each heartbeat by a random time of up to this fraction of the interval, so that nodes that started together do not send at the same moment. Higher: lower traffic peaks, but less regular heartbeats.',
  ),
  needs: 'repeats',
  wrap: (share, node, create) =>
    create(
      changed(node, {
        every(interval, call) {
          node.every(interval, () => node.after(share * interval * node.random(), call));
        },
      }),
    ),
};

const together: Saving<boolean> = {
  value: z
    .boolean()
    .describe(
      'Make all nodes send at the same time, as after a simultaneous start. By default, each node starts at a random point in the interval.',
    ),
  needs: 'repeats',
  wrap: (isTogether, node, create) =>
    create(
      changed(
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

const interval: Saving<Ms> = {
  value: positiveDuration.describe(
    'The heartbeat interval of this protocol (default: the scenario’s interval). Use it to compare protocols at equal traffic.',
  ),
  wrap: (own, node, create) => create(changed(node, { interval: own })),
};

/** So many regular intervals make a calm network. */
const CALM = 20;

const stretch: Saving<number> = {
  value: z
    .int()
    .min(1)
    .max(10)
    .describe(
      'Factor by which the interval grows while heartbeats arrive regularly. Higher: fewer messages, but timeouts must be longer.',
    ),
  needs: 'repeats',
  wrap(most, node, create) {
    const heardAt = new Float64Array(node.size).fill(Number.NaN);
    let disturbed = node.now();
    const isCalm = (): boolean => node.now() - disturbed > CALM * node.interval;
    return create(
      changed(node, {
        every(interval, call) {
          let left = 0;
          node.every(interval, () => {
            if (left > 0 && isCalm()) {
              left--;
              return;
            }
            left = most - 1;
            call();
          });
        },
        heard(peer, beat) {
          // a gap in which a heartbeat is missing, even if the peer has the longest interval
          if (node.now() - heardAt[peer]! > 1.5 * most * node.interval) disturbed = node.now();
          heardAt[peer] = node.now();
          node.heard(peer, beat);
        },
      }),
    );
  },
};

/** From the inside out. Application messages wait for nothing, and have a rhythm of their own. */
export const savings = { batch, jitter, stretch, together, application, interval };

/** What a pattern does, as far as savings depend on it. */
interface Habits {
  /** It sends at fixed intervals. */
  readonly repeats: boolean;
  /** It sends heartbeats that carry no data, so any other message can replace them. */
  readonly sendsBareHeartbeats: boolean;
}

const WHY = {
  repeats: 'it does not send at fixed intervals',
  sendsBareHeartbeats: 'its messages carry data, so application messages cannot replace them',
} as const satisfies Record<keyof Habits, string>;

/** Why some of these settings have no effect on a pattern. */
export function uselessSavings(pattern: Pattern, params: Readonly<Record<string, unknown>>): string[] {
  const used = Object.entries(savings as unknown as Readonly<Record<string, Saving<unknown>>>).filter(
    ([name, { needs }]) => needs && params[name] !== undefined,
  );
  if (used.length === 0) return [];
  const habits = habitsOf(pattern, params);
  return used.flatMap(([name, { needs }]) =>
    habits[needs!] ? [] : [`${name} has no effect on ${pattern.name}: ${WHY[needs!]}`],
  );
}

/** Starts one node of the pattern without savings, and calls each of its timers once. */
function habitsOf(pattern: Pattern, params: Readonly<Record<string, unknown>>): Habits {
  const habits = { repeats: false, sendsBareHeartbeats: false };
  const timers: (() => void)[] = [];
  const node: PatternNode = {
    ...idleNode({ size: 4, interval: 1000 }),
    after(_, call) {
      timers.push(call);
      return () => undefined;
    },
    timer: (call) => ({ set: () => void timers.push(call), stop: () => undefined }),
    every(_, call) {
      habits.repeats = true;
      timers.push(call);
    },
    send(_, __, payload) {
      if (payload === undefined) habits.sendsBareHeartbeats = true;
    },
  };
  const own = Object.entries(params).filter(([name]) => !Object.hasOwn(savings, name));
  try {
    pattern.create(Object.fromEntries(own), node);
    for (const call of [...timers]) call();
  } catch {
    // the run reports it, with its place
    return { repeats: true, sendsBareHeartbeats: true };
  }
  return habits;
}

/** The same node, except for some methods. */
export function changed(node: PatternNode, changes: Partial<PatternNode> | false): PatternNode {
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

/** Adds the parameters of all savings to a pattern. */
export function withSavings(pattern: Pattern): Pattern {
  const all = Object.entries(savings as unknown as Readonly<Record<string, Saving<unknown>>>);
  const taken = all.find(([name]) => Object.hasOwn(pattern.params.shape, name));
  if (taken)
    throw new Error(
      `the parameter name "${taken[0]}" is reserved for a parameter that every protocol has; rename the parameter`,
    );
  const shape = Object.fromEntries(all.map(([name, { value }]) => [name, value.optional()]));
  return {
    ...pattern,
    params: pattern.params.safeExtend(shape) as unknown as ParamSchema,
    create(params, node) {
      const wrapped = all.reduce(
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
