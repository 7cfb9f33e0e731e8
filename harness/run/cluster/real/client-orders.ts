/** How the processes of a product's clients get their orders, and when they end. */
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import type { SystemClient } from '../../../catalogue/systems/run/shared/define.ts';

export interface ClientProcess {
  /** When time 0 is. */
  readonly origin: Promise<bigint>;
  /** Whether it should end. */
  readonly isOver: boolean;
  /** Resolves then. */
  readonly over: Promise<void>;
  tell(what: 'ready'): void;
}

/** Call it once. The process ends when `work` has. */
export function takeOrders<O extends { readonly system: string }>(
  work: (client: SystemClient, order: O, me: ClientProcess) => Promise<void>,
): void {
  const origin = Promise.withResolvers<bigint>();
  const over = Promise.withResolvers<void>();
  let isOver = false;
  const me: ClientProcess = {
    origin: origin.promise,
    over: over.promise,
    get isOver() {
      return isOver;
    },
    tell: (what) => void process.send!(what),
  };
  process.on('message', (order: O | { readonly origin: string } | 'end') => {
    if (order === 'end') {
      isOver = true;
      over.resolve();
    } else if ('origin' in order) origin.resolve(BigInt(order.origin));
    else
      void loadSystem(order.system, '.')
        .then(({ system }) => work(checked(system.run!.client!), order, me))
        .then(() => process.exit(0));
  });
}

function checked(client: SystemClient): SystemClient {
  return {
    ...client,
    find: (...given) => promised('find', client.find(...given)),
    write: (...given) => promised('write', client.write(...given)),
    read: (...given) => promised('read', client.read(...given)),
  };
}

/** A write that nobody can wait for would always count as stored. What is wrong ends the trial, and this process with it. */
function promised<T>(name: keyof SystemClient, result: Promise<T>): Promise<T> {
  if (typeof (result as Partial<Promise<T>> | undefined)?.then === 'function') return result;
  process.send!(name);
  return new Promise(() => undefined);
}
