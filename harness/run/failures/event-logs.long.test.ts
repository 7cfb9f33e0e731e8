/** Tests what event logs hold, and how failures travel through searches, shards and replays. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { HEALTHY, NEVER_GIVES_UP, simulate } from '../../dev/testing/event-log-runs.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { readScenarioTrace } from '../../trace/run-traces.ts';

test('a trial that passes stores only the summary, in its trace', async () => {
  const { folder, result } = await simulate(HEALTHY, ['silent']);
  expect(result.failures).toBeUndefined();
  expect(readdirSync(folder)).not.toContain('event-logs');
  const { events } = readScenarioTrace(join(folder, 'traces', 'silent.fltrace')).trials[0].product;
  const ofClient = events.filter(
    ({ node, kind }) => node === 'client' && kind !== 'quiet' && kind !== 'beat',
  );
  expect(events).toContainEqual(expect.objectContaining({ kind: 'beat' }));
  expect(ofClient.slice(0, 10).map(({ kind }) => kind)).toEqual([
    'started',
    'connect',
    'open',
    'up',
    // At `up`, at time 0, before the fault, and after one promise.
    'counts',
    'counts',
    'counts',
    'counts',
    'closed',
    'down',
  ]);
  // The heartbeats and the deadline, and the greeting.
  expect(ofClient[4]).toMatchObject({ timers: 2, messages: 1, bytes: 6 });
});

test('a log has no secrets, and has payloads only on request', async () => {
  const source = NEVER_GIVES_UP.replace(
    "send('hello');",
    "send('hello password=hunter22'); console.log('dialling redis://me:hunter22@db with', process.env.FEED_TOKEN);",
  );
  const [plain, withPayloads] = [
    await simulate(source, ['silent']),
    await simulate(source, ['silent', '--keep-payloads']),
  ];
  const listTexts = ({ readLog }, field) => [
    ...new Set(readLog().events.flatMap((event) => event[field] ?? [])),
  ];
  expect(listTexts(plain, 'text')).toEqual(['dialling redis://me:•••@db with •••']);
  expect(listTexts(plain, 'payload')).toEqual([]);
  expect(listTexts(withPayloads, 'payload')).toEqual(['hello password=•••', 'beat']);
});

test('a failure that its replay does not repeat gets no diagnosis, and says so', async () => {
  const source = `import { existsSync } from 'node:fs';
    ${HEALTHY.replace('socket.destroy();', "existsSync('out/runs/once/traces/silent.fltrace') && socket.destroy();")}`;
  const { exitCode, result } = await simulate(source, ['silent', '--name', 'once']);
  expect(exitCode).toBe(1);
  const [{ diagnosis, eventLog, timeline }] = result.failures;
  expect([diagnosis, eventLog]).toEqual([undefined, undefined]);
  expect(timeline.notes.at(-1)).toMatch(/^A replay of this trial did not fail in the same way/);
});

test('an uncaught error is shown at the line that threw it', async () => {
  const { result } = await simulate(HEALTHY.replace('socket.destroy();', 'socket.terminate();'), ['silent']);
  const [{ headline, location }] = result.failures;
  expect(headline).toMatch(/^the (client|server) crashed at 1\.\d+ s: socket\.terminate is not a function$/);
  expect(location).toMatchObject({ file: 'it.mjs', line: 30 });
});

test('--keep deletes an old run although it has an event log', async () => {
  const cwd = createTestFolder();
  await simulate(NEVER_GIVES_UP, ['silent'], cwd);
  const { result } = await simulate(NEVER_GIVES_UP, ['silent', '--keep', '1'], cwd);
  expect(readdirSync(join(cwd, 'out', 'runs'))).toEqual([result.id]);
});

test.each([
  { traffic: 'steady', from: 0, replayedIntervals: 101 },
  { traffic: 'late', from: 110, replayedIntervals: 200 },
])(
  '$traffic high traffic is replayed for $replayedIntervals intervals',
  async ({ from, replayedIntervals }) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'long.yaml'), '{ warmup: 1s, duration: 199s, stretch: false }');
    const source = HEALTHY.replace(/settings = {.*}/, 'settings = { interval: 1000, timeout: 1000 }').replace(
      "send('hello');",
      `send('hello'); setTimeout(() => setInterval(() => send('move'), 40), ${from * 1000});`,
    );
    const { result, readLog } = await simulate(source, ['./long.yaml'], cwd);
    expect(result.failures[0].symptom).toMatchObject({ defect: 'high-traffic' });
    expect(readLog().events.at(-1).at).toBe(replayedIntervals * 1000);
  },
);
