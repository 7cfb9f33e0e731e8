import { describe, expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { readSystemSettings } from '../settings/read.ts';
import { loadSystem } from './load.ts';

const helpers = new URL('./define.ts', import.meta.url).href;

/** Writes and loads a custom system that has one setting, plus the given fields. */
async function load(fields: string) {
  const folder = createTestFolder();
  const settings = `pause: setting.duration('2s', 'Silence that is tolerated.')`;
  writeTestFiles(folder, {
    'mine.ts': `import { defineSystem, setting } from '${helpers}';\nexport default defineSystem({ settings: { ${settings} }, ${fields} });`,
  });
  return loadSystem('./mine.ts', folder);
}

const MODEL = `model: ({ pause }) => ({ interval: 1000, use: 'fixed', with: { timeout: \`\${pause}ms\` } })`;

test('finds built-in systems and variants by name', async () => {
  expect(await loadSystem('akka:cross-dc', '.')).toMatchObject({
    name: 'akka:cross-dc',
    system: { title: 'Akka Cluster across data centers' },
  });
  await expect(loadSystem('casandra', '.')).rejects.toMatchObject({
    code: 'unknown-name',
    message: expect.stringMatching(/did you mean "cassandra"/),
  });
});

test('loads a file, which names the format of its settings file', async () => {
  const { name, system } = await load(`${MODEL}, file: { name: 'mine.yaml', format: 'yaml' }`);
  expect([name, system.title]).toEqual(['mine', 'mine']);
  expect(readSystemSettings(system, 'pause: 5s\n', { path: 'mine.yaml' }).values).toEqual({ pause: 5000 });
});

describe('rejects a file', () => {
  test.each([
    ['without a model or run', '', /a system needs model, run or both/],
    ['with an unknown detector', MODEL.replace('fixed', 'fixd'), /did you mean "fixed"/],
    ['with a wrong parameter', MODEL.replace('timeout:', 'timout:'), /did you mean "timeout"/],
    ['without an interval', MODEL.replace('1000', '0'), /interval: must be greater than 0/],
    ['with an unknown format', `${MODEL}, file: { name: 'a', format: 'ini' }`, /not ini/],
    ['that starts members without reading their logs', `${MODEL}, run: {}`, /run also needs log/],
    [
      'whose log does not say who is suspected',
      `${MODEL}, run: { members: 3, judges: 'all' }, log: { suspicion: '', nameless: /is down/ }`,
      /is down.*add a named group \(\?<peer>/,
    ],
    [
      'with half a client',
      `${MODEL}, run: { client: { find() {} } }, log: { suspicion: '' }`,
      /needs the function write/,
    ],
    [
      'whose members have no command',
      `${MODEL}, run: { members: 3, start: () => [{ command: 'go', ready: /on/ }] }, log: { suspicion: '' }`,
      /must return a list/,
    ],
    [
      'whose store is no name',
      `${MODEL}, run: { members: 3, store: 1 }`,
      /run.store must be the name of a node/,
    ],
    ['whose store is unknown', `${MODEL}, run: { members: 3, store: 'n4' }`, /unknown node "n4".*n1 to n3/],
    [
      'with nothing but stores',
      `${MODEL}, run: { members: 2, store: ['n1', 'n2'] }`,
      /fewer than two.*at least 4/,
    ],
    ['with one candidate', `${MODEL}, run: { members: 2, store: 'n1' }`, /counts the store, to at least 3/],
    ['with a store but no leads', `${MODEL}, run: { members: 3, store: 'n1' }`, /run.store needs run.leads/],
    ['that rejects its defaults', `${MODEL}, problem: () => 'too short'`, /too short/],
  ])('%s', async (_, fields, message) => {
    await expect(load(fields)).rejects.toMatchObject({
      code: 'invalid-file',
      message: expect.stringMatching(message),
    });
  });
});
