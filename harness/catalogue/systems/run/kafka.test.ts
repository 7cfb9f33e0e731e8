import { expect, test } from 'vitest';
import { systems } from '../index.ts';

/** The timeout of a produce request follows the length, the header, the transaction id and `acks`. */
const TIMEOUT_OFFSET = 26;

test('the broker waits for its replicas at least as long as the client waits for the broker', async () => {
  const client = systems['kafka:broker']!.run!.client!;
  let request = Buffer.alloc(0);
  const record = async (_to, message) => {
    request = Buffer.from(message);
    throw new Error('recorded');
  };
  await expect(client.write(1, { address: '127.0.0.1', port: 1 }, record)).rejects.toThrow('recorded');

  expect(request.readInt16BE(TIMEOUT_OFFSET - 2)).toBe(-1);
  expect(request.readInt32BE(TIMEOUT_OFFSET)).toBeGreaterThanOrEqual(client.usual!.patience);
});
