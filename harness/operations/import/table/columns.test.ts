/** Tests the roles of columns: those that ordinary tables have, and those that `--columns` gives. */
import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows } from '../../../dev/testing/logs.ts';

const START = Date.UTC(2026, 10, 2, 8);
const stamp = (at) => new Date(START + at).toISOString();

/** Ten rows, one a second. The fifth and the sixth probe fail. */
const table = (header, formatRow) =>
  `${[header, ...Array.from({ length: 10 }, (_, i) => formatRow(i !== 4 && i !== 5, 1000 * i, i))].join('\n').trim()}\n`;

test.each([
  ['sent,arrived', (ok, at) => `${stamp(at)},${ok ? stamp(at + 20) : ''}`],
  ['received_at,sent_at', (ok, at) => `${ok ? START + at + 20 : 'timeout'},${START + at}`],
  [
    'pub_time(ms)\tsub_time(ms)\tdelay(ms)',
    (ok, at) => `${START + at}\t${ok ? `${START + at + 20}\t20` : '\t'}`,
  ],
  ['sent,arrived', (ok, at) => `${at},${ok ? at + 20 : ''}`, { unit: 'ms' }],
  ['a;b;c', (ok, at) => `x;${at};${ok ? at + 20 : ''}`, { unit: 'ms', columns: ['-', 'sent', 'arrived'] }],
  [
    '',
    (ok, at, i) => `${i}  ${at} ${ok ? at + 20 : '-'}`,
    { unit: 'ms', columns: ['seq', 'sent', 'arrived'] },
  ],
  ['seq,sent_ms,arrived_ms,ok', (ok, at, i) => `${i},${at},${at + 20},${ok}`],
  [
    'seq,sent_ms,arrived_ms,Gut',
    (ok, at, i) => `${i},${at},${at + 20},${ok ? 'j' : 'n'}`,
    { columns: ['4=status'], up: ['j'] },
  ],
])('%j has send and arrival times', async (header, formatRow, request) => {
  const { trial, imported } = await importLogText(table(header, formatRow), request);
  expect(imported).toMatchObject({ links: 1, heard: 8, lost: 2, about: { sendTimes: 'stamped' } });
  expect(listArrivedHeartbeatRows(trial.observations[0])[4]).toEqual([6, 6000, 6020]);
});

test.each([
  ['time,address,rtt_ms', (ok, at) => `${stamp(at)},${ok ? '10.0.0.1,3' : ','}`, '10.0.0.1'],
  ['time,host,ip,status', (ok, at, i) => `${stamp(at)},db1,${ok ? `10.0.0.${i >> 3},up` : ',down'}`, 'db1'],
  [
    'time,host,ip,status',
    (ok, at, i) => `${stamp(at)},db1,${i === 1 ? '' : '10.0.0.1'},${ok ? 'up' : 'down'}`,
    'db1',
  ],
  [
    'time,host,ip,rtt_ms',
    (ok, at, i) => `${stamp(at)},db1,${ok ? `${i === 1 ? '' : '10.0.0.1'},3` : ','}`,
    'db1',
  ],
  [
    'time,host,via,status',
    (ok, at, i) => `${stamp(at)},db1,${i === 1 ? '' : '10.0.0.1'},${ok ? 'up' : 'down'}`,
    'db1',
  ],
])('%s may lack an address: %#', async (header, formatRow, peer) => {
  const { imported } = await importLogText(table(header, formatRow));
  expect(imported).toMatchObject({ links: 1, heard: 8, lost: 2 });
  expect(imported.silences[0]).toMatchObject({ peer, length: 3000 });
});

test('a duration without an address may be that of a failure', async () => {
  const text = table('time,host,ip,duration_ms', (ok, at) => `${stamp(at)},db1,${ok ? '10.0.0.1' : ''},3`);
  await expect(importLogText(text)).rejects.toMatchObject({ code: 'unread-input', where: 'x.log:6' });
});

test.each([
  ['time,host,rtt_ms', (ok, at) => `${stamp(at)},db1${ok ? ',3' : ''}`],
  ['time,rtt_ms,ttl,comment', (ok, at) => `${stamp(at)}${ok ? ',3,64' : ''}`],
  ['time,status,note', (ok, at) => `${stamp(at)},${ok ? 'up' : 'down,no route'}`],
  ['seq,sent_ms,arrived_ms', (ok, at, i) => `${i},${at}${ok ? `,${at + 3}` : ''}`],
])('the cells that a row below %s lacks are empty', async (header, formatRow) => {
  const { imported } = await importLogText(table(header, formatRow));
  expect(imported).toMatchObject({ links: 1, heard: 8, lost: 2 });
  expect(imported.silences[0].length).toBe(3000);
});

test.each([
  [(second) => `Mon Nov  2 08:00:0${second} 2026`],
  [(second) => `Mon Nov  2 08:00:0${second} UTC 2026`],
  [(second) => `Mon Nov  2 09:00:0${second} CET 2026`, 'Europe/Berlin'],
  [(second) => `Mon Nov 02 2026 09:00:0${second} GMT+0100 (Central European Standard Time)`],
])('a date is spelled out below a header with spaces: %#', async (formatDate, timeZone) => {
  const text = table(
    'Sent At,Mean RTT (ms),Check Status',
    (ok, _, i) => `${formatDate(i)},${ok ? '3,up' : ',down'}`,
  );
  const { imported } = await importLogText(text, { timeZone });
  expect(imported).toMatchObject({ heard: 8, lost: 2, about: { startedAt: START, sendTimes: 'stamped' } });
});

test.each([
  ['a count of lost packets', (ok, i) => (ok ? `${i === 1 ? 2 : 0},0.0003` : '20,'), 2],
  ['a count that is never complete', (_, i) => `${[2, 0.74, 1.37][i] ?? 0},0.0003`, 0],
  ['a fraction', (ok, i) => (ok ? `${i === 1 ? 0.25 : 0},0.0003` : '1,'), 2],
])('a partial loss is a heartbeat in %s', async (_, cells, lost) => {
  const { imported } = await importLogText(
    table('time,loss,median', (ok, at, i) => `${stamp(at)},${cells(ok, i)}`),
  );
  expect(imported).toMatchObject({ heard: 10 - lost, lost });
});

test('the highest count of lost packets may be all of them, unless a flag settles it', async () => {
  const text = table('time,loss', (ok, at, i) => `${stamp(at)},${ok ? i % 3 : 20}`);
  await expect(importLogText(text)).rejects.toMatchObject({
    where: 'x.log:6',
    fix: expect.stringContaining('--down'),
  });
  expect((await importLogText(text, { down: ['20'] })).imported).toMatchObject({ heard: 8, lost: 2 });
});

test.each([
  [['time', 'note=-'], 'invalid-value'],
  [['stauts=status'], 'unknown-name'],
  [['time', 'sent'], 'invalid-file'],
])('rejects --columns %j', async (columns, code) => {
  const text = table('time,status', (_, at) => `${stamp(at)},up`);
  await expect(importLogText(text, { columns })).rejects.toMatchObject({ code });
});

test('the days of a spreadsheet are refused, without a hint to read them as seconds', async () => {
  const text = table(
    'time,status',
    (ok, at) => `${(46_094.4 + at / 86_400_000).toFixed(10)},${ok ? 'up' : 'down'}`,
  );
  await expect(importLogText(text)).rejects.toThrow('look like the days of a spreadsheet');
});
