import { getErrorMessage } from '../../../base/util/errors.ts';
import type { Ask, Endpoint, Member, ProgramInstallSource, RealSystemDefinition } from './shared/define.ts';

const CLIENT_PORT = 2379;

export const etcdProgramSource: ProgramInstallSource = {
  program: 'etcd',
  version: '3.4.16',
  oldest: '3.4',
  conda: 'etcd',
  megabytes: 24,
  debian: 'etcd-server',
};

export const realEtcdSystem: RealSystemDefinition = {
  install: etcdProgramSource,
  members: 3,
  start: (node, nodes) => [
    {
      command: ['etcd', '--config-file', 'etcd.yaml'],
      files: { 'etcd.yaml': renderEtcdConfig(node, nodes) },
      ready: /ready to serve client requests|serving client traffic/,
    },
  ],
  settle: 3000,
  // etcd's log names nodes by id, and each node logs its own id at startup.
  idOf: (line) => /"local-member-id":"(\w+)"/.exec(line)?.[1],
  judges: 'leader',
  leads: [/(?:elected leader|changed leader from \w+ to) (?<peer>\w+)(?: at term (?<term>\d+))?/],
  stepsDown: [/became follower at term/],
  client: {
    concurrent: true,
    usual: { name: 'etcdctl 3.6', patience: 5000 },
    // Like etcd's own client, this client uses the first node that responds, and switches to another node
    // after a failure.
    async find(nodes, ask) {
      let lastError: unknown;
      for (const { address } of nodes) {
        const to = { address, port: CLIENT_PORT };
        try {
          await call(ask, to, '/v3/maintenance/status', {});
          return to;
        } catch (error) {
          lastError = error;
        }
      }
      throw new Error(`no etcd member responded: ${getErrorMessage(lastError)}`);
    },
    async write(number, to, ask) {
      await call(ask, to, '/v3/kv/put', { key: btoa(`flatline/${number}`), value: '' });
    },
    async read(from, ask) {
      const range = { key: btoa('flatline/'), range_end: btoa('flatline0'), keys_only: true };
      const { kvs = [] } = await call(ask, from, '/v3/kv/range', range);
      return kvs.map(({ key }) => Number(atob(key).split('/')[1]));
    },
  },
};

/**
 * Returns the contents of etcd.yaml for one node. Every option is in this file, because etcd ignores all
 * flags when it has a config file.
 */
export function renderEtcdConfig({ name, address }: Member, nodes: readonly Member[]): string {
  const peers = `http://${address}:2380`;
  const clients = `http://${address}:${CLIENT_PORT}`;
  return [
    `name: ${name}`,
    'data-dir: data',
    'logger: zap',
    // The gRPC gateway is on by default, except when etcd reads a config file.
    'enable-grpc-gateway: true',
    `initial-cluster: ${nodes.map((peer) => `${peer.name}=http://${peer.address}:2380`).join(',')}`,
    `initial-advertise-peer-urls: ${peers}`,
    `listen-peer-urls: ${peers}`,
    `advertise-client-urls: ${clients}`,
    `listen-client-urls: ${clients}`,
    'heartbeat-interval: 100',
    'election-timeout: 1000',
    // Pre-vote, the default since etcd 3.5, keeps a partitioned node from disrupting the cluster when it
    // returns.
    'pre-vote: true',
    '',
  ].join('\n');
}

interface Answer {
  readonly kvs?: readonly { readonly key: string }[];
}

/**
 * Posts a JSON request to etcd's gRPC gateway. With HTTP/1.0, the server closes the connection after its
 * response.
 */
async function call(ask: Ask, to: Endpoint, path: string, payload: object): Promise<Answer> {
  const body = JSON.stringify(payload);
  const request = `POST ${path} HTTP/1.0\r\nHost: ${to.address}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  const answer = new TextDecoder().decode(await ask(to, request));
  const [head = '', json = ''] = answer.split('\r\n\r\n');
  if (!/^HTTP\S+ 200/.test(head)) throw new Error(json.trim() || head.split('\r\n')[0] || 'no response');
  return JSON.parse(json) as Answer;
}
