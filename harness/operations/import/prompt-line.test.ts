import { expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';
import { removeLeadingPrompt } from './prompt-line.ts';

test.each([
  '$ ./probe.sh db1',
  '# fping -C 6 -q db1 db2',
  'ana@web-1:~/größe$ cat probes.csv',
  '\u001B[32mana@web-1\u001B[0m:~$ ./probe.sh',
  '[root@web-1 tmp]# ./probe.sh',
  'ana@mac ~ % ./probe.sh',
  '/ # ./probe.sh',
  'PS C:\\Users\\Ana> type probes.csv',
])('empties the line %j', (line) => {
  expect(removeLeadingPrompt(`\n${line}\r\n1\n`)).toBe('\n\r\n1\n');
});

test.each(['# seq,sent_ms,arrived_ms', '# ping ms,time', '% loss;time', 'rabbit@db1 is up', '1\n$ ls'])(
  'keeps %j',
  (text) => {
    expect(removeLeadingPrompt(text)).toBe(text);
  },
);

test.each([
  ['fping', '# fping -C 3 -q db1\ndb1 : 0.41 - 0.44\n'],
  ['csv', '$ cat x.csv\nseq,sent_ms,arrived_ms\n0,0,1\n1,1000,\n2,2000,2001\n'],
])('recognizes %s below its command', async (format, text) => {
  const { imported, said } = await importLogText(text);
  expect(said[0]).toBe(`recognized as ${format}`);
  expect(imported).toMatchObject({ heard: 2, lost: 1 });
});
