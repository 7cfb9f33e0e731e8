/** Waits for a process to print the port that the operating system assigned to it. */
import type { Readable } from 'node:stream';
import { expect } from 'vitest';

/**
 * Resolves with the first group of `pattern` as a number, once the stream has printed it. Call it before the
 * process prints.
 */
export async function waitForPrintedPort(stream: Readable, pattern: RegExp): Promise<number> {
  let text = '';
  const append = (chunk: Buffer): void => {
    text += String(chunk);
  };
  stream.on('data', append);
  await expect.poll(() => text).toMatch(pattern);
  stream.off('data', append);
  return Number(pattern.exec(text)![1]);
}

/** Resolves with the ports that `flatline watch --udp 0 --metrics 0` prints. */
export async function waitForWatchPorts(stderr: Readable): Promise<{ udp: number; metrics: number }> {
  const [udp, metrics] = await Promise.all([
    waitForPrintedPort(stderr, /udp 127\.0\.0\.1:(\d+)\D/),
    waitForPrintedPort(stderr, /metrics on http:\/\/127\.0\.0\.1:(\d+)\//),
  ]);
  return { udp, metrics };
}
