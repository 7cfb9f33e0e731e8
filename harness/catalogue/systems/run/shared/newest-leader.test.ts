import { describe, expect, test } from 'vitest';
import { createSystemReader } from '../../../../run/programs/system-writes.ts';
import { realMongodbSystem } from '../mongodb.ts';
import { realPatroniSystem } from '../patroni.ts';
import { createSentinelClient } from '../redis-sentinel.ts';
import { encodeInt } from './big-endian.ts';
import type { Ask, Endpoint, Member, SystemClient } from './define.ts';

const members: Member[] = ['n1', 'n2', 'n3'].map((name, i) => ({
  number: i + 1,
  name,
  address: name,
  folder: '',
}));

type Server = (request: string) => string | Uint8Array;

/**
 * Returns an `Ask` that sends requests to these fake servers. A node without a server refuses the connection.
 */
function askOf(servers: Readonly<Record<string, Server>>): Ask {
  const ask = async ({ address }: Endpoint, request: string | Uint8Array): Promise<Uint8Array> => {
    const server = servers[address];
    if (!server) throw new Error('connection refused');
    const answer = server(String(request));
    return typeof answer === 'string' ? new TextEncoder().encode(answer) : answer;
  };
  return ask as Ask;
}

async function newest(client: SystemClient, servers: Readonly<Record<string, Server>>): Promise<string> {
  return (await client.findNewest!(members, askOf(servers))).address;
}

describe('Redis Sentinel', () => {
  const client = createSentinelClient('mymaster');
  const list = (...words: string[]): string =>
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
  /**
   * Creates a fake Sentinel. Its reply to `SENTINEL MASTER` always names the original master, as a real
   * Sentinel's does until a failover has ended.
   */
  const sentinel =
    (master: string, epoch: number, ...stored: string[]): Server =>
    (request) => {
      if (request.startsWith('SMEMBERS')) return list(...stored);
      if (request.startsWith('SENTINEL MASTER')) return list('ip', 'n1', 'config-epoch', String(epoch));
      return list(master, '6379');
    };

  test('writes are read from the master of the newest epoch, not from the one that the first Sentinel names', async () => {
    const ask = askOf({
      n1: sentinel('n1', 9, '1', '2'),
      n2: sentinel('n1', 9),
      n3: sentinel('n3', 10, '1'),
    });
    expect((await client.find(members, ask)).address).toBe('n1');
    expect(await createSystemReader(client, members)(ask, ask)).toEqual([1]);
  });

  test('one Sentinel may be down, but a minority cannot say who leads', async () => {
    expect(await newest(client, { n2: sentinel('n1', 0), n3: sentinel('n2', 1) })).toBe('n2');
    await expect(newest(client, { n1: sentinel('n1', 0) })).rejects.toThrow('connection refused');
  });

  test('the error of a Sentinel is passed on', async () => {
    const locked: Server = () => '-NOAUTH Authentication required.\r\n';
    await expect(newest(client, { n1: locked, n2: locked, n3: locked })).rejects.toThrow('NOAUTH');
  });
});

describe('MongoDB', () => {
  const primary =
    (term: number): Server =>
    () =>
      Uint8Array.from([
        7,
        ...new TextEncoder().encode('electionId\0'),
        ...encodeInt(0x7fffffff),
        ...encodeInt(term, 8),
      ]);
  const secondary: Server = () => '\u0002primary\0';

  test('of two primaries, the one with the later election term counts', async () => {
    expect(
      await newest(realMongodbSystem.client!, { n1: primary(127), n2: secondary, n3: primary(130) }),
    ).toBe('n3');
  });

  test('nothing is read during an election', async () => {
    await expect(newest(realMongodbSystem.client!, { n2: secondary, n3: secondary })).rejects.toThrow(
      'no node reports',
    );
  });
});

test('of two Patroni primaries, the one with the later timeline counts', async () => {
  const member =
    (status: number, timeline: number): Server =>
    () =>
      `HTTP/1.0 ${status} \r\n\r\n{"state": "running", "timeline": ${timeline}}`;
  expect(
    await newest(realPatroniSystem.client!, { n1: member(200, 1), n2: member(503, 2), n3: member(200, 2) }),
  ).toBe('n3');
});
