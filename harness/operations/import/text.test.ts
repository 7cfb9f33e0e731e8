import { expect, test } from 'vitest';
import { convertToUtf8Text } from './text.ts';

const TEXT = 'peer,seq\nZürich,1\nMálaga,2\n';
const bigEndian = (text: string): Buffer => Buffer.from(text, 'utf16le').swap16();

async function read(bytes: Buffer, size: number): Promise<string> {
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(size * i, size * (i + 1)),
  );
  const parts: Uint8Array[] = [];
  for await (const part of convertToUtf8Text(toStream(chunks), bytes)) parts.push(part);
  return Buffer.concat(parts).toString().replace('\ufeff', '');
}

async function* toStream(chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks;
}

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16, as PowerShell writes it', Buffer.from(`\ufeff${TEXT}`, 'utf16le')],
  ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16 of the other kind', bigEndian(`\ufeff${TEXT}`)],
  ['UTF-16 of the other kind without a mark', bigEndian(TEXT)],
  ['the encoding of Excel in western Europe', Buffer.from(TEXT, 'latin1')],
  [
    'the encoding and line ends of old Macs',
    Buffer.from(TEXT.replaceAll('\n', '\r').replace('ü', '\u009f').replace('á', '\u0087'), 'latin1'),
  ],
])('reads %s, in pieces of any size', async (_, bytes) => {
  for (const size of [1, 2, 3, 5, 1000]) expect(await read(bytes, size)).toBe(TEXT);
});
