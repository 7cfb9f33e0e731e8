/** Patroni with PostgreSQL, and an etcd beside each, as many people deploy them. */
import { logLines } from '../logs/lines.ts';
import { ETCD, etcdFile } from './etcd.ts';
import { int } from './shared/big-endian.ts';
import type { Ask, Endpoint, Member, RealSystem } from './shared/define.ts';
import { findNewestLeader, type LeaderView } from './shared/newest-leader.ts';

const POSTGRES = 5432;
const API = 8008;

export const patroni: RealSystem = {
  install: [
    {
      program: 'patroni',
      version: '4.1.5',
      oldest: '3.2',
      pypi: ['patroni[etcd3]==4.1.5', 'psycopg[binary]==3.3.10'],
      megabytes: 15,
      debian: 'patroni',
    },
    {
      program: 'postgres',
      version: '17.10',
      oldest: '12',
      conda: 'postgresql',
      megabytes: 40,
      debian: 'postgresql',
      beside: '/usr/lib/postgresql/<version>/bin',
    },
    ETCD,
  ],
  members: 3,
  start: (me, all) => [
    {
      command: ['etcd', '--config-file', 'etcd.yaml'],
      files: { 'etcd.yaml': etcdFile(me, all) },
      ready: /ready to serve client requests|serving client traffic/,
    },
    {
      command: ['patroni', 'patroni.yml'],
      files: { 'patroni.yml': patroniFile(me, all) },
      ready: /no action\. I am/,
    },
  ],
  judges: 'leader',
  // a replica notices the leader’s end when it looks whether it may take over
  slower: 5000,
  log: logLines({
    suspicion: 'Request failed to',
    suspect: [/Request failed to (?<peer>[^:\s]+):/],
    trust: [/Got response from (?<peer>\S+) /, /following a leader \((?<peer>[^)]+)\)/],
  }),
  leads: [/promoted self to leader/, /initialized a new cluster/, /, the leader with the lock/],
  async form(all, _, ask) {
    const { address } = await findPrimary(all, ask);
    await query(ask, address, 'CREATE TABLE flatline (n int PRIMARY KEY)');
  },
  settle: 12_000,
  client: {
    // libpq sets no limit: Linux gives up after about 15 minutes
    usual: { name: 'libpq', patience: 900_000 },
    find: findPrimary,
    findNewest: (all, ask) => findNewestLeader(all, (member) => viewOf(member, ask)),
    async write(number, { address }, ask) {
      await query(ask, address, `INSERT INTO flatline VALUES (${number})`);
    },
    async read({ address }, ask) {
      const all = await query(ask, address, `SELECT '<' || string_agg(n::text, ',') || '>' FROM flatline`);
      return (/<([\d,]*)>/.exec(all)?.[1] ?? '').split(',').filter(Boolean).map(Number);
    },
  },
};

/** As a load balancer does. */
async function findPrimary(all: readonly Member[], ask: Ask): Promise<Endpoint> {
  for (const member of all) {
    const view = await viewOf(member, ask).catch(() => undefined);
    if (view) return view.leader;
  }
  throw new Error('no member is the primary');
}

/** Only a member that takes itself for the primary answers 200. Each promotion starts a new timeline. */
async function viewOf({ address }: Member, ask: Ask): Promise<LeaderView | undefined> {
  const answer = await ask({ address, port: API }, 'GET /primary HTTP/1.0\r\n\r\n');
  const reply = new TextDecoder('latin1').decode(answer);
  if (!/^HTTP\S+ 200/.test(reply)) return undefined;
  const [, timeline = 0] = /"timeline": *(\d+)/.exec(reply) ?? [];
  return { leader: { address, port: POSTGRES }, epoch: Number(timeline) };
}

const QUERY = 81;
const END = 88;

/** Start, query and end in one go: PostgreSQL asks for no password here. */
async function query(ask: Ask, address: string, sql: string): Promise<string> {
  const start = sized([0, 3, 0, 0, ...['user', 'postgres', 'database', 'postgres'].flatMap(zeroEnded), 0]);
  const request = Uint8Array.from([...start, QUERY, ...sized(zeroEnded(sql)), END, ...sized([])]);
  const answer = new TextDecoder('latin1').decode(await ask({ address, port: POSTGRES }, request));
  if (/S(ERROR|FATAL|PANIC)\0/.test(answer))
    throw new Error(/\0M([^\0]+)\0/.exec(answer)?.[1] ?? 'PostgreSQL rejected the query');
  if (!/(INSERT 0 1|SELECT 1|CREATE TABLE)\0/.test(answer)) throw new Error('no response');
  return answer;
}

function zeroEnded(text: string): number[] {
  return [...new TextEncoder().encode(text), 0];
}

/** With its length in front, which counts itself. */
function sized(bytes: readonly number[]): number[] {
  return [...int(bytes.length + 4), ...bytes];
}

function patroniFile({ name, address }: Member, all: readonly Member[]): string {
  return `scope: flatline
name: ${name}
restapi:
  listen: ${address}:${API}
  connect_address: ${address}:${API}
etcd3:
  hosts: [${all.map((one) => `'${one.address}:2379'`).join(', ')}]
bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    retry_timeout: 10
    primary_race_backoff: 0
    primary_start_timeout: 300
    postgresql:
      use_pg_rewind: true
  initdb: [encoding: UTF8, locale: C]
postgresql:
  listen: ${address},127.0.0.1:${POSTGRES}
  connect_address: ${address}:${POSTGRES}
  data_dir: postgres
  pgpass: pgpass
  authentication:
    superuser: { username: postgres }
    replication: { username: replicator }
  parameters:
    unix_socket_directories: ''
    shared_buffers: 32MB
    max_connections: 60
  pg_hba:
    - local all all trust
    - host all all 0.0.0.0/0 trust
    - host replication all 0.0.0.0/0 trust
`;
}
