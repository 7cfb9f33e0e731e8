import { expect, test } from 'vitest';
import { defineRealSerfSystem } from './serf.ts';

test('Serf starts with a config file that makes it leave on SIGTERM', () => {
  const nodes = [1, 2].map((i) => ({ name: `n${i}`, address: `10.0.0.${i}` }));
  const [{ command, files }] = defineRealSerfSystem('lan').start(nodes[0], nodes);
  const [, name] = command.find((argument) => argument.startsWith('-config-file=')).split('=');
  expect(JSON.parse(files[name]).leave_on_terminate).toBe(true);
});
