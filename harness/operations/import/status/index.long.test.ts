import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

const time = (minute: number) => `2026-03-04 10:${String(minute).padStart(2, '0')}:00`;
const isDown = (minute: number) => minute === 4 || minute === 5;
/** Ten checks, one a minute, of which the fifth and the sixth fail. */
const toLog = (write: (minute: number) => string | string[]) =>
  `${Array.from({ length: 10 }, (_, minute) => write(minute))
    .flat()
    .join('\n')}\n`;
const checks = (up: string, down: string) =>
  toLog((minute) => `${time(minute)} ${isDown(minute) ? down : up}`);

async function listLinks(log: string, request = {}) {
  const { trial } = await importLogText(log, request);
  return trial.observations.map(({ link, heard, lost }) => [link.from, heard.seq.length, lost.seq.length]);
}

test.each([
  ['success', 'failed'],
  ['- Backup link OK', '- Backup link FAILED'],
  ['Internet is up', 'Internet is not reachable'],
  ['[INFO] Connected, 0 errors', '[ERROR] No internet connection'],
  ['Status: Reachable', 'Status: Not reachable'],
  ['ERROR: back online, was down', 'ERROR: no route'],
  ['OK', 'NOT_OK'],
  ['nginx is running', 'nginx is not currently running'],
  ['db1 is up', 'db1 is DOWN, next try when it can'],
  ['completed successfully=true', 'completed successfully=false'],
  ['exit 0', 'exit 1'],
  ['True', 'False'],
  ['1', '0'],
  ['200', '000'],
  ['HTTP 200 in 0.2s', 'HTTP 503 in 0.1s'],
  ['UP (200)', 'DOWN (200, wrong body)'],
  ['status=200 time=0.21', 'status=000 time=5.00'],
  ['exit_code=0', 'exit_code=2'],
  ['12.5 ms', 'timeout'],
  ['0% packet loss', '100% packet loss'],
  ['✅', '❌'],
  ['\tping OK!\t0', '\tping failed!\t0'],
  ['https://a.example.org UP', "ERROR https://a.example.org (Pool(host='a.example.org'): timed out)"],
  ['{"status":"ok","message":"no error so far"}', '{"status":"error","message":"refused"}'],
  ['{"online": true, "error": null}', '{"online": false, "error": "EAI_AGAIN"}'],
  [
    '{"url":"https://a.example.org","ok":true,"by":"me@a"}',
    '{"url":"https://a.example.org","ok":false,"by":"me@a"}',
  ],
  ["{'success': True}", "{'success': False}"],
])('a time with %j or %j is a recording', async (up, down) => {
  const { imported, trace, said } = await importLogText(checks(up, down));
  expect(imported).toMatchObject({ heard: 8, lost: 2, links: 1 });
  expect(imported.silences[0]).toMatchObject({ from: 180_000, length: 180_000 });
  expect(trace.about).toMatchObject({ interval: 60_000, startedAt: Date.UTC(2026, 2, 4, 10) });
  expect(said).toEqual(['recognized as status']);
});

test.each([
  [
    'without seconds',
    toLog((minute) => `${time(minute).slice(0, -3)}, ${isDown(minute) ? 'failed' : 'success'}`),
  ],
  ['above the result', toLog((minute) => [time(minute), isDown(minute) ? 'Site is down' : 'Site is up'])],
  [
    'after the result',
    toLog((minute) => `Ping ${isDown(minute) ? 'failed' : 'successful'} at ${time(minute)}`),
  ],
  [
    'in a heading',
    toLog((minute) => [`--- Round ${minute} at ${time(minute)} ---`, isDown(minute) ? 'ERROR' : '200']),
  ],
  [
    'inside JSON with only a latency',
    toLog((minute) =>
      JSON.stringify({ time: time(minute).replace(' ', 'T'), ms: isDown(minute) ? null : 9 }),
    ),
  ],
  ['inside JSON', toLog((minute) => JSON.stringify({ ok: !isDown(minute), timestamp: time(minute) }))],
  [
    'in a table without a header',
    toLog((minute) => `${time(minute)},db1,${isDown(minute) ? 'False' : 'True'}`),
  ],
  [
    'in a table with reasons',
    toLog((minute) => `${time(minute)}|db1|${isDown(minute) ? 'DOWN (refused)' : 'UP'}`),
  ],
  ['in a table of HTTP codes', toLog((minute) => `${time(minute)},db1,${isDown(minute) ? '000' : '200'}`)],
  [
    'in a table without seconds',
    `time,up\n${toLog((minute) => `${time(minute).slice(0, -3)},${!isDown(minute)}`)}`,
  ],
  ['of the newest line first', checks('up', 'down').trim().split('\n').reverse().join('\n')],
])('reads a time %s', async (_, log) => {
  expect((await importLogText(log)).imported).toMatchObject({
    heard: 8,
    lost: 2,
    links: 1,
    duration: 540_000,
  });
});

test.each([
  [
    'a.example.org',
    'b.example.org',
    (host: string, isUp: boolean) => `${host} is ${isUp ? 'UP' : 'DOWN (10.0.0.9 refused)'}`,
  ],
  [
    'db1',
    'db2',
    (host: string, isUp: boolean) =>
      isUp ? `Ping to ${host} succeeded` : `Failed to ping ${host}: bad luck`,
  ],
  [
    '10.0.0.1:80',
    '10.0.0.1:5432',
    (host: string, isUp: boolean) => `${host.replace(':', ' port ')} ${isUp ? 'OK' : 'FAILED'}`,
  ],
  [
    'a.example.org',
    'c.example.org',
    (host: string, isUp: boolean) => `mon.example.org check: ${host} ${isUp ? 'OK' : 'FAILED'}`,
  ],
  ['web', 'queue', (host: string, isUp: boolean) => JSON.stringify({ service: host, up: isUp })],
])('%s and %s are separate links', async (first, second, write) => {
  const log = toLog((minute) => [
    `${time(minute)} ${write(first, !isDown(minute))}`,
    `${time(minute)} ${write(second, false)}`,
  ]);
  expect(await listLinks(log)).toEqual([
    [first, 8, 2],
    [second, 0, 10],
  ]);
});

test('URLs in a table are senders, also if they were checked in turn', async () => {
  const log = toLog(
    (minute) =>
      `${time(minute)}|https://${minute < 5 ? 'a' : 'b'}.example.org|${isDown(minute) ? 'DOWN' : 'UP'}`,
  );
  expect(await listLinks(log)).toEqual([
    ['https://a.example.org', 4, 1],
    ['https://b.example.org', 4, 1],
  ]);
});

test('one line may report several hosts', async () => {
  expect(await listLinks(checks('router: UP | dns: UP', 'router: UP | dns: DOWN'))).toEqual([
    ['router', 10, 0],
    ['dns', 8, 2],
  ]);
});

test('a sender is named without the credentials and the query of its URL', async () => {
  const url = 'https://me:hunter2@down.example.org/health?key=hunter2';
  expect(await listLinks(checks(`${url} 200`, `${url} 502`))).toEqual([
    ['https://down.example.org/health', 8, 2],
  ]);
});

test.each([
  ['an unknown word', checks('OK', 'kaputt'), 5],
  ['an unknown word with a latency', checks('status=ok time=9ms', 'status=stopped time=9ms'), 5],
  ['other words beside a latency', checks('12 ms', 'reset by peer after 0.3s'), 5],
  ['an uncommon HTTP code', checks('HTTP 200 in 9ms', 'HTTP 599 in 9ms'), 5],
  ['a result that sounds like a remark', checks('nginx is running', 'nginx is stopped'), 5],
  ['a time without a result', checks('up', ''), 5],
  ['a recovery that is only awaited', checks('up', 'is down, waiting until it is back online'), 5],
  ['HTTP 404', checks('200', '404'), 5],
  ['words that disagree', checks('up', 'down, was up before'), 5],
  ['mostly zeros, which may be exit codes', checks('0', '1'), 1],
  [
    'a failure without a time',
    toLog((minute) => (isDown(minute) ? 'curl: (7) Failed to connect' : `${time(minute)} up`)),
    5,
  ],
  [
    'two results at one time',
    toLog((minute) => [`${time(minute)} up`, ...(isDown(minute) ? [`${time(minute)} down`] : [])]),
    6,
  ],
])('stops at %s, and shows the line', async (_, log, line) => {
  await expect(importLogText(log)).rejects.toMatchObject({
    code: 'unread-input',
    where: `x.log:${line}`,
    message: expect.stringContaining(log.split('\n')[line - 1]!.trim()),
  });
});

test.each([
  ['postgres://app:hun/ter#2@db1', ' ', 'postgres://db1'],
  ['url=app:hunter2@db1:5432', ' ', 'db1:5432'],
  ['https://x.example.org/bot123:hunter2/getMe', ' ', /^https:\/\/x.example.org\/•••\w{4}\/getMe$/],
  ['https://me:hunter2@x.example.org/h?token=hunter2', ',', 'https://x.example.org/h?token=•••'],
])('the name of %s has no secret', async (url, separator, name) => {
  const log = toLog((minute) => [time(minute), url, isDown(minute) ? 'DOWN' : 'UP'].join(separator));
  expect(await listLinks(log)).toEqual([
    [typeof name === 'string' ? name : expect.stringMatching(name), 8, 2],
  ]);
});

test.each(['Failed probes: 0 Mean round trip: 0.0055', 'Mean round trip: 0.0055'])(
  'the footer %j does not change the last check',
  async (footer) => {
    const log = `${checks('0.00323', 'None')}${footer}\n`;
    expect(await listLinks(log, { down: ['None'] })).toEqual([['sender', 8, 2]]);
  },
);

test('a footer that counts failures stops the import, and is no check', async () => {
  const log = `${checks('0.00323', 'timeout')}${time(10)} Monitor stopped\nFailed probes: 2\n`;
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:12' });
  expect(await listLinks(log, { ignoreUnread: true })).toEqual([['sender', 8, 2]]);
});

test('a list of incidents is refused', async () => {
  const log = [0, 1, 20, 22, 50, 51]
    .map((minute, i) => `${time(minute)} ${i % 2 ? 'up' : 'down'}\n`)
    .join('');
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:1' });
});

test('a message about something else is no heartbeat', async () => {
  const alert = (minute: number) => [
    `${time(minute)} db1 is down`,
    `${time(minute).replace(/00$/, '02')} alert sent successfully`,
  ];
  const { imported, said } = await importLogText(
    toLog((minute) => (isDown(minute) ? alert(minute) : `${time(minute)} db1 is up`)),
  );
  expect(imported).toMatchObject({ heard: 8, lost: 2 });
  expect(said.at(-1)).toContain('alert sent successfully');
});

test.each([
  ['another name', (minute: number) => `${time(minute)} db2 is up`],
  ['a time that cannot be read', (minute: number) => `at 10:0${minute} db1 is up`],
])('successes with %s are not dropped', async (_, write) => {
  const log = toLog((minute) => (minute < 7 ? `${time(minute)} db1 is up` : write(minute)));
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:8' });
});

test('a status word in the name of a sender does not make it a status', async () => {
  expect(
    await listLinks(toLog((minute) => [`${time(minute)},Good Hope,12.5`, `${time(minute)},Dead Sea,12.5`])),
  ).toEqual([
    ['Good Hope', 10, 0],
    ['Dead Sea', 10, 0],
  ]);
});

test('--up and --down explain unknown words', async () => {
  expect(await listLinks(checks('OK', 'kaputt'), { down: ['kaputt'] })).toEqual([['sender', 8, 2]]);
  expect(await listLinks(checks('0', '1'), { up: ['0'] })).toEqual([['sender', 8, 2]]);
  expect(await listLinks(checks('an', 'aus'), { from: 'status', up: ['an'] })).toEqual([['sender', 8, 2]]);
});

test('what a script says about itself is no check', async () => {
  expect(await listLinks(`${time(0)} Monitor started\n${checks('up', 'down')}`)).toEqual([['sender', 8, 2]]);
});

test('a table whose rows differ only in their missing seconds is refused', async () => {
  const log = `time,up\n${toLog((minute) => `${time(Math.floor(minute / 2)).slice(0, -3)},1`)}`;
  await expect(importLogText(log)).rejects.toThrow('the times have no seconds');
});

test.each([
  ['an unknown format', 'hello password=hunter2\nworld\n', {}, 'hello password=•••'],
  ['a log without a success', checks('down', 'down'), {}, `${time(0)} down`],
  ['a bad value', '1\n2\nthree apples\n', { from: 'arrivals' }, 'three apples'],
  ['a bad cell', 'seq,sent_ms,arrived_ms,token\n1,soon,2,hunter2\n', {}, '1,soon,2,•••'],
])('the refusal of %s shows a line, without secrets', async (_, log, request, shown) => {
  await expect(importLogText(log, request)).rejects.toThrow(shown);
});

/** One check in each of 20 periods, with other lines for the tenth. */
const withTenth = (seconds: number, tenth: readonly string[]) =>
  Array.from({ length: 20 }, (_, i) =>
    (i === 9 ? tenth : ['OK']).map(
      (text) => `${new Date(Date.UTC(2026, 2, 4, 10, 0, i * seconds)).toISOString().slice(0, 19)} ${text}\n`,
    ),
  )
    .flat()
    .join('');

test.each([
  ['a failure and its retry', withTenth(60, ['FAILED', 'OK'])],
  ['a failure and a success in one second', withTenth(1, ['FAILED', 'OK'])],
  ['a success and a failure in one second', withTenth(1, ['OK', 'FAILED'])],
  ['a table', `time,status\n${withTenth(1, ['FAILED', 'OK']).replaceAll(' ', ',')}`],
])('counts two results with one time as two checks: %s', async (_, log) => {
  const { imported } = await importLogText(log);
  expect(imported).toMatchObject({ heard: 20, lost: 1 });
});

test.each([
  ['an error after a success', withTenth(60, ['OK', 'FAILED']), { heard: 20, lost: 0 }],
  [
    'another success after a failure',
    withTenth(60, ['FAILED', 'failover OK']).replaceAll(':00 ', ':00 10.0.0.1 '),
    { heard: 19, lost: 1 },
  ],
])('refuses a second result that may be no check, or ignores that very line: %s', async (_, log, counts) => {
  await expect(importLogText(log)).rejects.toMatchObject({ code: 'unread-input' });
  const { imported } = await importLogText(log, { ignoreUnread: true });
  expect(imported).toMatchObject(counts);
});
