/** Tests that a log in any encoding is either read exactly, or rejected with the cause. */
import { expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';

const TABLE = 'peer,seq,sent_ms,arrived_ms\nZürich,0,0,5\nZürich,1,100,105\nZärich,0,0,5\nZärich,1,100,105\n';
const NOT_UTF8 = { code: 'invalid-file', message: expect.stringMatching(/^the log is not UTF-8 text/) };

test.each([
  ['UTF-8', Buffer.from(TABLE)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TABLE}`)],
  ['UTF-16LE', Buffer.from(`\ufeff${TABLE}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${TABLE}`, 'utf16le').swap16()],
])('reads the names of peers in %s', async (_, bytes) => {
  const { trial } = await importLogText(bytes);
  expect(trial.observations.map(({ link }) => link.from).sort()).toEqual(['Zärich', 'Zürich']);
});

test.each([
  ['names', TABLE],
  ['a unit', 'seq,sent_µs,arrived_µs\n0,0,5\n1,100,105\n'],
  ['a name far from the start', `${TABLE.slice(0, TABLE.indexOf('\n'))}${'\n'.repeat(99_999)}Köln,0,0,5\n`],
])('rejects a table with %s in Latin-1', async (_, text) => {
  await expect(importLogText(Buffer.from(text, 'latin1'))).rejects.toMatchObject(NOT_UTF8);
});

test.each([
  '3. März 2026 10:00:00\n3. März 2026 10:00:01\n',
  '3 déc. 2026 10:00:00 64 bytes from 10.0.0.1: icmp_seq=1 ttl=64 time=1.5 ms\n',
  'Grüße\n',
])('blames the encoding for the Latin-1 lines %j', async (text) => {
  await expect(importLogText(Buffer.from(text, 'latin1'))).rejects.toMatchObject(NOT_UTF8);
});
