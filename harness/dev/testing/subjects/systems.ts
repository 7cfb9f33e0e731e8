/** User-defined systems for tests, each with a planted bug or `none`. */
import { join } from 'node:path';
import { defineSystem, logLines, setting } from 'flatline';

type UserSystem = ReturnType<typeof defineSystem>;

const STORE_PORT = 7001;

function node(file: string, ...args: readonly string[]): string[] {
  return [process.execPath, join(import.meta.dirname, file), ...args];
}

/** Defines a system in which a server monitors two clients. The bug is in the server's failure detection. */
export function defineBuggyServerSystem(bug: string): UserSystem {
  return defineSystem({
    settings: { timeout: setting.milliseconds('600ms', 'Silence after which a client is gone.') },
    model: ({ timeout }) => ({ interval: 100, use: 'fixed', with: { timeout } }),
    log: logLines({
      suspicion: 'gone',
      suspect: [/client (?<peer>\S+) gone/],
      trust: [/client (?<peer>\S+) connected/],
    }),
    run: {
      members: 3,
      judges: 'one',
      settle: 500,
      start: (me, [server]) => [
        me === server
          ? { command: node('server.ts', bug), ready: /listening/ }
          : { command: node('client.ts', me.name, server!.address), ready: /started/ },
      ],
    },
  });
}

/**
 * Defines a system of three nodes that monitor each other and store writes. The bug is in the storage or the
 * failover.
 */
export function defineBuggyStoreSystem(bug: string): UserSystem {
  return defineSystem({
    settings: { timeout: setting.milliseconds('400ms', 'Silence after which a member is suspected.') },
    model: ({ timeout }) => ({ interval: 50, use: 'fixed', with: { timeout } }),
    log: logLines({
      suspicion: 'suspects',
      suspect: [/^suspects (?<peer>\w+)/],
      trust: [/^trusts (?<peer>\w+)/],
    }),
    run: {
      members: 3,
      settle: 500,
      start(me, nodes) {
        const peers = nodes.filter((peer) => peer !== me).map(({ name, address }) => `${name}=${address}`);
        return [
          {
            command: node('store.ts', bug, me.name, join(nodes[0]!.folder, 'numbers.txt')),
            ready: /listening/,
          },
          { command: node('../real-system/member.ts', me.name, ...peers), ready: /^ready/ },
        ];
      },
      client: {
        find: async ([first]) => ({ address: first!.address, port: STORE_PORT }),
        async write(number, to, ask) {
          const answer = new TextDecoder().decode(await ask(to, `${number}\n`));
          if (answer !== 'ok') throw new Error(answer);
        },
        async read(from, ask) {
          const lines = new TextDecoder().decode(await ask(from, 'read\n'));
          return lines.split('\n').filter(Boolean).map(Number);
        },
      },
    },
  });
}
