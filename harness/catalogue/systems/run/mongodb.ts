import { intAt } from './shared/big-endian.ts';
import type { Ask, Endpoint, Member, RealSystem } from './shared/define.ts';
import { findNewestLeader, type LeaderView } from './shared/newest-leader.ts';

const PORT = 27_017;

export const mongodb: RealSystem = {
  install: { program: 'mongod', version: '8.3.7', oldest: '4.4', conda: 'mongodb', megabytes: 135 },
  members: 3,
  start: () => [
    {
      command: [
        'mongod',
        '--replSet',
        'flatline',
        '--bind_ip_all',
        '--dbpath',
        '.',
        '--nounixsocket',
        '--wiredTigerCacheSizeGB',
        '0.25',
      ],
      ready: /Waiting for connections/,
    },
  ],
  /** The settings are no file, but part of the replica set. */
  async form(all, values, ask) {
    const members = all.map(({ number, address }) => ({ _id: number, host: `${address}:${PORT}` }));
    const settings = { electionTimeoutMillis: values['settings.electionTimeoutMillis'] };
    const to = { address: all[0]!.address, port: PORT };
    await command(ask, to, { replSetInitiate: { _id: 'flatline', members, settings }, $db: 'admin' });
  },
  settle: 15_000,
  leads: [
    /"Member is in new state".*"hostAndPort":"(?<peer>[^"]+)".*"newState":"PRIMARY"/,
    /"Transition to primary complete/,
  ],
  client: {
    usual: { name: 'PyMongo 4.20', patience: 20_000 },
    async find(all, ask) {
      for (const { address } of all) {
        const reply = await command(ask, { address, port: PORT }, { hello: 1, $db: 'admin' }).catch(() => '');
        const [primary, port] = textIn(reply, 'primary')?.split(':') ?? [];
        if (primary !== undefined) return { address: primary, port: Number(port) };
      }
      throw new Error('no member reports a primary');
    },
    findNewest: (all, ask) => findNewestLeader(all, (member) => viewOf(member, ask)),
    async write(number, to, ask) {
      const documents = [{ _id: `write ${number};` }];
      await command(ask, to, {
        insert: 'writes',
        documents,
        writeConcern: { w: 'majority' },
        $db: 'flatline',
      });
    },
    async read(from, ask) {
      const all = { find: 'writes', batchSize: 1_000_000, $db: 'flatline' };
      return Array.from((await command(ask, from, all)).matchAll(/write (\d+);/g), ([, number]) =>
        Number(number),
      );
    },
  },
};

/** Only a primary has an `electionId`: an ObjectId of 12 bytes that ends with its election term. */
async function viewOf({ address }: Member, ask: Ask): Promise<LeaderView | undefined> {
  const leader = { address, port: PORT };
  const answer = await send(ask, leader, { hello: 1, $db: 'admin' });
  const label = '\u0007electionId\0';
  const found = new TextDecoder('latin1').decode(answer).indexOf(label);
  return found < 0 ? undefined : { leader, epoch: intAt(answer, found + label.length + 8) };
}

/** Sends a command without MongoDB's driver. */
function send(ask: Ask, to: Endpoint, what: object): Promise<Uint8Array> {
  const message = [...int(0), 0, ...bson(what)];
  const header = [message.length + 16, 1, 0, 2013].flatMap(int);
  return ask(to, Uint8Array.from([...header, ...message]), isWhole);
}

/** The texts in an answer can be read as they are. */
async function command(ask: Ask, to: Endpoint, what: object): Promise<string> {
  const reply = new TextDecoder('latin1').decode(await send(ask, to, what));
  const problem = textIn(reply, 'errmsg');
  if (problem !== undefined) throw new Error(problem);
  return reply;
}

/** Its type and its name stand before a text, and the length in four bytes. */
function textIn(reply: string, name: string): string | undefined {
  const label = `\u0002${name}\0`;
  const found = reply.indexOf(label);
  const from = found + label.length + 4;
  return found < 0 ? undefined : reply.slice(from, reply.indexOf('\0', from));
}

/** A message begins with its length. */
function isWhole(answer: Uint8Array): boolean {
  const { buffer, byteOffset, length } = answer;
  return length >= 4 && length >= new DataView(buffer, byteOffset).getInt32(0, true);
}

type Field = string | number | object | undefined;

/** Enough of BSON for whole numbers, texts, objects and lists. */
function bson(value: object): number[] {
  const fields = Object.entries(value as Record<string, Field>).flatMap(([name, field]) => {
    const [type, bytes] = encoded(field);
    return [type, ...text(name), ...bytes];
  });
  return [...int(fields.length + 5), ...fields, 0];
}

function encoded(field: Field): [type: number, bytes: number[]] {
  if (typeof field === 'number') return [16, int(field)];
  if (typeof field === 'string') return [2, [...int(text(field).length), ...text(field)]];
  return [Array.isArray(field) ? 4 : 3, bson(field ?? {})];
}

function int(value: number): number[] {
  return [0, 8, 16, 24].map((bits) => (value >> bits) & 255);
}

function text(value: string): number[] {
  return [...new TextEncoder().encode(value), 0];
}
