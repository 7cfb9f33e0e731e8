/** Generates passwords, and URLs and commands that contain them, for tests of redaction. */
import { fc } from '@fast-check/vitest';
import { quotePosixArgument } from '../../base/platform/quoting.ts';

const PUNCTUATION = [...'!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~ €é😀', '%40', '%zz', '://', '@@', '$$'];
const PART = /Zq[a-f]\d{3}Jx/g;

const part = fc
  .tuple(fc.constantFrom(...'abcdef'), fc.integer({ min: 100, max: 999 }))
  .map(([letter, number]) => `Zq${letter}${number}Jx`);
const punctuation = fc
  .array(fc.constantFrom(...PUNCTUATION), { maxLength: 2 })
  .map((characters) => characters.join(''));

/**
 * Generates passwords from punctuation and up to three marker strings that occur in no other text, so that
 * even a partial leak is detected.
 */
export const passwordArbitrary: fc.Arbitrary<string> = fc
  .tuple(fc.array(fc.tuple(punctuation, part), { minLength: 1, maxLength: 3 }), punctuation)
  .map(([pairs, last]) => pairs.flat().join('') + last);

/** Returns the markers of a generated password that appear in `output`, ignoring case. */
export function findLeakedPasswordParts(password: string, output: string): string[] {
  const lowerCase = output.toLowerCase();
  return (password.match(PART) ?? []).filter((text) => lowerCase.includes(text.toLowerCase()));
}

function doubleQuoted(text: string): string {
  return `"${text.replace(/["\\$`]/g, '\\$&')}"`;
}

function backslashed(text: string): string {
  return text.replace(/[^\w\u0080-\uffff]/g, '\\$&');
}

/**
 * Returns URLs that contain the unescaped password, and shell commands that contain it correctly quoted, also
 * nested inside `ssh`.
 */
export function buildCommandsWithPassword(password: string): string[] {
  const commands = [quotePosixArgument, doubleQuoted, backslashed].flatMap((quote) => [
    `PGPASSWORD=${quote(password)} psql -h db`,
    `psql ${quote(`postgres://me:${password}@db1,db2/shop`)}`,
    `psql ${quote(`postgres://db/shop?password=${encodeURIComponent(password)}&user=me`)}`,
    `redis-cli -h db -a ${quote(password)} incr n`,
    `mysql -uroot -p${quote(password)} shop`,
    `mongosh -u me -p ${quote(password)}`,
    `etcdctl --user=${quote(`me:${password}`)} put k v`,
    `curl -f -u ${quote(`me:${password}`)} http://shop`,
    `curl -f -H ${quote(`X-Api-Key: ${password.trim()}`)} http://shop`,
    `curl -f -d ${quote(JSON.stringify({ password }))} http://shop`,
    `mycli --password ${quote(password)} put`,
    `mycli --db-password=${quote(password)} put`,
  ]);
  return [
    `POST http://me:${password}@shop:8080/orders/{n}`,
    `redis://:${password}@db:6379`,
    `postgres://me:${password}@db1,db2/shop?sslmode=require`,
    ...commands,
    ...commands.map((command) => `ssh db1 ${doubleQuoted(command)}`),
  ];
}
