import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../../dev/testing/logs.ts';

const THREE = `seq,sent_ms,arrived_ms
0,0,12.5
1,100.001,
2,200,211
`;

test('reads a heartbeat per line, lost if it has no arrival', async () => {
  const { trace, trial, imported, said } = await importLogText(THREE);
  const [observation] = trial.observations;
  expect(listArrivedHeartbeatRows(observation!)).toEqual([
    [0, 0, 12.5],
    [2, 200, 211],
  ]);
  expect(listLostHeartbeatRows(observation!)).toEqual([[1, 100.001]]);
  expect(observation).toMatchObject({ link: { from: 'sender', to: 'observer' }, from: 0, until: 211 });
  expect(trace.about).toEqual({
    name: 'x',
    interval: 100,
    sendTimes: 'stamped',
    clock: 'shared by sender and observer',
    origin:
      'x.log, imported as csv: send and arrival times as recorded, missing sequence numbers are lost heartbeats',
  });
  expect(imported).toMatchObject({ heard: 2, lost: 1, links: 1, duration: 211, measuredInterval: 100 });
  expect(said).toEqual(['recognized as csv']);
});

test.each([
  ['columns in another order', 'arrived_ms,seq,sent_ms\n12.5,0,0\n,1,100.001\n211,2,200\n'],
  [
    'Windows line breaks, blank lines and spaces',
    '\r\nseq, sent_ms ,arrived_ms\r\n0, 0,12.5\r\n\r\n1,100.001, \r\n2,200,211\r\n',
  ],
  ['a byte order mark and no final line break', `\ufeff${THREE.trimEnd()}`],
  ['quotes', '"seq","sent_ms","arrived_ms"\n"0","0","12.5"\n1,100.001,""\n2,2e2,211\n'],
  ['gzip', gzipSync(THREE)],
  ['semicolons and decimal commas', THREE.replaceAll(',', ';').replaceAll('.', ',')],
  ['tabs', THREE.replaceAll(',', '\t')],
  ['a line for Excel', `sep=;\n${THREE.replaceAll(',', ';')}`],
  ['a title and an empty row', `My "db1", Monday,,\n,,\n${THREE}`],
  ['names in other letters', THREE.replace('seq,sent_ms,arrived_ms', 'SEQ,Sent (ms),arrivedMs')],
  ['another spelling of the number', THREE.replace('seq', 'SeqNo')],
  ['units below the header, and empty rows', THREE.replace('\n', '\n-,ms,ms\n,,\n  \n')],
  ['empty cells as programs write them', THREE.replace('100.001,', '100.001,NaN')],
  ['a code block', `\`\`\`csv\n${THREE}\`\`\`\n`],
  ['UTF-16', Buffer.from(`\ufeff${THREE}`, 'utf16le')],
  ['line ends of old Macs', THREE.replaceAll('\n', '\r')],
])('accepts %s', async (_, text) => {
  const [observation] = (await importLogText(text)).trial.observations;
  expect(listArrivedHeartbeatRows(observation!)).toEqual([
    [0, 0, 12.5],
    [2, 200, 211],
  ]);
  expect(listLostHeartbeatRows(observation!)).toEqual([[1, 100.001]]);
});

test.each([
  ['in the names of columns', 'seq,sent_s,Arrival time (s)', undefined],
  ['from --unit', 'seq,sent,received', 's'],
] as const)('times can have another unit, %s', async (_, header, unit) => {
  const { trial } = await importLogText(`${header}\n0,0,0.0125\n1,0.1,0.111\n`, unit && { unit });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 12.5],
    [1, 100, 111],
  ]);
});

test('reads a link per peer, in order of arrival, with incarnations', async () => {
  const { trial } = await importLogText(
    'peer,incarnation,seq,sent_ms,arrived_ms\nb,0,0,50,61\na,0,0,0,1010\na,0,1,100,150\nb,1,0,200,\na,1,0,1200,1201\n',
  );
  expect(trial.observations.map(({ link, from, until }) => [link.from, from, until])).toEqual([
    ['b', 50, 200],
    ['a', 0, 1201],
  ]);
  expect(listArrivedHeartbeatRows(trial.observations[1]!)).toEqual([
    [1, 100, 150],
    [0, 0, 1010],
    [0, 1200, 1201],
  ]);
  expect([...trial.observations[1]!.heard.incarnation!]).toEqual([0, 0, 1]);
});

test('measures the interval in the first incarnation of a sender', async () => {
  const { trace, imported } = await importLogText(
    'incarnation,seq,sent_ms,arrived_ms\n0,0,0,1\n0,1,100,101\n1,2,1200,1201\n1,3,2400,2401\n',
  );
  expect(trace.about.interval).toBe(100);
  expect(imported.measuredInterval).toBe(100);
});

test('reads a link per observer', async () => {
  const { trial } = await importLogText(
    'seq,sent_ms,arrived_ms,peer,observer\n0,0,5,a,x\n0,0,6,a,y\n1,100,107,a,x\n',
  );
  expect(trial.observations.map(({ link, heard }) => [link.from, link.to, [...heard.at]])).toEqual([
    ['a', 'x', [5, 107]],
    ['a', 'y', [6]],
  ]);
});

test('keeps duplicates and reordered heartbeats', async () => {
  const { trial } = await importLogText('seq,sent_ms,arrived_ms\n0,0,5\n0,0,9\n2,200,205\n1,100,206\n');
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 5],
    [0, 0, 9],
    [2, 200, 205],
    [1, 100, 206],
  ]);
});

test('shifts times since the epoch to start at 0', async () => {
  const { trace, trial } = await importLogText(
    'seq,sent_ms,arrived_ms\n7,1697189070697.100,1697189070698.123\n8,1697189070797.1,1697189070798.1\n',
  );
  expect(trace.about.startedAt).toBe(1_697_189_070_697);
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [7, 0, 1.023],
    [8, 100, 101],
  ]);
});

test.each([
  ['the start of a computer', 5e10],
  ['a start that makes them fall into the next century', 5e12],
])('times since %s are no date', async (_, start) => {
  const { trace, trial } = await importLogText(
    `seq,sent_ms,arrived_ms\n0,${start},${start + 1}\n1,${start + 100},${start + 101}\n`,
  );
  expect(trial.observations[0]!.from).toBe(0);
  expect(trace.about).not.toHaveProperty('startedAt');
});

test.each([
  ['of Excel in America', ',', '12/24/2026 9:59:59.900 AM', '12/24/2026 10:00:00.000 AM'],
  ['of Excel in Germany', ';', '24.12.2026 09:59:59,900', '24.12.2026 10:00:00,000'],
  ['of programs', ',', '2026-12-24T09:59:59.900Z', '2026-12-24T10:00:00.000Z'],
])('reads dates %s', async (_, separator, first, second) => {
  const rows = [
    ['seq', 'sent_ms', 'arrived_ms'],
    ['0', first, second],
    ['1', second, second],
  ];
  const { trace, trial } = await importLogText(rows.map((row) => row.join(separator)).join('\n'));
  expect(trace.about).toMatchObject({ interval: 100, startedAt: Date.UTC(2026, 11, 24, 9, 59, 59, 900) });
  expect(listArrivedHeartbeatRows(trial.observations[0]!)).toEqual([
    [0, 0, 100],
    [1, 100, 100],
  ]);
});

test('says that 01/02/2026 can be two days', async () => {
  const { said } = await importLogText(
    'seq,sent_ms,arrived_ms\n0,01/02/2026 10:00:00,01/02/2026 10:00:00\n1,01/02/2026 10:00:01,01/02/2026 10:00:01\n',
  );
  expect(said.at(-1)).toMatch(/^warning: .*month/);
});

describe('with unrelated clocks', () => {
  const text = 'seq,sent_ms,arrived_ms,peer\n0,5000,100,a\n1,5100,205,a\n0,90,101,b\n1,190,203,b\n';

  test('rejects arrivals before their sending, and suggests --clocks unrelated', async () => {
    await expect(importLogText(text)).rejects.toMatchObject({
      code: 'invalid-file',
      where: 'x.log:2',
      fix: expect.stringContaining('--clocks unrelated'),
    });
  });

  test('the observer’s clock says when the trace began', async () => {
    const { trace } = await importLogText(
      'seq,sent_ms,arrived_ms\n0,5000,1697189070100\n1,5100,1697189070205\n',
      { clocks: 'unrelated' },
    );
    expect(trace.about.startedAt).toBe(1_697_189_070_100);
  });

  test('--clocks unrelated gives the fastest heartbeat of each sender no delay', async () => {
    const { trial } = await importLogText(text, { clocks: 'unrelated' });
    expect(trial.observations.map(listArrivedHeartbeatRows)).toEqual([
      [
        [0, 100, 100],
        [1, 200, 205],
      ],
      [
        [0, 101, 101],
        [1, 201, 203],
      ],
    ]);
  });

  test('rejects a peer without arrivals', async () => {
    const promise = importLogText(`${text}0,1,,c\n`, { clocks: 'unrelated' });
    await expect(promise).rejects.toMatchObject({ code: 'not-enough-data', where: 'x.log' });
  });
});

test('ignores unknown columns, with a warning', async () => {
  const { said } = await importLogText('hops,seq,sent_ms,arrived_ms\n14,0,0,1\n14,1,100,101\n');
  expect(said).toEqual(['recognized as csv', expect.stringMatching(/^warning: .*hops/)]);
});

test('a sequence number without a row is a lost heartbeat', async () => {
  const { trial, said } = await importLogText('seq,sent_ms,arrived_ms\n0,0,1\n4,400,401\n1,100,\n');
  expect(listLostHeartbeatRows(trial.observations[0]!)).toEqual([
    [1, 100],
    [2, 200],
    [3, 300],
  ]);
  expect(said).toEqual(['recognized as csv']);
});

test('numbers that start over are a restart, whose downtime is reported', async () => {
  const text = 'seq,sent_ms,arrived_ms\n4,400,401\n5,500,501\n0,9600,9601\n1,9700,9701\n';
  const { trial, imported, said } = await importLogText(text);
  expect([...trial.observations[0]!.heard.incarnation!]).toEqual([0, 0, 1, 1]);
  expect(imported.lost).toBe(0);
  expect(said[1]).toContain('downtime of 9.1s');
});

test('a total below the table is skipped, with a warning', async () => {
  const { imported, said } = await importLogText(`${THREE}Total,300,223.5\n`);
  expect(imported).toMatchObject({ heard: 2, lost: 1 });
  expect(said[1]).toContain('x.log:5');
});

test('uses --interval, and warns if the log contradicts it', async () => {
  const { trace, said } = await importLogText(THREE, { interval: 50 });
  expect(trace.about.interval).toBe(50);
  expect(said.at(-1)).toMatch(/^warning: .* 100ms .* 50ms/);
});

const HEAD = 'seq,sent_ms,arrived_ms\n';
const FIFTEEN = Array.from({ length: 15 }, (_, seq) => `${seq},${100 * seq},${100 * seq + 1}\n`).join('');

test.each([
  ['an empty file', '', 'invalid-file', 'x.log', 'empty'],
  ['blank lines only', '\n\n', 'invalid-file', 'x.log', 'header'],
  ['a header without heartbeats', HEAD, 'not-enough-data', 'x.log', 'heartbeats'],
  ['a missing header', '0,0,1\n1,100,101\n', 'invalid-file', 'x.log:1', 'no column of times'],
  ['a misspelled column', 'seq,sent_ms,arived_ms\n', 'invalid-file', 'x.log:1', 'did you mean "arrived_ms"?'],
  [
    'a misspelled optional column',
    'seq,sent_ms,arrived_ms,pear\n',
    'invalid-file',
    'x.log:1',
    'did you mean "peer"?',
  ],
  ['a duplicate column', 'seq,sent_ms,arrived_ms,seq\n', 'invalid-file', 'x.log:1', 'duplicate'],
  ['text instead of a time', `${HEAD}${FIFTEEN}15,1500,abc\n`, 'invalid-file', 'x.log:17', 'arrived_ms'],
  ['a hexadecimal time', `${HEAD}0,0x10,1\n`, 'invalid-file', 'x.log:2', 'sent_ms'],
  ['an empty send time', `${HEAD}0,,1\n`, 'unread-input', 'x.log:2', '0,,1'],
  ['a negative number', `${HEAD}-1,0,1\n`, 'invalid-file', 'x.log:2', 'seq'],
  ['a number above 2^32 - 1', `${HEAD}4294967296,0,1\n`, 'invalid-file', 'x.log:2', 'seq'],
  ['an extra field', `${HEAD}0,0,1,2\n`, 'unread-input', 'x.log:2', '0,0,1,2'],
  [
    'an empty peer among several',
    `peer,${HEAD}a,0,0,1\nb,0,0,1\n,1,9,\n`,
    'invalid-file',
    'x.log:4',
    'no sender',
  ],
  [
    'a send time that goes back',
    `${HEAD}0,0,1\n1,100,101\n2,99,102\n`,
    'invalid-file',
    'x.log:4',
    '(line 3)',
  ],
  [
    'a send time of a lost heartbeat that goes back',
    `${HEAD}1,100,101\n2,99,\n`,
    'invalid-file',
    'x.log:3',
    '(line 2)',
  ],
  [
    'a late heartbeat that was sent after a newer one',
    `${HEAD}0,0,1\n5,500,501\n1,100,502\n4,600,601\n`,
    'invalid-file',
    'x.log:5',
    '(line 3)',
  ],
  ['a single heartbeat without --interval', `${HEAD}0,0,1\n`, 'missing-value', 'x.log', 'interval'],
  ['a log of many years', `${HEAD}0,0,1\n1,5e11,5e11\n`, 'too-large', 'x.log', '138889h'],
  [
    'a number that can mean two',
    'seq;sent_ms;arrived_ms\n0;0;1,234\n',
    'invalid-file',
    'x.log:2',
    '1234 or 1.234',
  ],
  ['a quote that is not closed', `${HEAD}0,"0,1\n`, 'invalid-file', 'x.log:2', 'Quote Not Closed'],
])('rejects %s', async (_, text, code, where, part) => {
  await expect(importLogText(text, { from: 'csv' })).rejects.toMatchObject({
    code,
    where,
    message: expect.stringContaining(part),
  });
});

test('--peer renames the only sender, and is rejected if there are several', async () => {
  const text = 'seq,sent_ms,arrived_ms,peer\n0,0,1,a\n1,100,101,a\n';
  expect((await importLogText(text, { peer: 'n1' })).trial.observations[0]!.link.from).toBe('n1');
  const promise = importLogText(`${text}0,0,1,b\n`, { peer: 'n1' });
  await expect(promise).rejects.toMatchObject({ code: 'unsupported', where: 'flag --peer' });
});
