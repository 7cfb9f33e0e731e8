import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const OBSERVATIONS = `{
  class Deadline extends Date {}
  const now = new Date();
  console.log(JSON.stringify({
    year: [now.getUTCFullYear(), new Date(Date.now()).getUTCFullYear(), new Date(Date()).getUTCFullYear()],
    formatted: new Intl.DateTimeFormat('en', { year: 'numeric' }).format(),
    identity: [
      now.constructor === Date,
      now instanceof Date,
      structuredClone(now).constructor === Date,
      new Deadline().constructor === Deadline,
      Date.name,
      Date.length,
      Date.now.name,
      Object.keys(Date.prototype),
      Object.prototype.toString.call(now),
      new Date(0).toISOString(),
      String(new Date(undefined)),
    ],
  }));
}`;

test('a replaced Date differs from that of Node.js only in the time', () => {
  const script = `${OBSERVATIONS}
    const { replaceWallClock } = await import('${new URL('./wall-clock.ts', import.meta.url)}');
    replaceWallClock(() => Date.UTC(1999, 5, 15));
    ${OBSERVATIONS}`;
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  const [plain, replaced] = printed
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(replaced).toEqual({ year: [1999, 1999, 1999], formatted: '1999', identity: plain.identity });
});
