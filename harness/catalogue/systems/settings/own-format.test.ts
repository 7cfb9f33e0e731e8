import { expect, test } from 'vitest';
import { type CustomSettingsFormat, defineSystem, setting } from '../model/define.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

/** A made-up format that no built-in parser understands, with lines such as `@pings <key|value>`. */
const format: CustomSettingsFormat = {
  find(text, path) {
    const match = new RegExp(`<${path}\\|(.*?)>`).exec(text);
    if (!match) return undefined;
    const from = match.index + path.length + 2;
    return { value: match[1]!, from, to: from + match[1]!.length };
  },
  add(text, path, value) {
    const below = text.split('\n').findIndex((line) => line.startsWith('@pings')) + 1;
    return { text: `@pings <${path}|${value}>`, below, ...(below > 0 && { replaces: true }) };
  },
};

const system = defineSystem({
  title: 'Own',
  settings: {
    every: setting.duration('2s', 'Time between pings.', { path: 'ping.every' }),
    misses: setting.number(3, 'Missing replies until a node is down.', { tune: [2, 3, 4] }),
  },
  model: ({ every, misses }) => ({ interval: every, use: 'fixed', with: { timeout: every * misses } }),
  file: { name: 'own.cfg', format },
});

test('a system of your own can bring a reader and a writer for its file', () => {
  const text = 'secret <hunter2>\n@other <ping.every|5s>\n<misses|4>\n';
  const { values, lines } = readSystemSettings(system, text, { path: 'own.cfg' });
  expect(values).toEqual({ every: 5000, misses: 4 });
  expect(lines).toEqual({ every: [2], misses: [3] });
  const { text: changed, replaced } = applySettingChanges(system, text, { every: 3000 });
  expect(changed).toBe(text.replace('5s', '3s'));
  expect(replaced).toEqual([{ line: 2, before: 'every: 5s', after: 'every: 3s' }]);
});

test.each([
  ['adds a line', 'a\n', '@pings <misses|2>\na\n'],
  ['replaces a line', 'a\n@pings\nb\n', 'a\n@pings <misses|2>\nb\n'],
])('%s', (_, text, changed) => {
  const result = applySettingChanges(system, text, { misses: 2 });
  expect(result.text).toBe(changed);
  expect(result.missing).toHaveLength(1);
  expect(readSystemSettings(system, result.text, { path: 'own.cfg' }).values).toMatchObject({ misses: 2 });
});
