import type { Ask, Endpoint, RealSystemDefinition } from './shared/define.ts';

const CLIENT_PORT = 4222;
const ROUTE_PORT = 6222;

export const realNatsSystem: RealSystemDefinition = {
  install: {
    program: 'nats-server',
    version: '2.12.0',
    go: 'github.com/nats-io/nats-server/v2',
    megabytes: 23,
    // Only since NATS 2.12 does the log name the server whose connection was closed.
    oldest: '2.12',
  },
  members: 3,
  start: ({ name, address }, nodes) => [
    {
      command: ['nats-server', '--config', 'nats-server.conf'],
      files: {
        'nats-server.conf': [
          `server_name: ${name}`,
          `listen: ${address}:${CLIENT_PORT}`,
          'jetstream { store_dir: data }',
          'cluster {',
          '  name: flatline',
          `  listen: ${address}:${ROUTE_PORT}`,
          `  routes: [${nodes.map((peer) => `"nats://${peer.address}:${ROUTE_PORT}"`).join(', ')}]`,
          '  ping_interval: 30s',
          '  ping_max: 2',
          '}',
          '',
        ].join('\n'),
      },
      ready: /Server is ready/,
    },
  ],
  settle: 10_000,
  // JetStream has a leader for each stream. Failover is measured for the stream to which the client writes.
  leads: [/new stream leader for '\$G > flatline'/],
  client: {
    concurrent: true,
    usual: { name: 'nats.go 1.48', patience: 5000 },
    async find(nodes, ask) {
      const to = { address: nodes[0]!.address, port: CLIENT_PORT };
      const stream = { name: 'flatline', subjects: ['flatline.*'], num_replicas: 3, storage: 'file' };
      // Creating the stream has no effect if it already exists.
      await request(ask, to, '$JS.API.STREAM.CREATE.flatline', stream);
      return to;
    },
    async write(number, to, ask) {
      await request(ask, to, `flatline.${number}`, {});
    },
    async read(from, ask) {
      const numbers: number[] = [];
      // A response lists at most 100,000 subjects, so the subjects are read page by page.
      for (;;) {
        const wanted = { subjects_filter: '>', offset: numbers.length };
        const info = await request(ask, from, '$JS.API.STREAM.INFO.flatline', wanted);
        const page = Array.from(info.matchAll(/"flatline\.(\d+)":/g), ([, number]) => Number(number));
        for (const number of page) numbers.push(number);
        const total = Number(/"total":(\d+)/.exec(info)?.[1] ?? 0);
        if (page.length === 0 || numbers.length >= total) return numbers;
      }
    },
  },
};

/** Publishes a request, and resolves with the reply that the server sends to the request's inbox. */
async function request(ask: Ask, to: Endpoint, subject: string, payload: object): Promise<string> {
  const body = JSON.stringify(payload);
  // Each NATS subject gets its own reply inbox. With a shared inbox, a client would also receive the replies
  // to other clients.
  const inbox = `answer.${subject}`;
  const lines = [
    'CONNECT {"verbose":false}',
    `SUB ${inbox} 1`,
    `PUB ${subject} ${inbox} ${body.length}`,
    body,
    '',
  ];
  const answer = parseReply(await ask(to, lines.join('\r\n'), (bytes) => parseReply(bytes) !== undefined))!;
  const [, problem] = /"description":"([^"]*)"/.exec(answer) ?? [];
  if (problem !== undefined) throw new Error(problem);
  return answer;
}

/** Returns the body of the reply, or undefined if the reply has not arrived completely. */
function parseReply(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder('latin1').decode(bytes);
  const header = /^MSG answer\S+ 1 (\d+)\r\n/m.exec(text);
  if (!header) return undefined;
  const body = text.slice(header.index + header[0].length);
  return body.length >= Number(header[1]) ? body.slice(0, Number(header[1])) : undefined;
}
