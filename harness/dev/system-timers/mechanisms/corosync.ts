/**
 * Corosync's token circles the ring, and each arrival restarts a node's token timeout. In an idle ring, one node
 * holds the token before each round (totemsrp.c, message_handler_orf_token).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { World } from '../world.ts';

/** @param messagePeriod the time until a message to send ends the hold */
function startRing(world: World, values: SettingValues, nodes: number, messagePeriod: Ms): void {
  const { observer, between, suspect } = world;
  const timeout = values['token']! + (nodes - 2) * values['token_coefficient']!;
  const retransmit = timeout / (values['token_retransmits_before_loss_const']! + 0.2);
  const hold = Math.min(messagePeriod, 0.8 * retransmit - 10);
  let loss = observer.after(timeout, suspect);
  const passToken = (): void =>
    sendPing(world, () => {
      loss.cancel();
      loss = observer.after(timeout, suspect);
      observer.after(hold, passToken);
    });
  observer.after(between(0, hold), passToken);
}

export default [
  { messagePeriod: Number.POSITIVE_INFINITY },
  { messagePeriod: 100, when: 'a node sends a message every 100 ms', warmup: 200 },
].flatMap(({ messagePeriod, ...condition }): SystemTimers[] => [
  {
    ...condition,
    models: ['corosync'],
    otherNodes: 8,
    start: (world, values, nodes) => startRing(world, values, nodes, messagePeriod),
  },
  {
    ...condition,
    models: ['corosync:16-nodes'],
    start: (world, values) => startRing(world, values, 16, messagePeriod),
  },
]);
