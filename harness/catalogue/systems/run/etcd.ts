import type { Ask, Endpoint, Member, ProgramSource, RealSystem } from './shared/define.ts';

const CLIENTS = 2379;

export const ETCD: ProgramSource = {
  program: 'etcd',
  version: '3.4.16',
  oldest: '3.4',
  conda: 'etcd',
  megabytes: 24,
  debian: 'etcd-server',
};

export const etcd: RealSystem = {
  install: ETCD,
  members: 3,
  start: (me, all) => [
    {
      command: ['etcd', '--config-file', 'etcd.yaml'],
      files: { 'etcd.yaml': etcdFile(me, all) },
      ready: /ready to serve client requests|serving client traffic/,
    },
  ],
  settle: 3000,
  // logs name members by ids, and each writes its own when it starts
  idOf: (line) => /"local-member-id":"(\w+)"/.exec(line)?.[1],
  judges: 'leader',
  leads: [/elected leader (?<peer>\w+)/, /changed leader from \w+ to (?<peer>\w+)/],
  client: {
    usual: { name: 'etcdctl 3.6', patience: 5000 },
    // as its own client does: the first member that answers, and another one after a failure
    async find(all, ask) {
      for (const { address } of all) {
        const to = { address, port: CLIENTS };
        const answer = await call(ask, to, '/v3/maintenance/status', {}).catch(() => undefined);
        if (answer) return to;
      }
      throw new Error('no etcd member responded');
    },
    async write(number, to, ask) {
      await call(ask, to, '/v3/kv/put', { key: btoa(`flatline/${number}`), value: '' });
    },
    async read(from, ask) {
      const all = { key: btoa('flatline/'), range_end: btoa('flatline0'), keys_only: true };
      const { kvs = [] } = await call(ask, from, '/v3/kv/range', all);
      return kvs.map(({ key }) => Number(atob(key).split('/')[1]));
    },
  },
};

/** With a file, etcd ignores all flags. */
export function etcdFile({ name, address }: Member, all: readonly Member[]): string {
  const peers = `http://${address}:2380`;
  const clients = `http://${address}:${CLIENTS}`;
  return [
    `name: ${name}`,
    'data-dir: data',
    'logger: zap',
    // on by default, except with a file
    'enable-grpc-gateway: true',
    `initial-cluster: ${all.map((one) => `${one.name}=http://${one.address}:2380`).join(',')}`,
    `initial-advertise-peer-urls: ${peers}`,
    `listen-peer-urls: ${peers}`,
    `advertise-client-urls: ${clients}`,
    `listen-client-urls: ${clients}`,
    'heartbeat-interval: 100',
    'election-timeout: 1000',
    // as since 3.5 by default: a member that was cut off does not disturb the others when it comes back
    'pre-vote: true',
    '',
  ].join('\n');
}

interface Answer {
  readonly kvs?: readonly { readonly key: string }[];
}

/** With HTTP/1.0, the server closes the connection behind its answer. */
async function call(ask: Ask, to: Endpoint, path: string, what: object): Promise<Answer> {
  const body = JSON.stringify(what);
  const request = `POST ${path} HTTP/1.0\r\nHost: ${to.address}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
  const answer = new TextDecoder().decode(await ask(to, request));
  const [head = '', json = ''] = answer.split('\r\n\r\n');
  if (!/^HTTP\S+ 200/.test(head)) throw new Error(json.trim() || head.split('\r\n')[0] || 'no response');
  return JSON.parse(json) as Answer;
}
