import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { createRequesterWithTimeout } from './ask.ts';

const isLine = (answer: Uint8Array): boolean => answer.at(-1) === 10;

/**
 * Starts a server that replies to each line with the result of `answer`, or closes the connection if that is
 * undefined.
 */
async function serve(answer: (line: string) => string | undefined) {
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.on('data', (data) => {
      const said = answer(String(data).trim());
      if (said === undefined) socket.end('bye\n');
      else socket.write(said);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return {
    to: { address: '127.0.0.1', port: (server.address() as { port: number }).port },
    connections: () => connections,
  };
}

test('an answer is whole when it says so, or when the connection closes', async () => {
  const { to } = await serve((line) => (line === 'quit' ? undefined : `${line}?\n`));
  const ask = createRequesterWithTimeout(5000);
  expect(String(await ask(to, 'hello\n', isLine))).toBe('hello?\n');
  expect(String(await ask(to, 'quit\n'))).toBe('bye\n');
  await expect(ask(to, 'quit\n', (answer) => answer.length > 100)).rejects.toThrow('closed the connection');
});

test('a login takes several turns on one connection', async () => {
  const { to, connections } = await serve((line) => (line === 'user' ? 'password?\n' : 'welcome\n'));
  const greeting = await createRequesterWithTimeout(5000).talk(to, async (say) => {
    const question = String(await say('user\n', isLine));
    return question === 'password?\n' ? String(await say('secret\n', isLine)) : question;
  });
  expect([greeting, connections()]).toEqual(['welcome\n', 1]);
});

test('who is silent is given up', async () => {
  const { to } = await serve(() => '');
  await expect(createRequesterWithTimeout(50)(to, 'hello\n', isLine)).rejects.toThrow(
    'did not answer in time',
  );
});
