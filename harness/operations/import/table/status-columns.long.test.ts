import { expect, test } from 'vitest';
import { importLogText, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

const timeOf = (row: number): string => new Date(Date.UTC(2026, 9, 13, 8, 0, 15 * row)).toISOString();

/**
 * Builds a table with a row every 15 s. After the time, the rows listed in `failed` have the cells `bad`, and
 * the others have `good`.
 */
function table(header: string, good: string, bad: string, failed = [4, 5], length = 10): string {
  const separator = header.includes(';') ? ';' : ',';
  const rows = Array.from({ length }, (_, i) => timeOf(i) + separator + (failed.includes(i) ? bad : good));
  return `${[header, ...rows].join('\n')}\n`;
}

test.each([
  ['time,monitor,status,ping_ms', 'a,up,3', 'a,down,'],
  ['time,instance,up', 'a,1', 'a,0'],
  ['time,host,success', 'a,TRUE', 'a,FALSE'],
  ['time,host,failed', 'a,false', 'a,true'],
  ['time,host,exit_code', 'a,0', 'a,7'],
  ['time,host,Loss%', 'a,20.00', 'a,100.00'],
  ['time,host,packet_loss', 'a,0', 'a,1'],
  ['time,url,HTTP Status', 'a,200', 'a,503'],
  ['time,url,status', 'a,200 OK', 'a,502 Bad Gateway'],
  ['time,host,rtt', 'a,1.5', 'a,timed out'],
  ['time,host,latency_ms', 'a,1.5', 'a,'],
  ['time,host,latency_ms', 'a,1.5', 'a,-1'],
  ['time,host,Zustand', 'a,OK', 'a,DOWN'],
  ['time,result', 'ok', 'timeout'],
  ['time,host,result,code', 'a,Success,0', 'a,TimedOut,11010'],
  ['time,host,result,code', 'a,Success,0', 'a,Failed,1'],
  ['time,host,success,status', 'a,true,0', 'a,false,0'],
  ['time,host_up,rtt', '1,3', '0,0'],
])('%s: %s is heard, and %s is lost', async (header, good, bad) => {
  const { imported, trial } = await importLogText(table(header, good, bad));
  expect(imported).toMatchObject({ heard: 8, lost: 2, links: 1, about: { interval: 15_000 } });
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [4, 60_000],
    [5, 75_000],
  ]);
});

test.each([
  ['time,db1,db2', '1,1', '1,0'],
  ['Time;db1;db2', '1,00;1,00', '1,00;0,00'],
  ['Time,db1,db2,note', '1,1,ok', '1,0,ok'],
  ['Time,db1,db2,note', '1,1,checked', '1,0,checked'],
  ['Time,db1,db2', '12.1 ms,3.0 ms', '12.0 ms,'],
  ['Time,db1,db2', 'UP,UP', 'UP,DOWN'],
  ['Time,node_1,db2', '1,1', '1,0'],
])('%s with %s and %s has a sender in each column', async (header, good, bad) => {
  const { imported } = await importLogText(table(header, good, bad));
  expect(imported).toMatchObject({ heard: 18, lost: 2, links: 2 });
  expect(imported.silences[0]).toEqual({ peer: 'db2', from: 45_000, length: 45_000 });
});

test('the first failure can be far down, and a total is no attempt', async () => {
  const { imported } = await importLogText(
    `${table('Time,db1,db2', '1,1', '1,0', [1005], 1010)}Total,1010,1009\n`,
  );
  expect(imported).toMatchObject({ heard: 2019, lost: 1 });
});

test.each([
  ['start', [0, 1], 30_000],
  ['end', [7, 8, 9], 45_000],
  ['always', [0, 1, 2, 3, 4, 5, 6, 7, 8, 9], 135_000],
])('reports a sender that is down: %s', async (when, failed, length) => {
  const { imported } = await importLogText(table('Time,db1,db2', '1,1', '1,0', failed));
  expect(imported).toMatchObject({ lost: failed.length, openOutages: [{ peer: 'db2', when, length }] });
});

test('failed attempts at both ends count beside sequence numbers', async () => {
  const rows = [0, 1, 0, 1, 1, 0].map((up, i) => `${timeOf(i)},${i},${up}`);
  const { trial } = await importLogText(['time,seq,up', ...rows].join('\n'));
  expect(listLostHeartbeatRows(trial.observations[0]!).map(([seq]) => seq)).toEqual([0, 2, 5]);
});

test('names a sender whose rows end early', async () => {
  const { said } = await importLogText(`${table('time,host', 'a', 'a')}${timeOf(0)},b\n${timeOf(1)},b\n`);
  expect(said[1]).toMatch(/b in the last 2m/);
});

test.each([
  ['an unknown status', 'time,host,status', 'a,200', 'a,404'],
  ['an unused column with few values', 'time,host,Zustand', 'a,an', 'a,aus'],
  ['an unused column of 1 and 0', 'time,host,erreichbar', 'a,1', 'a,0'],
  ['an unused column with gaps', 'time,host,Antwortzeit', 'a,1.5', 'a,'],
  ['an unused column with a failure', 'time,host,note', 'a,', 'a,connection refused'],
  ['a latency of 0', 'time,host,rtt', 'a,12.5', 'a,0'],
  ['a latency that is a timeout', 'time,host,rtt', 'a,12.5', 'a,5000'],
  ['a status where 0 may be success', 'time,host,state', 'a,1', 'a,2'],
])('%s stops the import, unless it is accepted', async (_, header, good, bad) => {
  const text = table(header, good, bad);
  await expect(importLogText(text)).rejects.toMatchObject({
    code: 'unread-input',
    message: expect.stringContaining('x.log:6: '),
    fix: expect.stringMatching(/--columns.*--ignore-unread/),
  });
  const { imported, said } = await importLogText(text, { ignoreUnread: true });
  expect(imported.heard).toBe(10);
  expect(said).toEqual(['recognized as csv', expect.stringMatching(/^warning: .*x\.log:/)]);
});

test.each([
  ['a row with more cells', table('time,host', 'a', 'a,kaputt')],
  ['a flag that is mostly 0', table('time,Ausfall', '0', '1')],
  ['a row without a time', `${table('time,host', 'a', 'a')}soon,no reply\n`],
  ['an unknown status beside arrival times', 'seq,sent_ms,arrived_ms,status\n0,0,1,ok\n1,100,600,slow\n'],
  [
    'a list of incidents',
    `time,status\n${[0, 1, 90, 92].map((row, i) => `${timeOf(row)},${i % 2 ? 'up' : 'down'}\n`).join('')}`,
  ],
])('refuses %s', async (_, text) => {
  await expect(importLogText(text)).rejects.toMatchObject({ code: 'unread-input' });
});

test('words that take turns are refused as senders, even with --ignore-unread', async () => {
  const text = table('time,Zustand', 'an', 'aus');
  await expect(importLogText(text, { ignoreUnread: true })).rejects.toMatchObject({
    code: 'missing-value',
    fix: expect.stringContaining('--columns "Zustand=status" and --up'),
  });
  const { imported } = await importLogText(text, { columns: ['Zustand=status'], up: ['an'] });
  expect(imported).toMatchObject({ heard: 8, lost: 2, links: 1 });
});

test('names a column of row ids that was taken for senders', async () => {
  const text = `id,time,status\n${[0, 1, 2].map((i) => `${i},${timeOf(i)},up\n`).join('')}`;
  await expect(importLogText(text)).rejects.toMatchObject({
    code: 'missing-value',
    fix: expect.stringContaining('--columns "id=-"'),
  });
  expect((await importLogText(text, { columns: ['-', 'time', 'status'] })).imported).toMatchObject({
    heard: 3,
    links: 1,
  });
});

test('labels, ids and measurements get one warning', async () => {
  const rows = Array.from(
    { length: 12 },
    (_, i) => `${timeOf(i >> 1)},${i % 2 ? 'a,west' : 'b,east'},${i},${3 + (i % 3)}`,
  );
  const { said } = await importLogText(['time,host,region,row,cpu', ...rows].join('\n'));
  expect(said).toEqual(['recognized as csv', 'warning: ignored columns: region, row, cpu']);
});

test.each([
  [{ up: ['an'] }, 2],
  [{ down: ['AUS'] }, 2],
  [{ up: ['an', 'aus'] }, 0],
])('--columns with %o settles an unknown status', async (lists, lost) => {
  const columns = ['time', 'peer', 'status'];
  const { imported } = await importLogText(table('time,host,Zustand', 'a,an', 'a,aus'), {
    columns,
    ...lists,
  });
  expect(imported).toMatchObject({ heard: 10 - lost, lost });
});

test.each([
  [{ columns: ['time', 'peer'] }, 'invalid-value'],
  [{ columns: ['time', 'peer', 'stat'] }, 'unknown-name'],
  [{ up: ['an'] }, 'missing-value'],
])('rejects %o', async (options, code) => {
  await expect(importLogText(table('time,host,Zustand', 'a,an', 'a,aus'), options)).rejects.toMatchObject({
    code,
  });
});

test('reads the CSV of mtr, whose status is OK at 100 % loss', async () => {
  const rows = [0, 0, 100, 0].flatMap((loss, i) => [
    `MTR.0.95,${1790000000 + 60 * i},OK,db1,1,10.0.0.1,0.00,60,0,0.22`,
    `MTR.0.95,${1790000000 + 60 * i},OK,db1,2,10.0.1.5,${loss}.00,60,${0.6 * loss},3.83`,
  ]);
  const { imported } = await importLogText(
    ['Mtr_Version,Start_Time,Status,Host,Hop,Ip,Loss%,Snt, ,Last,', ...rows].join('\n'),
  );
  expect(imported.silences[0]).toEqual({ peer: '10.0.1.5', from: 60_000, length: 120_000 });
});

test('a column that repeats the day marks no failure', async () => {
  const rows = Array.from({ length: 10 }, (_, i) => {
    const time = new Date(Date.UTC(2026, 9, 13, 23, 55 + i)).toISOString();
    return `${time},${time.slice(0, 10)},a,${i === 4 ? 'DOWN' : 'UP'}`;
  });
  const { imported } = await importLogText(['TIMESTAMP,DATE,URL,STATUS', ...rows].join('\n'));
  expect(imported).toMatchObject({ heard: 9, lost: 1 });
});

test.each(['note', 'err'])('a column "%s" that few rows fill has no senders, and is quoted', async (name) => {
  await expect(importLogText(table(`time,rtt_ms,${name}`, '12,', '12,no route'))).rejects.toMatchObject({
    code: 'unread-input',
    message: expect.stringContaining('no route'),
  });
});

test.each([
  table('time,host,password,status', 'a,hunter2,200', 'a,hunter2,404'),
  table('time,API Token,status', 'hunter2,200', 'hunter2,404'),
  table('time,host,password', 'a,x', 'a,x,hunter2'),
  'seq,sent_ms,arrived_ms,token,status\n0,0,1,hunter2,ok\n1,100,600,hunter2,slow\n',
])('a quoted row hides the cells of secret columns: %#', async (text) => {
  await expect(importLogText(text)).rejects.toThrow('•••');
  const { said, imported } = await importLogText(text, { ignoreUnread: true });
  expect(JSON.stringify([said, imported])).not.toContain('hunter2');
});

test('refuses a run of zeros in an unused measurement', async () => {
  const failed = Array.from({ length: 30 }, (_, i) => 40 + i);
  await expect(importLogText(table('time,rtt_ms,bytes', '12,64', '12,0', failed, 100))).rejects.toMatchObject(
    {
      code: 'unread-input',
      where: 'x.log:42',
    },
  );
});

test.each(['load', 'backlog'])('accepts a gauge "%s" that is often 0', async (name) => {
  const rows = Array.from({ length: 100 }, (_, i) => `${timeOf(i)},12,${i % 10 < 4 ? 0 : 1 + (i % 13)}`);
  const { imported } = await importLogText([`time,rtt_ms,${name}`, ...rows].join('\n'));
  expect(imported).toMatchObject({ heard: 100, lost: 0 });
});

test('with --down, empty cells are heartbeats only in a column that marks nothing but failures', async () => {
  const options = { columns: ['time', '-', 'status'], down: ['no route'] };
  const errors = table('time,rtt_ms,err', '12,', '12,no route');
  expect((await importLogText(errors, options)).imported).toMatchObject({ heard: 8, lost: 2 });
  await expect(importLogText(`${errors}${timeOf(10)},12,refused\n`, options)).rejects.toThrow('x.log:12: ');
  const states = table('time,rtt_ms,state', '12,fine', '12,');
  expect((await importLogText(states, options)).imported).toMatchObject({ heard: 8, lost: 2 });
});

test('recognizes the export of a monitor with messages, and suggests --up first for an unknown status', async () => {
  const text = table('Checked At,Monitor,Status,Message', 'api,Up,200 - OK', 'api,Degraded,200 - OK', [4]);
  await expect(importLogText(text)).rejects.toMatchObject({
    code: 'unread-input',
    fix: expect.stringMatching(/^list the success values with --up/),
  });
  expect((await importLogText(text, { up: ['Up'] })).imported).toMatchObject({ heard: 9, lost: 1 });
});

test.each([{}, { up: ['0'] }, { up: ['Success'] }, { down: ['Failed'] }])(
  'a column of zeros beside a clear status is read with %j',
  async (options) => {
    const text = table('time,host,result,rtt_ms,code', 'a,Success,12.5,0', 'a,Failed,,0');
    expect((await importLogText(text, options)).imported).toMatchObject({ heard: 8, lost: 2 });
  },
);

test('a code that contradicts a clear status is still refused', async () => {
  await expect(importLogText(table('time,result,code', 'Success,0', 'Success,7'))).rejects.toMatchObject({
    code: 'unread-input',
  });
});

test('a value of --up that no row has is refused', async () => {
  await expect(importLogText(table('time,status', 'an', 'aus'), { up: ['0'] })).rejects.toMatchObject({
    code: 'not-enough-data',
    fix: expect.stringContaining('exactly as the log has them'),
  });
});
