/** Each member runs a data node and a Sentinel, as people deploy them. */
import type { Ask, Endpoint, Member, ProgramSource, RealSystem, SystemClient } from './shared/define.ts';
import { findNewestLeader, type LeaderView } from './shared/newest-leader.ts';

const DATA = 6379;
const SENTINEL = 26_379;

export function redisSentinel(server: string, install: Omit<ProgramSource, 'program'>): RealSystem {
  return {
    install: { program: server, ...install },
    members: 3,
    start(me, [first]) {
      // the others tell a restarted master to follow the new one, and it keeps that in its file
      const follows = me === first ? [] : [`replicaof ${first!.address} ${DATA}`];
      return [
        {
          command: [server, 'data.conf'],
          files: { 'data.conf': lines('protected-mode no', ...follows) },
          ready: /Ready to accept connections/,
        },
        {
          command: [server, 'sentinel.conf', '--sentinel'],
          files: {
            'sentinel.conf': lines(
              // the only line about a member that is back as what it was before a failover
              'loglevel verbose',
              `sentinel monitor mymaster ${first!.address} ${DATA} 2`,
              'sentinel down-after-milliseconds mymaster 30000',
            ),
          },
          ready: /\+monitor/,
        },
      ];
    },
    // Sentinels find one another by messages every 2 s, and replicas by questions every 10 s
    settle: 12_000,
    leads: [/\+switch-master \S+ \S+ \d+ (?<peer>\S+)/],
    // the old master stays suspected until a replica was made of it
    renews: /\+switch-master \S+ (?<peer>\S+) (?<port>\d+)/,
    blind: { from: /\+tilt\b/, to: /-tilt\b/ },
    client: sentinelClient('mymaster'),
  };
}

/** @param master its name in the files of the Sentinels */
export function sentinelClient(master: string): SystemClient {
  return {
    usual: { name: 'redis-py 8.2', patience: 5000 },
    find: (all, ask) => findMaster(all, ask, master),
    findNewest: (all, ask) => findNewestLeader(all, (member) => viewOf(member, ask, master)),
    async write(number, to, ask) {
      expect(await command(ask, to, `SADD flatline ${number}`), /^:1/);
    },
    async read(from, ask) {
      const reply = expect(await command(ask, from, 'SMEMBERS flatline'), /^[*~]/);
      return Array.from(reply.matchAll(/^\d+$/gm), Number);
    },
  };
}

/** Clients believe the first Sentinel that answers. */
async function findMaster(all: readonly Member[], ask: Ask, name: string): Promise<Endpoint> {
  for (const member of all) {
    const master = await askForMaster(member, ask, name).catch(() => undefined);
    if (master) return master;
  }
  throw new Error('no Sentinel reports a master');
}

async function askForMaster({ address }: Member, ask: Ask, name: string): Promise<Endpoint | undefined> {
  const reply = await command(ask, { address, port: SENTINEL }, `SENTINEL get-master-addr-by-name ${name}`);
  const [, master, port] = /^\*2\r\n\$\d+\r\n(\S+)\r\n\$\d+\r\n(\d+)/.exec(reply) ?? [];
  return master === undefined ? undefined : { address: master, port: Number(port) };
}

/** During a failover, `SENTINEL MASTER` already has the new epoch but still the old address. So the address is asked for afterwards. */
async function viewOf(member: Member, ask: Ask, name: string): Promise<LeaderView | undefined> {
  const reply = await command(ask, { address: member.address, port: SENTINEL }, `SENTINEL MASTER ${name}`);
  const [, epoch] = /\nconfig-epoch\r\n\$\d+\r\n(\d+)/.exec(expect(reply, /^\*/)) ?? [];
  const leader = await askForMaster(member, ask, name);
  return leader && { leader, epoch: Number(epoch ?? 0) };
}

async function command(ask: Ask, to: Endpoint, text: string): Promise<string> {
  return new TextDecoder().decode(await ask(to, `${text}\r\n`, isWhole));
}

/** One line, or two more for each element of a list. */
function isWhole(answer: Uint8Array): boolean {
  const text = new TextDecoder().decode(answer);
  const [, elements] = /^[*~](\d+)/.exec(text) ?? [];
  return text.split('\r\n').length > 1 + 2 * Number(elements ?? 0);
}

function expect(reply: string, wanted: RegExp): string {
  if (!wanted.test(reply)) throw new Error(reply.split('\r\n')[0] || 'no response');
  return reply;
}

function lines(...all: string[]): string {
  return `${all.join('\n')}\n`;
}
