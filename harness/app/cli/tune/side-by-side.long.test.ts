import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { tune as tuneByApi } from '../../../index.ts';

async function tune(command, ...more) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'old.properties': 'session.timeout.ms=10000\nheartbeat.interval.ms=3000\n',
    'new.properties': 'session.timeout.ms=120000\nheartbeat.interval.ms=30000\n',
  });
  const { exitCode, stdout, stderr } = await flatline(['tune', ...command.split(' '), ...more], { cwd });
  const read = (name) => readFileSync(join(cwd, '.flatline/tune', name), 'utf8');
  return {
    exitCode,
    stderr,
    read,
    text: stdout.replace(/\s+/g, ' '),
    json: exitCode < 64 && JSON.parse(read('tune.json')),
  };
}

test('an old and a new setting get a table, one sentence and a chart, and the API has the same', async () => {
  const detectors = ['fixed:30s,interval=15s', 'fixed:35s,interval=10s'];
  const { exitCode, text, json, read } = await tune(`-d ${detectors.join(' ')} --nodes 300`);
  expect(exitCode).toBe(0);
  expect(text).toContain('for 300 nodes 30s/15s 35s/10s detection, mean 22.5 s * 30 s');
  expect(text).toContain('tolerated losses in a row 0 (borderline) 2 *');
  expect(text).toContain('false positives, 1% loss ≤ 17,000/day 2.6/day');
  expect(text).toContain(
    'Going from 30s/15s to 35s/10s cuts false positives at 1% loss from ≤ 17,000/day to 2.6/day, but detects a crash 7.5 s later on average. It also survives 2 more lost heartbeats and tolerates 10 s more of a pause, but sends 1.5 times the messages.',
  );
  expect(read('tune.html')).toContain('False positives per day');
  expect(await tuneByApi({ detectors, nodes: 300 })).toEqual(json);
});

test.each([
  ['--system erlang erlang:net_ticktime=15', ['60', '15']],
  ['--system rabbitmq:heartbeat=60|120', ['60', '120']],
  [
    '--system kafka --settings old.properties --settings new.properties',
    ['old.properties', 'new.properties'],
  ],
  [
    '--settings old.properties --settings new.properties --system kafka:2.8',
    ['old.properties', 'new.properties'],
  ],
  ['-d akka:pause=0s|3s phi --interval 1s', ['akka 0s', 'akka 3s', 'phi']],
  ['-d fixed:3s fixed:3s,check=1s --interval 1s', ['default', 'check=1s']],
  ['-d missed:10,mode=ping,grace=100000ms,period=300000ms missed:4,mode=slot --interval 5m', ['A', 'B']],
])('names the columns by what differs: %s', async (command, names) => {
  const { json } = await tune(command, '--json');
  expect(json.settings.map(({ name }) => name)).toEqual(names);
});

test.each([
  ['-d fixed:40s|200s --interval 60s', 0],
  ['-d fixed:200s|40s --interval 60s', 1],
  ['-d fixed:60s --interval 60s', 1],
  ['--system kafka', 0],
  ['--system etcd --network 55ms', 0],
  ['--system etcd --network 155ms', 1],
  ['--system nomad:servers --network 800ms', 1],
  ['-d missed:3,mode=ping,grace=1s,answerTimeout=1s --interval 5s --round-trip --network 1.1s', 1],
  ['--system nats:jetstream --network 2s', 0],
  ['--system nats:jetstream --network 6s', 2],
  ['--system nats:jetstream --network 12s', 1],
  ['--system consul --network 900ms', 0],
  ['--system consul --network 3s', 2],
  ['--system consul --network 5s', 1],
  ['--system kafka --target false_positive_rate<1/d', 2],
  ['--system etcd:election-timeout=200', 64],
  ['-d fixed:3s', 64],
  ['--system kafka --transport oneshot', 64],
  ['-d fixed:3s --interval 1s --settings old.properties', 64],
])('%s exits %i', async (command, expected) => {
  expect((await tune(command, '--json')).exitCode).toBe(expected);
});

test.each([
  ['30.2s', { tie: false, nearTie: 200, losses: 2 }, 'only 200 ms after'],
  ['29.8s', { tie: false, nearTie: -200, losses: 1 }, 'only 200 ms before'],
  ['30s', { tie: true, losses: 1 }, 'Jitter decides'],
])('names the tie of %s', async (timeout, figures, words) => {
  const { json, text } = await tune(`-d fixed:${timeout}|30.4s --interval 10s`);
  expect(json.settings[0]).toMatchObject(figures);
  expect([json.settings[1].tie, json.settings[1].nearTie]).toEqual([false, undefined]);
  expect(text).toContain(words);
});

test.each([
  ['-d phi --interval 1s', 'no margin'],
  ['-d increasing:3.5s --interval 1s', 'never forgets'],
  ['--system patroni', 'retries'],
  ['--system consul', 'gossip'],
])('%s has no steady rate', async (command, uncalculated) => {
  expect((await tune(command, '--json')).json.settings[0]).toMatchObject({
    uncalculated,
    falsePositives: [],
  });
});

test('the text speaks of independent loss only beside its rates', async () => {
  expect((await tune('-d fixed:5s --interval 1s')).text).toContain('independent');
  expect((await tune('--system patroni')).text).not.toContain('independent');
});

test('a parameter that only one setting has is named', async () => {
  const { text } = await tune('-d fixed:30s fixed:30s,check=15s --interval 10s');
  expect(text).toMatch(/Going from default to check=15s cuts false .*, but detects a crash 7.5 s later/);
});

test('a stream has no figures for datagrams', async () => {
  const { json } = await tune('-d fixed:90s --interval 60s --transport stream');
  expect(Object.keys(json.settings[0].outage)).toEqual(['stream']);
  expect(json.settings[0]).not.toHaveProperty('losses');
});

test('a failover starts only when the last heartbeat has crossed the network', async () => {
  const near = (await tune('--system kafka')).json;
  const far = (await tune('--system kafka --network 10s')).json;
  expect(far.settings[0].failover - near.settings[0].failover).toBe(5000);
  expect(far.options[0].takeover.longest - near.options[0].takeover.longest).toBeCloseTo(5000);
});

test('a detector without a margin is not blamed for the round trip', async () => {
  const { json } = await tune('-d phi --interval 1s --network 55ms');
  expect(json.settings[0].uncalculated).toBe('no margin');
});

test('--interval may repeat the interval of a model, but not change it', async () => {
  expect((await tune('-d system:kubernetes:node --interval 10s')).exitCode).toBe(0);
  expect((await tune('-d system:kubernetes:node --interval 5s')).exitCode).toBe(64);
});

test('a detector that fails without any delay is not blamed for the round trip', async () => {
  const { text } = await tune('-d missed:1,mode=ping,grace=0s --interval 1s --round-trip');
  expect(text).not.toContain('does not tolerate a round trip');
});

test('a SWIM system claims only the faults that fail no probe', async () => {
  const { json, text } = await tune('--system consul');
  expect(json.settings[0]).toMatchObject({
    pause: 1000,
    outage: { oneshot: 500 },
    toleratedRoundTrip: 1000,
    atMost: { outage: 4000, roundTrip: 4000 },
  });
  expect(text).toContain('tolerated round trip ≥ 1 s');
});

test('a failover includes the votes of its election, in every state', async () => {
  const near = await tune('--system nats:jetstream');
  const far = await tune('--system nats:jetstream --network 2s');
  // The last heartbeat takes half a round trip, and the vote a whole one.
  expect(far.json.settings[0].failover - near.json.settings[0].failover).toBe(3000);
  const findOtherState = ({ text }) => Number(/continuous.*?worst case (\d+) s/.exec(text)[1]);
  expect(findOtherState(far) - findOtherState(near)).toBe(3);
});

test('gRPC finds a dead host long before a frozen process', async () => {
  const { json, text } = await tune('--system grpc');
  expect(json.settings[0]).toMatchObject({ detection: { worst: 7_220_000 }, outage: { stream: 0 } });
  expect(text).toMatch(/host is unreachable.*?worst case 30 s/);
});

test('each model says who watches whom, and what it was held to', async () => {
  const { text } = await tune('--system etcd --system consul --system kafka');
  expect(text).toContain('The leader is watched by its followers. The model was held to the real product.');
  expect(text).toContain('held to the real library');
  expect(text).toContain('held to a reading of its source only');
});

test('the time to recover is shown if one heartbeat does not restore trust', async () => {
  const { text } = await tune('-d missed:3,rise=1|3 --interval 10s');
  expect(text).toContain('recovery, worst 10 s * 30 s');
  expect((await tune('-d missed:3 --interval 10s')).text).not.toContain('recovery');
});

test('a prober that sleeps after a timeout detects later, but survives no more lost probes', async () => {
  const onSchedule = 'missed:3,mode=ping,grace=5s,answerTimeout=5s,rise=2';
  const { json } = await tune(`-d ${onSchedule} ${onSchedule},replyWait=100% --interval 5s --round-trip`);
  const [fixed, sleeping] = json.settings;
  expect(fixed).toMatchObject({ detection: { worst: 20_000 }, pause: 15_000, losses: 2 });
  expect(sleeping).toMatchObject({ detection: { worst: 30_000 }, pause: 25_000, losses: 2 });
  expect(sleeping.falsePositives[1].perDay / fixed.falsePositives[1].perDay).toBeCloseTo(1, 1);
});
