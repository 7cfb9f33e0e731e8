import { expect, test } from 'vitest';
import { patterns } from '../../catalogue/patterns/index.ts';
import { resolvePatterns } from './patterns.ts';

const problemsOf = async (written: string): Promise<string[]> =>
  (await resolvePatterns([written], '.', { size: 10, interval: 100 })).problems.map(({ message }) => message);

test('settings that have no effect on a pattern are refused', async () => {
  const accepting = async (setting: string): Promise<string[]> => {
    const names = Object.keys(patterns);
    const refused = await Promise.all(names.map((name) => problemsOf(`${name}:${setting}`)));
    return names.filter((_, i) => refused[i]!.length === 0);
  };
  expect(await accepting('application=9')).toEqual(['push', 'star', 'ring']);
  const regular = [
    'push',
    'push-pull',
    'star',
    'ring',
    'hierarchy',
    'gossip',
    'swim',
    'redis-cluster',
    'rapid',
  ];
  expect(await accepting('jitter=50%')).toEqual(regular);
  expect(await accepting('stretch=2')).toEqual(regular);
  expect(await accepting('batch=50ms')).toEqual(Object.keys(patterns));
});

test.each([
  'ring:successors=0',
  'ring:successors=1.5',
  'gossip:fanout=0',
  'swim:helpers=-1',
  'lease:duration=0',
])('rejects %s', async (written) => {
  expect(await problemsOf(written)).toHaveLength(1);
});
