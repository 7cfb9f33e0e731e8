/** How a product's client writes and reads, whether flatline has started the cluster or somebody else. */
import type { Ask, Member, SystemClient } from '../../catalogue/systems/run/shared/define.ts';

/**
 * A client stays with its member until a write fails. A write that begins while another one waits is that of a new client, which finds its own
 * way: one that stayed with a silent leader would only measure its patience.
 * @param find gets another number each time, so that it can begin with another member
 */
export function staying<Place>(
  find: (turn: number) => Promise<Place>,
): (write: (to: Place) => Promise<void>) => Promise<void> {
  let free: Place | undefined;
  let searches = 0;
  return async (write) => {
    let to = free;
    free = undefined;
    to ??= await find(searches++);
    await write(to);
    free = to;
  };
}

/** @param quickly asks where to write */
export function writesOf(
  client: SystemClient,
  members: readonly Member[],
  ask: Ask,
  quickly: Ask = ask,
): (number: number) => Promise<void> {
  const stay = staying((turn) => client.find(inTurn(members, turn), quickly));
  return (number) => stay((to) => client.write(number, to, ask));
}

/**
 * Reads from the newest leader, or else where a new client would: an old one may still write to a member that the others have replaced.
 * The result takes `quickly` to ask all members, so that a silent one does not delay the read.
 */
export function readsOf(
  client: SystemClient,
  members: readonly Member[],
): (ask: Ask, quickly: Ask) => Promise<readonly number[]> {
  let failures = 0;
  return async (ask, quickly) => {
    try {
      const all = inTurn(members, failures);
      const from = await (client.findNewest?.(all, quickly) ?? client.find(all, ask));
      return await client.read(from, ask);
    } catch (error) {
      failures++;
      throw error;
    }
  };
}

export function inTurn<T>(members: readonly T[], turn: number): T[] {
  const first = turn % members.length;
  return [...members.slice(first), ...members.slice(0, first)];
}
