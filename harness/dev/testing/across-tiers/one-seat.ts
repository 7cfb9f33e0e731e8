/** A server that allows one session must let a client return whose old connection has gone silent. */
import { expect, test } from 'vitest';
import { ONE_SEAT_SERVERS } from '../one-seat-servers.ts';
import { simulateSource } from '../page-project.ts';
import { type SlowTier, selectTierCases } from './variations.ts';

export function defineOneSeatTests(tier: SlowTier): void {
  const servers = selectTierCases(tier, ONE_SEAT_SERVERS, ([, , , rules]) => rules.join());
  test.each(servers)('a server that %s of a returning client', async (_, option, onConnection, rules) => {
    const source = `import { WebSocketServer } from 'ws';
    export const watchers = [];
    export function server({ port }) {
      let seat;
      new WebSocketServer({ port, ${option} }).on('connection', (socket) => {
        ${onConnection}
        seat = socket.on('error', () => {}).on('close', () => seat === socket && (seat = undefined));
      });
    }`;
    const { exitCode, failures } = await simulateSource(source, 'nat');
    expect(failures.map(({ diagnosis }) => diagnosis?.rule)).toEqual(rules);
    expect(exitCode).toBe(rules.length);
  });
}
