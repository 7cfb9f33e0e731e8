import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { parseAllowedPeers } from './allowed-peers.ts';

function fileWith(content: string | Buffer): string {
  const file = join(createTestFolder(), 'peers.txt');
  writeFileSync(file, content);
  return file;
}

const LIST = '# databases\ndb1\ndb-ü # Munich\n\nweb-*-eu\n10.1.0.0/16\nfd00::/8\n';

test.each([
  ['as it is', LIST],
  ['from Windows', `\ufeff${LIST.replaceAll('\n', '\r\n')}`],
  ['in UTF-16', Buffer.from(`\ufeff${LIST}`, 'utf16le')],
  ['in one line', '"db1", db-ü;web-*-eu\t10.1.0.0/16 fd00::/8'],
])('a file %s', (_, content) => {
  const { hasName, hasAddress } = parseAllowedPeers([fileWith(content)]);
  const names = ['db1', 'db-ü', 'web-7-eu', 'db10', 'web-eu', 'web-7-eu2', 'databases'];
  expect(names.filter(hasName)).toEqual(['db1', 'db-ü', 'web-7-eu']);
  const addresses = ['10.1.9.9', '::ffff:10.1.0.1', 'fd12::1', '10.2.0.1', '::1', 'unknown'];
  expect(addresses.filter(hasAddress)).toEqual(['10.1.9.9', '::ffff:10.1.0.1', 'fd12::1']);
});

test('networks alone allow any name, and names alone any address', () => {
  const networks = parseAllowedPeers(['10.0.0.0/8,192.168.0.7', '::1']);
  expect(networks.hasName('whoever')).toBe(true);
  expect(['10.3.0.1', '192.168.0.7', '::1', '192.168.0.8'].map(networks.hasAddress)).toEqual([
    true,
    true,
    true,
    false,
  ]);
  expect(parseAllowedPeers([fileWith('db1')]).hasAddress('192.168.0.8')).toBe(true);
});

test.each([
  ['db1\n10.0.0/8', 'invalid-value', ':2'],
  ['10.0.0.0/33', 'invalid-value', ':1'],
  ['10.0.0.*', 'invalid-value', ':1'],
  ['10.0.0.0/255.0.0.0', 'invalid-value', ':1'],
  ['10.0.0.1-10.0.0.9', 'invalid-value', ':1'],
  ['10.1.*', 'invalid-value', ':1'],
  ['10/8', 'invalid-value', ':1'],
  ['[::1]', 'invalid-value', ':1'],
  ['10.0.0.256', 'invalid-value', ':1'],
  ['db1\n\ndb(2)', 'invalid-value', ':3'],
  ['# nobody yet\n', 'invalid-file', ''],
])('%j is refused, with its line', (content, code, line) => {
  const file = fileWith(content);
  expect(() => parseAllowedPeers([file])).toThrow(expect.objectContaining({ code, where: `${file}${line}` }));
});
