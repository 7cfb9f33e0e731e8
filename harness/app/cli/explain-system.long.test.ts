import { expect, test } from 'vitest';
import { resolveCandidatesByName } from '../../candidates/loading/resolve.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../catalogue/systems/model/define.ts';
import { parseSystemSpec } from '../../catalogue/systems/model/parse-spec.ts';
import { collectSystemFacts } from './explain-system.ts';

test.each(Object.entries(systems))('the examples for %s work', async (written, system) => {
  const { example } = collectSystemFacts({ written, system, values: getDefaultSettingValues(system) });
  const names = [`system:${written}`, ...(example === undefined ? [] : [`system:${written}:${example}`])];
  expect(await resolveCandidatesByName(names, 1000, 'test')).toHaveLength(names.length);
});

test.each([
  ['rabbitmq:quorum-queues', 'aten.poll_interval=2s', 'raft.adaptive_failure_detector.poll_interval', 2000],
  ['nats:route', 'ping_max=3', 'cluster.ping_max', 3],
])('settings of %s still answer to their old names', async (system, written, name, value) => {
  const old = await resolveCandidatesByName([`system:${system}:${written}`], 1000, 'test');
  const now = await resolveCandidatesByName(
    [`system:${system}:${name}=${written.split('=')[1]}`],
    1000,
    'test',
  );
  expect(old[0]!.params).toEqual(now[0]!.params);
  expect((await parseSystemSpec(`${system}:${written}`, '.')).values).toEqual({ [name]: value });
});

test('a run also names the model that has a setting', async () => {
  const model = 'system:kubernetes:node-monitor-grace-period=40s';
  await expect(resolveCandidatesByName([model], 1000, 'test')).rejects.toThrow(
    'use the model kubernetes:node,',
  );
});
