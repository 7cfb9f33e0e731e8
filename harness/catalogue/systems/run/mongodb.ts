import { getErrorMessage } from '../../../base/util/errors.ts';
import { splitHostAndPort } from '../../../base/util/host-and-port.ts';
import { readIntAt } from './shared/big-endian.ts';
import type { Ask, Endpoint, Member, RealSystemDefinition } from './shared/define.ts';
import { findNewestLeader, type ReportedLeader } from './shared/newest-leader.ts';

const PORT = 27_017;

export const realMongodbSystem: RealSystemDefinition = {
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
  /**
   * Initiates the replica set. The settings under test are part of the replica set's configuration, not of a
   * file.
   */
  async form(nodes, values, ask) {
    const members = nodes.map(({ number, address }) => ({ _id: number, host: `${address}:${PORT}` }));
    const settings = { electionTimeoutMillis: values['settings.electionTimeoutMillis'] };
    const to = { address: nodes[0]!.address, port: PORT };
    await command(ask, to, { replSetInitiate: { _id: 'flatline', members, settings }, $db: 'admin' });
  },
  settle: 15_000,
  // What a member logs about others is left out: it also reports a stale primary, and never takes that back.
  leads: [
    /"Election succeeded, assuming primary role".*"term":(?<term>\d+)/,
    /"Transition to primary complete/,
  ],
  stepsDown: [/"Replica set state transition".*"oldState":"PRIMARY"/],
  client: {
    concurrent: true,
    usual: { name: 'PyMongo 4.20', patience: 20_000 },
    async find(nodes, ask) {
      let lastReason = '';
      for (const { address } of nodes) {
        try {
          const reply = await command(ask, { address, port: PORT }, { hello: 1, $db: 'admin' });
          const primary = findStringField(reply, 'primary');
          if (primary !== undefined) return splitHostAndPort(primary, PORT);
          lastReason = `${address} knows none`;
        } catch (error) {
          lastReason = getErrorMessage(error);
        }
      }
      throw new Error(`no member reports a primary: ${lastReason}`);
    },
    findNewest: (nodes, ask) => findNewestLeader(nodes, (member) => fetchLeaderView(member, ask)),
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
      const query = { find: 'writes', batchSize: 1_000_000, $db: 'flatline' };
      return Array.from((await command(ask, from, query)).matchAll(/write (\d+);/g), ([, number]) =>
        Number(number),
      );
    },
  },
};

/**
 * Returns the node's claim to be the primary, if it makes such a claim. Only a primary has an `electionId`, a
 * 12-byte ObjectId that ends with the election term.
 */
async function fetchLeaderView({ address }: Member, ask: Ask): Promise<ReportedLeader | undefined> {
  const leader = { address, port: PORT };
  const answer = await send(ask, leader, { hello: 1, $db: 'admin' });
  const label = '\u0007electionId\0';
  const offset = new TextDecoder('latin1').decode(answer).indexOf(label);
  return offset < 0 ? undefined : { leader, epoch: readIntAt(answer, offset + label.length + 8) };
}

/** Sends a command over MongoDB's wire protocol, without the driver, and resolves with the raw response. */
function send(ask: Ask, to: Endpoint, document: object): Promise<Uint8Array> {
  const message = [...encodeInt32(0), 0, ...bson(document)];
  const header = [message.length + 16, 1, 0, 2013].flatMap(encodeInt32);
  return ask(to, Uint8Array.from([...header, ...message]), isWhole);
}

/**
 * Runs a command, and throws if it fails. The response is decoded as Latin-1, in which BSON strings are
 * searchable.
 */
async function command(ask: Ask, to: Endpoint, document: object): Promise<string> {
  const reply = new TextDecoder('latin1').decode(await send(ask, to, document));
  const problem = findStringField(reply, 'errmsg');
  if (problem !== undefined) throw new Error(problem);
  return reply;
}

/**
 * Finds a string field in a BSON response. The value is preceded by a type byte, the field name and a 4-byte
 * length.
 */
function findStringField(reply: string, name: string): string | undefined {
  const label = `\u0002${name}\0`;
  const offset = reply.indexOf(label);
  const from = offset + label.length + 4;
  return offset < 0 ? undefined : reply.slice(from, reply.indexOf('\0', from));
}

/** Returns whether a response is complete. Each message begins with its own length. */
function isWhole(answer: Uint8Array): boolean {
  const { buffer, byteOffset, length } = answer;
  return length >= 4 && length >= new DataView(buffer, byteOffset).getInt32(0, true);
}

type Field = string | number | object | undefined;

/** Encodes a BSON document. Only integers, strings, objects and arrays are supported. */
function bson(value: object): number[] {
  const fields = Object.entries(value as Record<string, Field>).flatMap(([name, field]) => {
    const [type, bytes] = encodeField(field);
    return [type, ...encodeCString(name), ...bytes];
  });
  return [...encodeInt32(fields.length + 5), ...fields, 0];
}

function encodeField(field: Field): [type: number, bytes: number[]] {
  if (typeof field === 'number') return [16, encodeInt32(field)];
  if (typeof field === 'string')
    return [2, [...encodeInt32(encodeCString(field).length), ...encodeCString(field)]];
  return [Array.isArray(field) ? 4 : 3, bson(field ?? {})];
}

function encodeInt32(value: number): number[] {
  return [0, 8, 16, 24].map((bits) => (value >> bits) & 255);
}

function encodeCString(value: string): number[] {
  return [...new TextEncoder().encode(value), 0];
}
