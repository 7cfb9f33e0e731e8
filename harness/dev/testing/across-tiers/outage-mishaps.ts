/** A server that refuses a known number of writes after each fault of `flatline outage`. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { OutageResult } from '../../../operations/outage/judge/result.ts';

/** How many writes each fault refuses. Their records take more than a page of 4 kB, and so need new space. */
export const REFUSED_WRITES = 150;

interface TestCluster {
  /** The arguments of `flatline outage` for this cluster. */
  readonly args: readonly string[];
  readonly healCommand: string;
  /** The requests of --break and --heal so far. */
  readonly changes: readonly string[];
}

/** Starts a server that refuses writes after each fault. `onChange` runs during --break and --heal. */
export async function startRefusingCluster(
  onChange: (changes: readonly string[]) => void = () => undefined,
  refusedWrites = REFUSED_WRITES,
): Promise<TestCluster> {
  const changes: string[] = [];
  let toRefuse = 0;
  const server = createServer(({ url }, response) => {
    if (url === '/write') response.statusCode = toRefuse-- > 0 ? 503 : 200;
    else {
      toRefuse = url === '/break' ? refusedWrites : 0;
      changes.push(url!);
      onChange(changes);
    }
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const request = (path: string): string => `"${process.execPath}" -e "fetch('${address}${path}')"`;
  const timing = ['--calm', '300ms', '--pace', '10ms'];
  return {
    args: ['outage', '--write', `${address}/write`, '--break', request('/break'), ...timing],
    healCommand: request('/heal'),
    changes,
  };
}

export function countRefusedWrites(json: string): number[] {
  return (JSON.parse(json) as OutageResult).settings[0]!.tries.map(({ refused }) => refused);
}
