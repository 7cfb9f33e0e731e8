import { expect, test } from 'vitest';
import { importLogText } from '../../../dev/testing/logs.ts';

/** Arrival times every 15 s, with one gap of 60 s. */
const TIMES = [0, 15, 30, 90, 105, 120].map((second) => new Date(Date.UTC(2026, 11, 24, 9, 59, second)));
const iso = TIMES.map((time) => time.toISOString());
const plain = iso.map((time) => time.slice(0, 19).replace('T', ' '));

const table = (
  header: string,
  row: (time: string, i: number) => string,
  times: readonly string[] = plain,
): string => [header, ...times.map(row)].join('\n');

test.each([
  ['Grafana, a row for each value', table('Series;Time;Value', (time) => `db1;${time};1`, iso), 'db1'],
  ['Grafana, a column', table('"Time","a{b=""c,d""}"', (time) => `${time},1`), 'sender'],
  ['a job table', table('worker_id,last_heartbeat_at', (time) => `7,${time}.1+00`), '7'],
  ['names in a header', table('time,node,seq', (time, i) => `${time},a,${i}`, iso), 'a'],
  ['the newest ones first', table('time,node', (time) => `${time},a`, plain.toReversed()), 'a'],
  ['no header', plain.map((time, i) => `a,${i},${time}`).join('\n'), 'a'],
  ['a header in German', table('Knoten;Zeit;Wert', (time) => `Knoten 1;${time},250;1,5`), 'Knoten 1'],
  ['Markdown', table('| node | seen |\n|---|---|', (time) => `| a | ${time} |`), 'a'],
  ['a title and a sum', `${table('Week 52\n\nTime;Series', (time) => `${time};a`)}\nTotal;6`, 'a'],
  ['a date and a time', table('date,time,host', (time) => `${time.replace(' ', ',')},a`), 'a'],
  ['milliseconds since 1970', table('ts,host', (time) => `${Date.parse(`${time}Z`)},a`), 'a'],
  ['the same heartbeat again', table('host,seen', (time) => `a,${time}\na,${time}`), 'a'],
  ['a column of times', table('last_heartbeat_at', (time) => time), 'sender'],
  [
    'columns with other times and texts',
    table(
      'id,created_at,host,last_seen,error',
      (time, i) => `${i},${plain[0]},a,${time},it took too long to answer`,
    ),
    'a',
  ],
])('reads %s', async (_, text, sender) => {
  const { trace, trial, imported, said } = await importLogText(text);
  expect(said[0]).toBe('recognized as csv');
  expect(trial.observations.map(({ link }) => link.from)).toEqual([sender]);
  expect(Array.from(trial.observations[0]!.heard.at)).toEqual([0, 15_000, 30_000, 90_000, 105_000, 120_000]);
  expect(trace.about).toMatchObject({ interval: 15_000, sendTimes: 'unknown' });
  expect(imported.lost).toBe(0);
});

test.each([
  ['an empty cell', ['1', '1', '', '1', 'NaN', '1']],
  ['a metric that is 0', ['1', '1', '0', '1', '0', '1']],
  ['a counter that stands still', ['3', '4', '4', '9', '9', '12']],
])('%s is no heartbeat', async (_, values) => {
  const { trial } = await importLogText(table('Time,Value', (time, i) => `${time},${values[i]}`));
  expect(Array.from(trial.observations[0]!.heard.at)).toEqual([0, 15_000, 90_000, 120_000]);
});

test.each(['seq', 'SeqNo', 'Sequence number', 'hb_seq', 'heartbeat_no'])(
  'the column %s tells heartbeats of the same moment apart, and counts lost ones',
  async (name) => {
    const numbers = [0, 1, 3, 4, 5, 0];
    const times = [plain[0]!, plain[0]!, ...plain.slice(2)];
    const { imported, trial } = await importLogText(
      table(`time,node,${name}`, (time, i) => `${time},a,${numbers[i]}\n${time},b,7${i}`, times),
    );
    expect(imported).toMatchObject({ heard: 12, lost: 1 });
    const [a] = trial.observations;
    expect(Array.from(a!.heard.seq)).toEqual(numbers);
    // The last heartbeat comes from the sender after it restarted.
    expect(Array.from(a!.heard.incarnation!)).toEqual([0, 0, 0, 0, 0, 1]);
    expect(Array.from(a!.lost.seq)).toEqual([2]);
  },
);

test('numbers that go on from sender to sender are no losses', async () => {
  const { imported } = await importLogText(
    table('time,node,seq', (time, i) => `${time},a,${2 * i}\n${time},b,${2 * i + 1}`),
  );
  expect(imported).toMatchObject({ heard: 12, lost: 0 });
});

test('without numbers, says how many rows were left out', async () => {
  const { imported, said } = await importLogText(table('time,node', (time) => `${time},a\n${time},a`));
  expect(imported.heard).toBe(6);
  expect(said[1]).toMatch(/^warning: .*\b6\b/);
});

test.each([
  ['time_s,node,seq', 's', undefined],
  ['Time (s),node,seq', 's', undefined],
  ['t_ms,node,seq', 'ms', undefined],
  ['arrival [µs],node,seq', 'us', undefined],
  ['time,node,seq', 's', 's'],
] as const)('times from 0 need a unit: %s', async (header, unit, option) => {
  const size = { s: 1, ms: 1e3, us: 1e6 }[unit];
  const text = [header, ...[0, 0.1, 0.2, 0.4].map((time, i) => `${time * size},a,${i}`)].join('\n');
  const { trial } = await importLogText(text, option && { unit: option });
  expect(Array.from(trial.observations[0]!.heard.at)).toEqual([0, 100, 200, 400]);
  expect(trial.observations[0]!.link.from).toBe('a');
});

test.each([
  ['a row of units', 'time_s,node,seq\ns,,-\n0.1,a,0\n0.2,a,1\n0.4,a,3\n'],
  ['units in cells', 'time_s,node,seq\n0.1 s,a,0\n0.2 s,a,1\n400 ms,a,3\n'],
  ['a decimal comma', 'Time (s);node;seq\n0,1;a;0\n0,2;a;1\n0,4;a;3\n'],
])('times from 0 may have %s', async (_, text) => {
  const { imported, trial } = await importLogText(text);
  expect(Array.from(trial.observations[0]!.heard.at)).toEqual([0, 100, 300]);
  expect(imported).toMatchObject({ heard: 3, lost: 1 });
});

test('a time from 0 that is no number is named', async () => {
  const text = 'time_s,node,seq\nabout 0.1,a,0\n0.2,a,1\n0.3,a,2\n';
  await expect(importLogText(text)).rejects.toMatchObject({ code: 'invalid-file', where: 'x.log:2' });
});

test('without a unit, the message names what to do', async () => {
  await expect(importLogText('time,node,seq\n0.1,a,0\n0.2,a,1\n')).rejects.toMatchObject({
    code: 'invalid-file',
    fix: expect.stringMatching(/--unit s.*time_s/),
  });
});

test('Grafana can have a column for each sender', async () => {
  const { trial } = await importLogText(
    table('"Time","a","b"', (time, i) => `${time},1,${i === 1 ? '' : '1'}`),
  );
  expect(trial.observations.map(({ link, heard }) => [link.from, heard.at.length])).toEqual([
    ['a', 6],
    ['b', 5],
  ]);
});

test.each([
  ['a log', plain.map((time) => `${time},100 INFO: no action. I am (pg-1), the leader`).join('\n')],
  ['an export of a log', table('Time,Line,id', (time, i) => `${time},"node a is up",${i}_a`)],
])('%s is no table of heartbeats', async (_, text) => {
  await expect(importLogText(text)).rejects.toMatchObject({ code: 'invalid-file' });
});
