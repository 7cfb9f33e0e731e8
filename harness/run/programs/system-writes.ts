/** Writes to and reads from a real system through its client, whether or not flatline started the cluster. */
import type { Ask, Member, SystemClient } from '../../catalogue/systems/run/shared/define.ts';

/**
 * Creates a writer that keeps using the same node until a write fails. A write that starts while another is
 * pending acts as a new client and looks up a node again, because sticking with an unresponsive leader would
 * only measure the client's timeout.
 * @param find Looks up the node to write to. Each call gets a new number, so that it can start with a
 * different node.
 */
export function createStickyWriter<Target>(
  find: (turn: number) => Promise<Target>,
): (write: (to: Target) => Promise<void>) => Promise<void> {
  let idleTarget: Target | undefined;
  let searches = 0;
  return async (write) => {
    let to = idleTarget;
    idleTarget = undefined;
    to ??= await find(searches++);
    await write(to);
    idleTarget = to;
  };
}

/**
 * Creates a function that writes a number to the cluster.
 * @param askQuickly Sends the requests that look up the node to write to.
 */
export function createSystemWriter(
  client: SystemClient,
  members: readonly Member[],
  ask: Ask,
  askQuickly: Ask = ask,
): (number: number) => Promise<void> {
  const withStickyTarget = createStickyWriter((turn) => client.find(rotateList(members, turn), askQuickly));
  return (number) => withStickyTarget((to) => client.write(number, to, ask));
}

/**
 * Creates a function that reads back all numbers that were written. It reads from the newest leader, or else
 * from the node that a new client would choose, because an existing client may still be using a deposed
 * leader. The search for the newest leader uses `askQuickly`, so that an unresponsive node does not delay the
 * read.
 */
export function createSystemReader(
  client: SystemClient,
  members: readonly Member[],
): (ask: Ask, askQuickly: Ask) => Promise<readonly number[]> {
  let failures = 0;
  return async (ask, askQuickly) => {
    try {
      const rotated = rotateList(members, failures);
      const from = await (client.findNewest?.(rotated, askQuickly) ?? client.find(rotated, ask));
      return await client.read(from, ask);
    } catch (error) {
      failures++;
      throw error;
    }
  };
}

/**
 * Repeats a failed read until it has started with each member once, because the first member may be the one
 * that is down. Rejects with the last error.
 * @param read Calls a reader of `createSystemReader`, which starts with the next member after each failure.
 */
export async function readFromAnyMember<T>(members: readonly Member[], read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (attempt >= members.length) throw error;
    }
  }
}

/** Returns a copy of the list, rotated left by `offset` positions. */
export function rotateList<T>(items: readonly T[], offset: number): T[] {
  const first = offset % items.length;
  return [...items.slice(first), ...items.slice(0, first)];
}
