/** Starts Patroni with PostgreSQL and an etcd on each node, which is a common deployment. */
import { logLines } from '../logs/lines.ts';
import { etcdProgramSource, renderEtcdConfig } from './etcd.ts';
import { encodeInt } from './shared/big-endian.ts';
import type { Ask, Endpoint, Member, RealSystemDefinition } from './shared/define.ts';
import { findNewestLeader, type ReportedLeader } from './shared/newest-leader.ts';

const POSTGRES_PORT = 5432;
const API_PORT = 8008;

export const realPatroniSystem: RealSystemDefinition = {
  install: [
    {
      program: 'patroni',
      version: '4.1.5',
      oldest: '3.2',
      pypi: ['patroni[etcd3]==4.1.5', 'psycopg[binary]==3.3.10'],
      megabytes: 15,
      // No `debian` package is named, because Debian 12 has 3.0.2, which is older than `oldest`.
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
    etcdProgramSource,
  ],
  members: 3,
  start: (node, nodes) => [
    {
      command: ['etcd', '--config-file', 'etcd.yaml'],
      files: { 'etcd.yaml': renderEtcdConfig(node, nodes) },
      ready: /ready to serve client requests|serving client traffic/,
    },
    {
      command: ['patroni', 'patroni.yml'],
      files: { 'patroni.yml': renderPatroniConfig(node, nodes) },
      ready: /no action\. I am/,
    },
  ],
  judges: 'leader',
  // A replica detects the loss of the leader only when it next checks whether it may take over.
  slower: 5000,
  log: logLines({
    suspicion: 'Request failed to',
    suspect: [/Request failed to (?<peer>[^:\s]+):/],
    trust: [/Got response from (?<peer>\S+) /, /following a leader \((?<peer>[^)]+)\)/],
  }),
  leads: [/promoted self to leader/, /initialized a new cluster/, /, the leader with the lock/],
  stepsDown: [/Demoting self \(/, /following a leader \(/],
  async form(nodes, _, ask) {
    const { address } = await findPrimary(nodes, ask);
    await query(ask, address, 'CREATE TABLE flatline (n int PRIMARY KEY)');
  },
  settle: 12_000,
  client: {
    concurrent: true,
    // libpq has no timeout of its own, and Linux gives up on the connection after about 15 minutes.
    usual: { name: 'libpq', patience: 900_000 },
    find: findPrimary,
    findNewest: (nodes, ask) => findNewestLeader(nodes, (member) => fetchLeaderView(member, ask)),
    async write(number, { address }, ask) {
      await query(ask, address, `INSERT INTO flatline VALUES (${number})`);
    },
    async read({ address }, ask) {
      const response = await query(
        ask,
        address,
        `SELECT '<' || string_agg(n::text, ',') || '>' FROM flatline`,
      );
      return (/<([\d,]*)>/.exec(response)?.[1] ?? '').split(',').filter(Boolean).map(Number);
    },
  },
};

/** Finds the primary as a load balancer does, by asking the REST API of each node in turn. */
async function findPrimary(nodes: readonly Member[], ask: Ask): Promise<Endpoint> {
  for (const member of nodes) {
    const view = await fetchLeaderView(member, ask).catch(() => undefined);
    if (view) return view.leader;
  }
  throw new Error('no member is the primary');
}

/**
 * Returns the node as the leader if it considers itself the primary, which its REST API shows with status
 * 200. PostgreSQL's timeline number serves as the epoch, because each promotion starts a new timeline.
 */
async function fetchLeaderView({ address }: Member, ask: Ask): Promise<ReportedLeader | undefined> {
  const answer = await ask({ address, port: API_PORT }, 'GET /primary HTTP/1.0\r\n\r\n');
  const reply = new TextDecoder('latin1').decode(answer);
  if (!/^HTTP\S+ 200/.test(reply)) return undefined;
  const [, timeline = 0] = /"timeline": *(\d+)/.exec(reply) ?? [];
  return { leader: { address, port: POSTGRES_PORT }, epoch: Number(timeline) };
}

const QUERY_MESSAGE = 81;
const TERMINATE_MESSAGE = 88;

/**
 * Runs one SQL statement. The startup, query and terminate messages are sent together, which works because
 * this cluster asks for no password.
 */
async function query(ask: Ask, address: string, sql: string): Promise<string> {
  const start = withInclusiveLength([
    0,
    3,
    0,
    0,
    ...['user', 'postgres', 'database', 'postgres'].flatMap(encodeCString),
    0,
  ]);
  const request = Uint8Array.from([
    ...start,
    QUERY_MESSAGE,
    ...withInclusiveLength(encodeCString(sql)),
    TERMINATE_MESSAGE,
    ...withInclusiveLength([]),
  ]);
  const answer = new TextDecoder('latin1').decode(await ask({ address, port: POSTGRES_PORT }, request));
  if (/S(ERROR|FATAL|PANIC)\0/.test(answer))
    throw new Error(/\0M([^\0]+)\0/.exec(answer)?.[1] ?? 'PostgreSQL rejected the query');
  if (!/(INSERT 0 1|SELECT 1|CREATE TABLE)\0/.test(answer)) throw new Error('no response');
  return answer;
}

function encodeCString(text: string): number[] {
  return [...new TextEncoder().encode(text), 0];
}

/** Prefixes a message with its length, which in PostgreSQL's protocol includes the four length bytes. */
function withInclusiveLength(bytes: readonly number[]): number[] {
  return [...encodeInt(bytes.length + 4), ...bytes];
}

function renderPatroniConfig({ name, address }: Member, nodes: readonly Member[]): string {
  return `scope: flatline
name: ${name}
restapi:
  listen: ${address}:${API_PORT}
  connect_address: ${address}:${API_PORT}
etcd3:
  hosts: [${nodes.map((peer) => `'${peer.address}:2379'`).join(', ')}]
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
  listen: ${address},127.0.0.1:${POSTGRES_PORT}
  connect_address: ${address}:${POSTGRES_PORT}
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
