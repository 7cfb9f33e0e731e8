/**
 * A fake HTTP store for tests of `flatline outage`. Each test scripts how the store behaves after a fault.
 */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Ms } from '../../base/model/cluster.ts';

interface StoreState {
  /** The time since the last fault, or undefined before the first fault. */
  readonly sinceFault: Ms | undefined;
  readonly faults: number;
  readonly isHealed: boolean;
  readonly seq: number;
}

export interface FakeStoreBehaviour {
  /**
   * Returns the HTTP status for a write. `discard` acknowledges the write without storing it, and `hang`
   * never responds.
   */
  answer(state: StoreState): number | 'discard' | 'hang';
  /** Changes the stored writes when the fault strikes. */
  atFault?(stored: number[]): void;
  isReadable?(state: StoreState): boolean;
  /** Returns the response to a read (default: all stored writes, one per line). */
  print?(stored: readonly number[]): string;
}

export interface FakeOutageStore {
  /** The value for `flatline outage --write`. */
  readonly write: string;
  /** The shell command for `flatline outage --break`. */
  readonly break: string;
  /** The shell command for `flatline outage --heal`. */
  readonly heal: string;
  /** The shell command for `flatline outage --read`. */
  readonly read: string;
  readonly faults: () => number;
  close(): void;
}

/** Returns an `answer` function that refuses writes for `time` after each fault. */
export function refuseWritesAfterFault(time: Ms): FakeStoreBehaviour['answer'] {
  return ({ sinceFault }) => (sinceFault !== undefined && sinceFault < time ? 503 : 201);
}

export async function startFakeOutageStore(behaviour: FakeStoreBehaviour): Promise<FakeOutageStore> {
  const stored: number[] = [];
  let faultAt: Ms | undefined;
  let faults = 0;
  let isHealed = false;
  const server = createServer(({ url = '' }, response) => {
    const [, action, number] = url.split('/');
    const sinceFault = faultAt === undefined ? undefined : performance.now() - faultAt;
    const state: StoreState = { sinceFault, faults, isHealed, seq: Number(number) };
    if (action === 'write') {
      const answer = behaviour.answer(state);
      if (answer === 'hang') return;
      if (answer !== 'discard' && answer < 400) stored.push(state.seq);
      response.writeHead(answer === 'discard' ? 201 : answer, { location: '/login?session=hidden' });
    } else if (action === 'read') {
      response.statusCode = behaviour.isReadable?.(state) === false ? 503 : 200;
      response.write(behaviour.print?.(stored) ?? stored.join('\n'));
    } else if (action === 'break') {
      faultAt = performance.now();
      faults++;
      isHealed = false;
      behaviour.atFault?.(stored);
    } else if (action === 'heal') isHealed = true;
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const command = (action: string): string =>
    `"${process.execPath}" -e "http.get('${address}/${action}', (r) => r.statusCode === 200 ? r.pipe(process.stdout) : process.exit(1))"`;
  return {
    write: `POST ${address}/write/{n}`,
    break: command('break'),
    heal: command('heal'),
    read: command('read'),
    faults: () => faults,
    close() {
      server.closeAllConnections();
      server.close();
    },
  };
}
