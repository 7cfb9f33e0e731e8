/**
 * Corosync's token circles the ring, and each arrival restarts a node's token timeout. In an idle ring, one node
 * holds the token before each round (totemsrp.c, message_handler_orf_token). Below it, each end of a knet link drops
 * the token while its own pings say that the link is down (threads_heartbeat.c, threads_rx.c).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

type Process = World['observer'];

const PONGS_TO_COME_UP = 3;

/** Returns a function that says whether this end takes the link to be up. */
function startKnet({ now }: World, own: Process, other: Process, tokenTimeout: Ms): () => boolean {
  let pongs = PONGS_TO_COME_UP;
  let lastPong: Ms | undefined;
  const check = (): void => {
    if (lastPong === undefined || now() - lastPong < tokenTimeout / 2) return;
    pongs = 0;
    lastPong = undefined;
  };
  own.every(tokenTimeout / 4, () => {
    const sentAt = now();
    check();
    other.receive(() =>
      own.receive(() => {
        check();
        lastPong = now();
        if (now() - sentAt <= tokenTimeout / 2) pongs++;
      }),
    );
  });
  return () => {
    check();
    return pongs >= PONGS_TO_COME_UP;
  };
}

interface Ring {
  /** The time until a message to send ends the hold. */
  readonly messagePeriod: Ms;
  readonly usesKnet: boolean;
}

function startRing(
  world: World,
  values: SettingValues,
  nodes: number,
  { messagePeriod, usesKnet }: Ring,
): void {
  const { observer, peer, between, suspect } = world;
  const timeout = values['token']! + (nodes - 2) * values['token_coefficient']!;
  const retransmit = timeout / (values['token_retransmits_before_loss_const']! + 0.2);
  const hold = Math.min(messagePeriod, 0.8 * retransmit - 10);
  const ends = usesKnet
    ? [startKnet(world, observer, peer, timeout), startKnet(world, peer, observer, timeout)]
    : [];
  const isUp = (): boolean => ends.every((isEndUp) => isEndUp());
  let loss = observer.after(timeout, suspect);
  const crossHops = (count: number, then: () => void): void =>
    count === 0 ? then() : observer.receive(() => crossHops(count - 1, then));
  const passToken = (): void => {
    let isDelivered = false;
    const send = (): void => {
      if (isDelivered) return;
      observer.after(retransmit, send);
      if (!isUp()) return;
      peer.receive(() => {
        if (isDelivered || !isUp()) return;
        isDelivered = true;
        observer.receive(() => {
          loss.cancel();
          loss = observer.after(timeout, suspect);
          observer.after(hold, passToken);
        });
      });
    };
    // The node after the peer is the first to miss the token, so it is the observer.
    crossHops(nodes - 2, send);
  };
  observer.after(between(0, hold), passToken);
}

/** A retransmission close to the token timeout can still find the link up again. */
function retransmitsLate(values: SettingValues, messagePeriod: Ms): boolean {
  return Number.isFinite(messagePeriod) || values['token_retransmits_before_loss_const']! > 4;
}

export default [
  { messagePeriod: Number.POSITIVE_INFINITY, usesKnet: true },
  { messagePeriod: 100, usesKnet: true, when: 'a node sends a message every 100 ms' },
  { messagePeriod: Number.POSITIVE_INFINITY, usesKnet: false, when: 'the transport is udp or udpu' },
].flatMap(({ messagePeriod, usesKnet, ...condition }): SystemTimers[] => [
  {
    ...condition,
    models: ['corosync'],
    otherNodes: 8,
    isPessimisticAt: (values) => usesKnet && retransmitsLate(values, messagePeriod),
    start: (world, values, nodes) => startRing(world, values, nodes, { messagePeriod, usesKnet }),
  },
  {
    ...condition,
    models: ['corosync:16-nodes'],
    // Without knet, the model rounds the hold up to a retransmission, which shows beside sixteen slow hops.
    isPessimisticAt: (values) => !usesKnet || retransmitsLate(values, messagePeriod),
    start: (world, values) => startRing(world, values, 16, { messagePeriod, usesKnet }),
  },
]);
