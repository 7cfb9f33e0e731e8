import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows } from '../../../dev/testing/logs.ts';
import { TextHostFinder } from './text-hosts.ts';

const A = '192.0.2.1';
const B = '192.0.2.2';
const json = JSON.stringify;

/** Six rounds, ten seconds apart. The second host is down in the third and the fourth. */
function writeRounds(write: (isUp: boolean, time: string, round: number) => string): string {
  const lines = Array.from({ length: 6 }, (_, round) =>
    write(round !== 2 && round !== 3, `2026-03-04T09:00:${round}0Z`, round),
  );
  return `${lines.join('\n')}\n`;
}

async function listLinks(log: string, request = {}): Promise<(string | number)[][]> {
  const { trial } = await importLogText(log, request);
  return trial.observations.map(({ link, heard, lost }) => [link.from, heard.seq.length, lost.seq.length]);
}

function word(isUp: boolean): string {
  return isUp ? 'UP' : 'DOWN';
}

test.each<readonly [string, string, (isUp: boolean) => string]>([
  [
    A,
    B,
    (ok) =>
      json([
        { target_address: A, connected: true },
        { target_address: B, connected: ok },
      ]),
  ],
  [
    'web',
    'mail',
    (ok) =>
      json({
        results: [
          { name: 'web', ok: true },
          { name: 'mail', ok },
        ],
      }),
  ],
  ['web', 'mail', (ok) => json({ web: { ok: true }, mail: { ok } })],
  ['web', 'mail', (ok) => json({ web: true, mail: ok })],
  ['web', 'mail', (ok) => json({ status: 'ok', hosts: { web: 'up', mail: word(ok) } })],
  ['web', 'mail', (ok) => json({ rtt_ms: { web: 12, mail: ok ? 14 : null } })],
  ['web', 'mail', (ok) => json({ up: ok ? ['web', 'mail'] : ['web'], down: ok ? [] : ['mail'] })],
  ['web', 'mail', (ok) => json({ web_ms: 12, mail_ms: ok ? 14 : null })],
  [A, B, (ok) => json({ [A]: 12.5, [B]: ok ? 14 : null })],
  [
    A,
    B,
    (ok) =>
      json({
        host: 'monitor',
        checks: [
          { ip: A, up: true },
          { ip: B, up: ok },
        ],
      }),
  ],
  [A, B, (ok) => json({ zones: [{ name: 'east', hosts: [[{ host: A, ok: true }], [{ host: B, ok }]] }] })],
  [
    A,
    B,
    (ok) =>
      json([
        [A, true],
        [B, ok],
      ]),
  ],
  [A, B, (ok) => `${json({ host: A, ok: true })} ${json({ host: B, ok })}`],
  [A, B, (ok) => `[{'host': '${A}', 'ok': True}, {'host': '${B}', 'ok': ${ok ? 'True' : 'False'}}]`],
  [A, B, (ok) => `${A}: UP ${B}: ${word(ok)}`],
  [`https://${A}`, `https://${B}`, (ok) => `https://${A} 200 https://${B} ${ok ? 200 : 503}`],
  [`${A}:80`, `${A}:443`, (ok) => `${A}:80 UP, ${A}:443 ${word(ok)}`],
  ['web', 'mail', (ok) => json({ results: { web: { ok: true }, mail: ok ? { ok } : null } })],
  [A, B, (ok) => `| ${A} UP | ${B} ${word(ok)}`],
  [A, B, (ok) => `Ping to ${A} succeeded; ${ok ? `Ping to ${B} succeeded` : `no reply from ${B}`}`],
  ['db1', 'db2', (ok) => `db1 is up (12 ms), db2 is ${ok ? 'up (14 ms)' : 'down (192.0.2.9 unreachable)'}`],
  ['web', 'mail', (ok) => `web=12ms mail=${ok ? '14ms' : 'timeout'}`],
  ['web', 'mail', (ok) => `host=web status=200 host=mail status=${ok ? 200 : 503}`],
])('%s and %s on one line are separate links: %#', async (first, second, write) => {
  expect(await listLinks(writeRounds((isUp, time) => `${time} ${write(isUp)}`))).toEqual([
    [first, 6, 0],
    [second, 4, 2],
  ]);
});

test('a long line keeps all its hosts, in any order', async () => {
  const hosts = Array.from({ length: 80 }, (_, i) => ({ host: `192.0.2.${i}`, connected: true }));
  const log = writeRounds((_, time, round) => json({ time, hosts: round % 2 ? hosts.toReversed() : hosts }));
  const { imported } = await importLogText(log);
  expect(imported).toMatchObject({ heard: 480, lost: 0, links: 80 });
  expect(imported.silences[0]!.length).toBe(10_000);
});

test('each host keeps its own time and latency', async () => {
  const log = writeRounds((_, time) =>
    json([
      { host: A, sent_at: time, rtt_ms: 12 },
      { host: B, sent_at: time.replace('0Z', '1Z'), rtt_ms: 700 },
    ]),
  );
  const { trial } = await importLogText(log);
  expect(trial.observations.map((observation) => listArrivedHeartbeatRows(observation)[1])).toEqual([
    [1, 10_000, 10_012],
    [1, 11_000, 11_700],
  ]);
});

test('an unknown word about one host of a line stops the import', async () => {
  const log = writeRounds((isUp, time) => `${time} web: UP | mail: ${isUp ? 'UP' : 'kaputt'} | cache: UP`);
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:3' });
});

test('the words of a long message are no hosts', async () => {
  const message =
    'A late timer may cause failure detection to mark members as unreachable, so check the load of the machine';
  expect(new TextHostFinder([message]).find(message)).toBeUndefined();
  await expect(importLogText(writeRounds((_, time) => `${time} ${message}`))).rejects.toMatchObject({
    code: 'not-enough-data',
  });
});

test('--down applies to each host of a line', async () => {
  const log = writeRounds(
    (isUp, time) =>
      `${time} ${json([
        { host: A, state: 'ok' },
        { host: B, state: isUp ? 'ok' : 'kaputt' },
      ])}`,
  );
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:3' });
  expect(await listLinks(log, { down: ['kaputt'] })).toEqual([
    [A, 6, 0],
    [B, 4, 2],
  ]);
});

test.each([
  json([{ ok: true }, { ok: true }]),
  json({ hosts: [A, B], ok: [true, true] }),
  json({ [A]: [12.5, 13], [B]: [14, 15] }),
  `${A}, ${B} are up`,
  'status=up host=web status=up host=mail',
])('stops at hosts that are not paired with their results: %s', async (text) => {
  await expect(importLogText(writeRounds((_, time) => `${time} ${text}`))).rejects.toMatchObject({
    code: 'unread-input',
    where: 'x.log:1',
    fix: expect.stringContaining('one line per host'),
  });
});

test.each<(isUp: boolean) => string>([
  (ok) => json({ status: word(ok), components: { db: { status: 'UP' }, disk: { status: 'UP' } } }),
  (ok) => `status=${word(ok)} db=${word(ok)} disk=${word(ok)}`,
])('a health check with parts is one check, with a warning: %#', async (write) => {
  const { imported, said } = await importLogText(writeRounds((isUp, time) => `${time} ${write(isUp)}`));
  expect(imported).toMatchObject({ heard: 4, lost: 2, links: 1 });
  expect(said[1]).toContain('db, disk');
});

test.each<(isUp: boolean) => string>([
  (ok) => (ok ? 'db1 is up' : `db1 is down, retry failed, ${A} unreachable`),
  (ok) => `a.example.org ${ok ? 200 : 503} dns=3ms connect=5ms total=20ms`,
  (ok) => json({ url: 'https://a.example.org', ok, cached: true, secure: true, ips: [A, B] }),
  (ok) => json({ request: { method: 'GET' }, response: { status: ok ? 200 : 503 } }),
])('the details of one check are no hosts: %#', async (write) => {
  const { imported } = await importLogText(writeRounds((isUp, time) => `${time} ${write(isUp)}`));
  expect(imported).toMatchObject({ heard: 4, lost: 2, links: 1 });
});

test.each<readonly [string, (isUp: boolean) => string, object?]>([
  ['sent_at,web_ms,mail_ms', (ok) => `12,${ok ? 700 : ''}`],
  ['sent_at,web_up,web_rtt_ms,mail_up,mail_rtt_ms', (ok) => `1,12,${ok ? '1,700' : '0,'}`],
  ['sent_at,web,mail', (ok) => `12 ms,${ok ? '0.7 s' : 'timeout'}`],
  [`sent_at,${A},${B}`, (ok) => `12,${ok ? 700 : ''}`, { unit: 'ms' }],
])('each host of the table %s keeps its latency', async (header, write, request = {}) => {
  const log = `${header}\n${writeRounds((isUp, time) => `${time},${write(isUp)}`)}`;
  const { trial, imported } = await importLogText(log, request);
  expect(imported).toMatchObject({ heard: 10, lost: 2, links: 2 });
  expect(trial.observations.map(({ heard }) => heard.at[0])).toEqual([12, 700]);
});

test.each([
  ['time,host1,status1,host2,status2\n', 'x.log:2'],
  ['', 'x.log:1'],
])('stops at a table with two columns of hosts: %j', async (header, where) => {
  const log = header + writeRounds((isUp, time) => `${time},web,UP,mail,${word(isUp)}`);
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where });
});
