import { expect, test } from 'vitest';
import { renderMarkdownReport } from '../../../../reports/markdown.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  listOtherConditions,
  type System,
} from '../../../catalogue/systems/model/define.ts';
import { parseSystemSpec } from '../../../catalogue/systems/model/parse-spec.ts';
import { describeDefaultModel } from '../../../dev/testing/default-model.ts';
import { evaluateSystemSettings } from '../judge/answer.ts';
import { buildSettingsToleranceReport } from './first-answer.ts';

function buildAnswer(name: string, system: System, values = {}): { title: string; text: string } {
  const result = evaluateSystemSettings(
    describeDefaultModel(name, system, {
      ...getDefaultSettingValues(system),
      ...values,
    }),
  );
  const report = buildSettingsToleranceReport(result, system);
  return { title: report.title, text: renderMarkdownReport(report) };
}

async function answerTo(spec: string): Promise<ReturnType<typeof buildAnswer>> {
  const { name, system, values } = await parseSystemSpec(spec, '.');
  return buildAnswer(name, system, values);
}

test.each([
  ['socket-io', 'even once'],
  ['socket-io:pingInterval=2000', 'even once'],
  ['grpc', 'even once'],
  ['etcd:grpc', 'even once'],
  ['cockroachdb:rpc', 'even once'],
  ['kubernetes:client-http2', 'even once'],
  ['scylladb', 'even once'],
  ['scylladb:raft', 'several times in a row'],
  ['kubernetes:liveness:failureThreshold=1', 'even once'],
  ['kubernetes:liveness:failureThreshold=2', 'several times in a row'],
  ['orleans:10.2:NumMissedProbesLimit=1', 'even once'],
  ['orleans:10.2:NumMissedProbesLimit=2', 'several times in a row'],
  ['ray:RAY_health_check_failure_threshold=1', 'even once'],
  ['ray', 'several times in a row'],
  ['elasticsearch:cluster.fault_detection.follower_check.retry_count=1', 'even once'],
  ['elasticsearch', 'several times in a row'],
  ['rapid', 'several times'],
])('%s reacts if a response is late %s', async (spec, howOften) => {
  expect((await answerTo(spec)).text).toContain(` to respond ${howOften}, `);
});

test.each([
  ['redis-sentinel', 'A split vote adds twice failover-timeout, which makes 6 min by default.'],
  ['redis-sentinel:valkey', 'A split vote adds twice failover-timeout, which makes 6 min by default.'],
  ['cockroachdb', 'Each split vote can add another election timeout.'],
  ['etcd', 'Each split vote can add another election timeout.'],
])('the worst case of %s stands beside the cost of a split vote', async (spec, cost) => {
  const { title, text } = await answerTo(spec);
  expect(title).toContain(` s). ${cost}`);
  expect(text).toMatch(/failover: from .*, without a split vote/);
});

test('every model whose time ends with an elected leader names the cost of a split vote', () => {
  const electing = Object.entries(systems).filter(([, { crash }]) => /\belect(ed)?\b/.test(crash!.next));
  expect(electing.map(([name]) => name)).toContain('consul:servers');
  expect(electing.filter(([, { crash }]) => !crash!.splitVote).map(([name]) => name)).toEqual([]);
});

test('a failover without an election mentions no vote', async () => {
  expect((await answerTo('kubernetes')).text).not.toContain('split vote');
});

test('writes delay the failover of etcd by half a heartbeat interval', async () => {
  const { title, text } = await answerTo('etcd:heartbeat-interval=250,election-timeout=5000');
  expect(title).toContain('failover takes about 6.1 s (worst case 9.8 s).');
  expect(text).toContain(
    'If writes are continuous: failover takes about 6.2 s (worst case 9.8 s), and the tolerated pause is 4.7 s.',
  );
});

test.each(Object.entries(systems).filter(([, { conditions }]) => conditions))(
  'each other state of %s has the figures of a report on that state',
  (name, system) => {
    const { text } = buildAnswer(name, system);
    for (const other of listOtherConditions(system)) {
      const own = buildAnswer(name, other.system);
      const [time] = /(?:failover|detection) takes .*?(?=\.(?: |$))/.exec(own.title)!;
      const [, pause] = /\| tolerated pause \| (.*?) \|/.exec(own.text)!;
      expect(text).toContain(`If ${other.when}: ${time}, and the tolerated pause is ${pause}.`);
    }
  },
);

test('the time counts from a silent failure, unless the model names another kind', async () => {
  const silent = await answerTo('rabbitmq');
  expect(silent.text).toContain('from a silent failure of a client until');
  expect(silent.text).toContain('unlike a process crash, it closes no connection');
  const hang = await answerTo('kubernetes:liveness');
  expect(hang.text).toContain('from a hang of a container until');
  expect(hang.text).not.toContain('silent failure');
});
