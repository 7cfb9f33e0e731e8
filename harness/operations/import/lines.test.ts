import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { buildTestTrace, writeTestTrace } from '../../dev/testing/traces.ts';
import { createLogReadStream, forEachLogLine, openTextLog, STDIN_DISPLAY_NAME } from './lines.ts';

const signal = new AbortController().signal;

/** Returns the text as a stream of small chunks, which split lines and characters. */
function chunked(text: string | Buffer, size = 3): Readable {
  const bytes = Buffer.from(text);
  const count = Math.ceil(bytes.length / size);
  return Readable.from(Array.from({ length: count }, (_, i) => bytes.subarray(size * i, size * (i + 1))));
}

async function linesOf(source: Readable): Promise<[text: string, line: number, ended: boolean][]> {
  const lines: [string, number, boolean][] = [];
  const log = await openTextLog(source, 'logs/x.log', signal);
  await forEachLogLine(log, (text, { line }, ended) => lines.push([text, line, ended]));
  return lines;
}

describe('forEachLogLine', () => {
  test('skips blank lines but counts them, with any line break and any chunk size', async () => {
    expect(await linesOf(chunked('\ufeffα 1\r\n\r\n β 2\n\nγ'))).toEqual([
      ['α 1', 1, true],
      [' β 2', 3, true],
      ['γ', 5, false],
    ]);
  });

  test('counts a line break once that is split between two chunks, and ends a line at a bare CR', async () => {
    const first = 'a'.repeat(65_535);
    const lines = await linesOf(Readable.from([Buffer.from(`${first}\r`), Buffer.from('\nb\rc\r')]));
    expect(lines.map(([, line]) => line)).toEqual([1, 2, 3]);
  });

  test('leaves out colours, special spaces, and spaces at the end', async () => {
    expect((await linesOf(chunked('\u001B[32ma\u001B[0m\u00A0b \r\nc'))).map(([text]) => text)).toEqual([
      'a b',
      'c',
    ]);
  });

  test('reads logs that are longer than the head, but rejects endless lines', async () => {
    const many = Array.from({ length: 30_000 }, (_, i) => `α${i}`);
    expect((await linesOf(chunked(many.join('\n'), 1000))).map(([text]) => text)).toEqual(many);
    await expect(linesOf(chunked(`a\n${'x'.repeat(70_000)}`, 5000))).rejects.toMatchObject({
      code: 'invalid-file',
      where: 'x.log:2',
    });
  });

  test('decompresses gzip, even with several members', async () => {
    const compressed = Buffer.concat([gzipSync('a\nb\n'), gzipSync('c\n')]);
    expect((await linesOf(chunked(compressed))).map(([text]) => text)).toEqual(['a', 'b', 'c']);
  });
});

test('the head holds complete lines only, unless there is only one', async () => {
  expect((await openTextLog(chunked('a\r\n\nb\nc'), 'x', signal)).head).toEqual(['a', 'b']);
  expect((await openTextLog(chunked('a'), 'x', signal)).head).toEqual(['a']);
});

describe('openLog', () => {
  const trace = (): Buffer => {
    const path = join(createTestFolder(), 'x.fltrace');
    writeTestTrace(path, buildTestTrace([]));
    return readFileSync(path);
  };
  const capture = Buffer.from('d4c3b2a102000400', 'hex');
  test.each([
    ['a trace', trace, 'use it directly'],
    ['a compressed trace', () => gzipSync(trace()), 'gunzip'],
    [
      'a packet capture',
      () => capture,
      'tcpdump -tt -n -r logs/x.log udp port N | flatline trace import - --from arrivals --unit s',
    ],
    [
      'a compressed pcapng capture',
      () => gzipSync(Buffer.from('0a0d0d0a1c000000', 'hex')),
      'gunzip -c logs/x.log | tcpdump -tt -n -r - udp port N | flatline trace import - --from arrivals --unit s',
    ],
    ['a table of Excel', () => Buffer.from('504b030414000600', 'hex'), 'CSV'],
    ['binary data', () => Buffer.of(1, 0, 2), undefined],
    ['an empty file', () => '', undefined],
  ])('rejects %s', async (_, bytes, fix) => {
    await expect(openTextLog(chunked(bytes()), 'logs/x.log', signal)).rejects.toMatchObject({
      code: 'invalid-file',
      where: 'logs/x.log',
      ...(fix && { fix: expect.stringContaining(fix) }),
    });
  });

  test('rejects a packet capture on standard input', async () => {
    await expect(openTextLog(chunked(capture), STDIN_DISPLAY_NAME, signal)).rejects.toMatchObject({
      fix: expect.stringContaining('tcpdump -tt -n -r - udp port N |'),
      where: 'standard input',
    });
  });

  test('rejects a missing file and a folder', async () => {
    const folder = createTestFolder();
    await expect(openTextLog(createLogReadStream(join(folder, 'x')), 'x', signal)).rejects.toMatchObject({
      code: 'file-not-found',
    });
    await expect(openTextLog(createLogReadStream(folder), folder, signal)).rejects.toMatchObject({
      code: 'invalid-file',
      where: folder,
    });
  });

  test('rejects a gzip file that is cut off', async () => {
    const path = join(createTestFolder(), 'x.gz');
    const text = Array.from({ length: 50_000 }, (_, i) => `${i}\n`).join('');
    writeFileSync(path, gzipSync(text).subarray(0, -100));
    const log = await openTextLog(createLogReadStream(path), path, signal);
    await expect(forEachLogLine(log, () => undefined)).rejects.toMatchObject({
      code: 'invalid-file',
      where: path,
    });
  });
});

test('an abort is not reported as a damaged log', async () => {
  const controller = new AbortController();
  const endless = new Readable({ read: () => undefined });
  const opened = openTextLog(endless, 'standard input', controller.signal);
  controller.abort();
  await expect(opened).rejects.toMatchObject({ name: 'AbortError' });
});
