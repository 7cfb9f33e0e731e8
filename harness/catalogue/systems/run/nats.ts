import type { Ask, Endpoint, RealSystem } from './shared/define.ts';

const CLIENTS = 4222;
const ROUTES = 6222;

export const nats: RealSystem = {
  install: {
    program: 'nats-server',
    version: '2.12.0',
    go: 'github.com/nats-io/nats-server/v2',
    megabytes: 23,
    // logs say since then whose connection was closed
    oldest: '2.12',
  },
  members: 3,
  start: ({ name, address }, all) => [
    {
      command: ['nats-server', '--config', 'nats-server.conf'],
      files: {
        'nats-server.conf': [
          `server_name: ${name}`,
          `listen: ${address}:${CLIENTS}`,
          'jetstream { store_dir: data }',
          'cluster {',
          '  name: flatline',
          `  listen: ${address}:${ROUTES}`,
          `  routes: [${all.map((one) => `"nats://${one.address}:${ROUTES}"`).join(', ')}]`,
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
  // the stream that the client writes to
  leads: [/new stream leader for '\$G > flatline'/],
  client: {
    usual: { name: 'nats.go 1.48', patience: 5000 },
    async find(all, ask) {
      const to = { address: all[0]!.address, port: CLIENTS };
      const stream = { name: 'flatline', subjects: ['flatline.*'], num_replicas: 3, storage: 'file' };
      // changes nothing if it is there
      await request(ask, to, '$JS.API.STREAM.CREATE.flatline', stream);
      return to;
    },
    async write(number, to, ask) {
      await request(ask, to, `flatline.${number}`, {});
    },
    async read(from, ask) {
      const numbers: number[] = [];
      // an answer has at most 100,000
      for (;;) {
        const wanted = { subjects_filter: '>', offset: numbers.length };
        const info = await request(ask, from, '$JS.API.STREAM.INFO.flatline', wanted);
        const found = Array.from(info.matchAll(/"flatline\.(\d+)":/g), ([, number]) => Number(number));
        for (const number of found) numbers.push(number);
        const total = Number(/"total":(\d+)/.exec(info)?.[1] ?? 0);
        if (found.length === 0 || numbers.length >= total) return numbers;
      }
    },
  },
};

/** Publishes something, and resolves with what the server sends to the inbox of the answer. */
async function request(ask: Ask, to: Endpoint, subject: string, what: object): Promise<string> {
  const body = JSON.stringify(what);
  // whoever listens to an inbox gets all answers in it, also those for other clients
  const inbox = `answer.${subject}`;
  const lines = [
    'CONNECT {"verbose":false}',
    `SUB ${inbox} 1`,
    `PUB ${subject} ${inbox} ${body.length}`,
    body,
    '',
  ];
  const answer = answerIn(await ask(to, lines.join('\r\n'), (bytes) => answerIn(bytes) !== undefined))!;
  const [, problem] = /"description":"([^"]*)"/.exec(answer) ?? [];
  if (problem !== undefined) throw new Error(problem);
  return answer;
}

/** Undefined until the whole of it is there. */
function answerIn(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder('latin1').decode(bytes);
  const found = /^MSG answer\S+ 1 (\d+)\r\n/m.exec(text);
  if (!found) return undefined;
  const body = text.slice(found.index + found[0].length);
  return body.length >= Number(found[1]) ? body.slice(0, Number(found[1])) : undefined;
}
