import { afterEach, expect, test, vi } from 'vitest';
import { Terminal } from './terminal.ts';

afterEach(() => {
  vi.useRealTimers();
});

/** Returns what `Terminal.working` prints for a step that takes 31 seconds. */
async function printedDuring(isTTY: boolean): Promise<string> {
  vi.useFakeTimers();
  const printed: string[] = [];
  const output = { write: (text: string) => printed.push(text), isTTY };
  const terminal = new Terminal({ stdout: output, stderr: output, env: {} });
  const { promise, resolve } = Promise.withResolvers<void>();
  terminal.working('installing', promise);
  vi.advanceTimersByTime(31_000);
  resolve();
  await promise;
  expect(vi.getTimerCount()).toBe(0);
  return printed.join('');
}

test('long work shows its time sparsely in a log', async () => {
  expect(await printedDuring(false)).toBe('installing\n  15 s\n  30 s\n  done after 31 s\n');
});

test('long work shows its time every second in a terminal, in one line', async () => {
  const printed = await printedDuring(true);
  expect(printed.match(/ {2}\d+ s(?=\r)/g)).toHaveLength(31);
  expect(printed.split('\n')).toHaveLength(3);
});
