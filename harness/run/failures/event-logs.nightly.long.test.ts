/** Event logs and diagnoses of further subjects, of a flood of messages and of merged shards. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { HEALTHY, NEVER_GIVES_UP, simulate } from '../../dev/testing/event-log-runs.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { readEventLog } from '../../trace/programs/event-log/file.ts';

test('a trial with many messages has a bounded log and timeline, and still a diagnosis', async () => {
  const cwd = createTestFolder();
  const flood = {
    name: 'busy',
    for: '2s',
    faults: Array(6).fill({ fault: 'traffic', node: 'client', bytes: 1, perSecond: 1000 }),
  };
  const silence = {
    name: 'silent',
    for: '5s',
    faults: [{ fault: 'partition' }],
    expect: [{ suspected: { nodes: 'all' } }],
  };
  writeFileSync(
    join(cwd, 'busy.yaml'),
    JSON.stringify({ trials: 1, warmup: '1s', phases: [flood, silence] }),
  );
  const { result, readLog } = await simulate(NEVER_GIVES_UP, ['./busy.yaml'], cwd);
  const { events } = readLog();
  const omitted = events.reduce((total, event) => total + (event.kind === 'omitted' ? event.messages : 0), 0);
  expect(events.length).toBeLessThan(20_100);
  const [client, server] = ['client', 'server'].map((end) =>
    events.findLast(({ kind, node }) => kind === 'counts' && node === end),
  );
  expect(omitted).toBeGreaterThan(5000);
  expect(omitted + events.filter(({ kind }) => kind === 'sent').length).toBe(
    client.messages + server.messages,
  );
  expect(result.failures).toMatchObject([{ diagnosis: { rule: 'deadline-without-effect' } }]);
  expect(result.failures[0].timeline.rows.length).toBeLessThan(60);
});

test('a search reports one failure for one cause, also when its shards are merged', async () => {
  const cwd = createTestFolder();
  for (const shard of ['1/2', '2/2']) {
    const { result } = await simulate(
      NEVER_GIVES_UP,
      ['chaos', '--trials', '8', '--shard', shard, '--name', `part${shard[0]}`],
      cwd,
    );
    expect(result.shrunk).toHaveLength(1);
    expect(result.failures).toMatchObject([{ shrunk: 0, reproduce: result.shrunk[0].replay }]);
  }
  await flatline(['merge', 'out/runs/part1', 'out/runs/part2', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS], {
    cwd,
  });
  const { failures, shrunk } = readLatestResult(cwd);
  expect(failures).toMatchObject([
    { diagnosis: { rule: 'deadline-without-effect' }, reproduce: shrunk[0].replay },
  ]);
  expect(shrunk).toHaveLength(1);
  expect(readEventLog(join(cwd, 'out', 'latest', failures[0].eventLog)).mode).toBe('simulated');
});

test('a graceful close of an HTTP/2 session is shown at its own line', async () => {
  const source = `import { once } from 'node:events';
    import http2 from 'node:http2';
    export const settings = { interval: 500, timeout: 500 };
    export const watchers = ['client'];
    export const server = ({ port }) => once(http2.createServer().on('stream', (stream) => stream.respond()).listen(port), 'listening');
    export function client({ host, port, up, down }) {
      const session = http2.connect('http://' + host + ':' + port).on('close', () => down(session));
      session.request().on('response', () => up(session));
      const deadline = setTimeout(() => {
        session.close();
      }, 1000);
      setInterval(() => session.closed || session.ping(() => deadline.refresh()), 500);
    }`;
  const { result } = await simulate(source, ['silent']);
  expect(result.failures).toMatchObject([{ diagnosis: { rule: 'graceful-close' }, location: { line: 10 } }]);
});

test('of two timers that read the wall clock, the watchdog is blamed, and its failure leads the warning', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'stats.mjs'), 'export const sample = () => setInterval(() => Date.now(), 50);');
  const watchdog =
    'let heardAt = Date.now();\nconst deadline = setInterval(() => Date.now() - heardAt > interval + timeout && expire(), 100);';
  const source = HEALTHY.replace('const deadline = setTimeout(expire, interval + timeout);', watchdog)
    .replace('deadline.refresh();', 'heardAt = Date.now();')
    .replace('export const settings', "import { sample } from './stats.mjs';\nexport const settings")
    .replace('let isOverdue = false;', 'let isOverdue = false;\nglobalThis.sampler ??= sample();');
  const { result } = await simulate(source, ['clock-forward', 'clock-back'], cwd);
  expect(result.failures).toMatchObject([
    {
      level: 'fail',
      scenario: 'clock-back',
      diagnosis: { rule: 'wall-clock' },
      location: { file: 'it.mjs' },
    },
  ]);

  const { stdout } = await flatline(['explain', 'out/latest', '--scenario', 'clock-forward'], { cwd });
  expect(stdout).toContain('The silence is measured with the wall clock.');
});

test('a connection that a fault left silent is never called healthy', async () => {
  const late = HEALTHY.replace('setTimeout(expire, interval + timeout)', 'setTimeout(expire, 35_000)');
  const cwd = createTestFolder();
  writeFileSync(
    join(cwd, 'forgotten.yaml'),
    JSON.stringify({
      warmup: '1s',
      duration: '60s',
      chaos: { kinds: [], recovery: '20s' },
      faults: [{ fault: 'forget', for: '1ms' }],
    }),
  );
  writeFileSync(
    join(cwd, 'cut.yaml'),
    JSON.stringify({
      warmup: '1s',
      duration: '60s',
      faults: [{ fault: 'partition', for: '50s' }],
      thresholds: { false_positives: '<= 0' },
    }),
  );
  const { result } = await simulate(late, ['./forgotten.yaml', './cut.yaml'], cwd);
  const headlines = result.failures.map(({ headline }) => headline).join('\n');
  expect(headlines).toContain('did not detect');
  expect(headlines).toContain('that a fault had cut');
  expect(headlines).not.toContain('healthy');
});

test('a failure on a slow link shows the limit, and says that a protocol may prescribe it', async () => {
  const onlyBeats = HEALTHY.replace(
    "socket.on('data', hear);",
    "socket.on('data', (data) => data.includes('beat') && hear());",
  );
  const [{ diagnosis, timeline, isOnSlowLink }] = (await simulate(onlyBeats, ['slow-upload'])).result
    .failures;
  expect([diagnosis.rule, isOnSlowLink]).toEqual(['input-ignored', true]);
  expect(diagnosis.fix).toContain('Some protocols prescribe');
  expect(timeline.rows.find(({ text }) => text.includes('10 kB/s')).emphasis).toBe('key');
});
