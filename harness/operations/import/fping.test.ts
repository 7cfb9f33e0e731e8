import { expect, test } from 'vitest';
import { importLogText, listArrivedHeartbeatRows, listLostHeartbeatRows } from '../../dev/testing/logs.ts';

const STAMPED = `[1790000000.00200] db1      : [0], 64 bytes, 2.00 ms (2.00 avg, 0% loss)
[1790000000.50000] 10.0.0.9 : [0], timed out (NaN avg, 100% loss)
ICMP Host Unreachable from 10.0.0.1 for ICMP Echo sent to 10.0.0.9
[1790000001.50000] db1      : [1], timed out (2.00 avg, 50% loss)
[1790000001.50000] 10.0.0.9 : [1], timed out (NaN avg, 100% loss)
[1790000002.00400] db1      : [2], 64 bytes, 4.00 ms (3.00 avg, 33% loss)
[1790000002.50000] 10.0.0.9 : [2], timed out (NaN avg, 100% loss)
`;
const PLAIN = STAMPED.replaceAll(/^\[\S+ /gm, '');
const ROUND_TRIPS = 'db1      : 2.00 - 4.00\n10.0.0.9 : - - -\n';
const TOTALS =
  'db1      : xmt/rcv/%loss = 3/2/33%, min/avg/max = 2.00/3.00/4.00\n10.0.0.9 : xmt/rcv/%loss = 3/0/100%\n';

test.each([
  ['-D -l', STAMPED],
  ['-l', PLAIN],
  ['-D -c', `${STAMPED}\n${TOTALS}`],
  ['-C', `${PLAIN}\n${ROUND_TRIPS}`],
  ['-q -C', ROUND_TRIPS],
  ['-c without lines about timeouts', PLAIN.replaceAll(/.*timed out.*\n/g, '') + TOTALS],
])('reads fping %s', async (_, text) => {
  const { trial, said, imported } = await importLogText(text);
  const [db1, dead] = trial.observations;
  expect(said).toEqual(['recognized as fping']);
  expect(listArrivedHeartbeatRows(db1!)).toEqual([
    [0, 0, 2],
    [2, 2000, 2004],
  ]);
  expect(listLostHeartbeatRows(db1!)).toEqual([[1, 1000]]);
  expect(listLostHeartbeatRows(dead!)).toHaveLength(3);
  expect(imported.openOutages).toEqual([{ peer: '10.0.0.9', when: 'always', length: 2000 }]);
});

test.each([
  ['totals alone', TOTALS, { code: 'not-enough-data' }],
  ['single checks', 'db1 is alive\ndb2 is unreachable\n', { code: 'not-enough-data' }],
  ['a second run', PLAIN + PLAIN, { code: 'invalid-file', where: 'x.log:8' }],
  [
    'a second run of one probe',
    `${PLAIN.split('\n')[0]}\n`.repeat(3),
    { code: 'invalid-file', where: 'x.log:2' },
  ],
  ['a foreign line', `${PLAIN}db2: Name or service not known\n`, { code: 'unread-input', where: 'x.log:8' }],
])('refuses %s', async (_, text, error) => {
  await expect(importLogText(text)).rejects.toMatchObject(error);
});

test('as arrivals, "timed out" is no heartbeat', async () => {
  await expect(importLogText(STAMPED.replace(/^ICMP.*\n/m, ''), { from: 'arrivals' })).rejects.toMatchObject({
    code: 'unread-input',
    message: expect.stringContaining('timed out'),
  });
});
