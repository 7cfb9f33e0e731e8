import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { buildKubeletProbeSeries, formatPrometheusApiResponse } from '../../../dev/testing/metrics.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { recommendFromPrometheus } from '../../../operations/prometheus/query/index.ts';

const SERIES_NAMES = ['prober_probe_duration_seconds_bucket', 'prober_probe_total'];
const answers = Array.from({ length: 7 * 8640 }, (_, i) => (i === 5000 ? Infinity : 20));
const SERIES = buildKubeletProbeSeries({ answers, every: 360 });
const WEEK = formatPrometheusApiResponse(SERIES);
const NOTHING = formatPrometheusApiResponse([]);
const system = 'kubernetes:liveness';

async function serve(answer: (query: string, response: ServerResponse) => string | undefined) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request);
    const text = answer(new URL(request.url!, 'http://host').searchParams.get('query') ?? '', response);
    if (text !== undefined) response.end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => server.close().closeAllConnections());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

/** Returns a Prometheus response with the series of the metric that the query names. */
function answerTo(query: string): string {
  return formatPrometheusApiResponse(SERIES.filter(({ name }) => query.includes(name)));
}

function saved(content: string | Buffer): string {
  const path = join(createTestFolder(), 'answer.json');
  writeFileSync(path, content);
  return path;
}

test.each([
  ['keep', 0, ['--target', 'false_positive_rate < 1/d']],
  ['change', 1, ['--target', 'false_positive_rate < 1/d', 'detection_time p(99) < 25s']],
  ['too little data', 2, []],
])('%s has exit code %i, and the settings file says which system is meant', async (decision, code, flags) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'week.json': WEEK, 'pod.yaml': 'livenessProbe:\n  failureThreshold: 4\n' });
  const args = ['tune', '--prometheus', 'week.json', '--settings', 'pod.yaml', '--json', ...flags];
  const { exitCode, stdout } = await flatline(args, { cwd });
  expect(JSON.parse(stdout)).toMatchObject({
    schema: 'flatline-prometheus/1',
    system,
    decision,
    today: { failureThreshold: 4 },
    probes: { failed: { least: 1, most: 1 } },
  });
  expect(exitCode).toBe(code);
});

test.each([
  ['me:open%2Fsesame@', {}, `Basic ${btoa('me:open/sesame')}`],
  ['', { FLATLINE_PROMETHEUS_TOKEN: 'sesame\n' }, 'Bearer sesame'],
])('a login goes to the server, and nowhere else: %s%j', async (login, env, header) => {
  const { host, requests } = await serve(answerTo);
  const cwd = createTestFolder();
  const flags = [
    '--prometheus',
    `http://${login}${host}/prom/graph`,
    '--labels',
    'pod=~api-.*',
    '--last',
    '14d',
  ];
  const { stdout, stderr } = await flatline(['tune', '--system', system, ...flags], { cwd, env });
  expect(stdout).toMatch(/^1 probe failed in 7 days/);
  const url = new URL(requests.at(-1)!.url!, 'http://host');
  expect([url.pathname, requests.at(-1)!.headers.authorization]).toEqual(['/prom/api/v1/query', header]);
  expect(url.searchParams.get('query')).toContain(
    'probe_type="Liveness",pod=~"api-.*"}[600s])[1209600s:600s]',
  );
  const files = ['html', 'json'].map((end) => readFileSync(join(cwd, `.flatline/tune/tune.${end}`), 'utf8'));
  expect([stdout, stderr, ...files].join()).not.toContain('sesame');
});

test.each([
  [401, '', 'network-unavailable', /rejected these credentials/],
  [404, 'not found', 'network-unavailable', /no Prometheus API/],
  [422, '{"status":"error","error":"too many samples for sesame"}', 'network-unavailable', /samples for •••/],
  [200, '<!doctype html>', 'invalid-file', /web page/],
  [200, NOTHING, 'not-enough-data', /prober_probe_total/],
])('status %i with "%s" is an error', async (status, text, code, message) => {
  const { host } = await serve((_, response) => void response.writeHead(status).end(text));
  await expect(recommendFromPrometheus({ prometheus: `me:sesame@${host}`, system })).rejects.toMatchObject({
    code,
    where: `http://${host}`,
    message: expect.stringMatching(message),
  });
});

test('a server that refuses a regular expression on __name__ gives the result of a saved answer', async () => {
  const { host, requests } = await serve((query, response) => {
    if (!/__name__\s*[=!]~/.test(query)) return answerTo(query);
    response.statusCode = 400;
    return '{"status":"error","error":"=~ is an unsupported matchtype for the __name__ label"}';
  });
  const { result } = await recommendFromPrometheus({ prometheus: host, system });
  const { result: fromFile } = await recommendFromPrometheus({ prometheus: saved(WEEK), system });
  expect(result.probes?.failed).toEqual({ least: 1, most: 1 });
  expect(result).toEqual({ ...fromFile, source: `http://${host}` });
  const times = requests.map(({ url }) => new URL(url!, 'http://host').searchParams.get('time'));
  const serverTime = String(SERIES.find(({ name }) => name === SERIES_NAMES[0])!.samples[0]![0] / 1000);
  expect(times).toEqual([null, null, serverTime, serverTime]);
});

test.each(['', '\n', '\r\n'])(
  'answers that follow one another, separated by %j, are one file',
  async (separator) => {
    const prometheus = saved(SERIES_NAMES.map(answerTo).join(separator));
    const { result } = await recommendFromPrometheus({ prometheus, system });
    const { result: single } = await recommendFromPrometheus({ prometheus: saved(WEEK), system });
    expect(result).toEqual({ ...single, source: prometheus });
  },
);

test('the guide has the commands that the error recommends', async () => {
  const guide = readFileSync(join(packageRoot(), 'docs/prometheus.md'), 'utf8');
  const commands = guide.split('\n').filter((line) => line.startsWith('curl '));
  expect(commands).toHaveLength(3);
  await expect(recommendFromPrometheus({ prometheus: saved(''), system: 'etcd' })).rejects.toMatchObject({
    fix: expect.stringContaining(commands.join('\n  ')),
  });
});

test('a redirect is not followed', async () => {
  const other = await serve(() => WEEK);
  const { host } = await serve(
    (_, response) => void response.writeHead(302, { location: `http://${other.host}/` }).end(),
  );
  await expect(recommendFromPrometheus({ prometheus: host, system })).rejects.toThrow(other.host);
  expect(other.requests).toEqual([]);
});

test('a server that stops in the middle of its answer is given up', async () => {
  const { host } = await serve((_, response) => void response.write('{'));
  await expect(recommendFromPrometheus({ prometheus: host, system, patience: 50 })).rejects.toThrow(
    /within 50ms/,
  );
});

test('an answer that is too large is refused', async () => {
  const part = Buffer.alloc(1e6, ' ');
  const { host } = await serve((_, response) => {
    for (let i = 0; i < 101; i++) response.write(part);
    return '';
  });
  await expect(recommendFromPrometheus({ prometheus: host, system })).rejects.toMatchObject({
    code: 'too-large',
  });
});

const containers = (...names: string[]) =>
  formatPrometheusApiResponse(
    names.flatMap((container) => buildKubeletProbeSeries({ answers: [1, 2, 3], every: 1, container })),
  );

test('of several containers you choose one, before Prometheus is asked for their samples', async () => {
  const { host, requests } = await serve(() => containers('api', 'web'));
  await expect(recommendFromPrometheus({ prometheus: host, system })).rejects.toMatchObject({
    code: 'missing-value',
    fix: expect.stringContaining('--labels container=web'),
  });
  expect(requests.map(({ url }) => url)).toEqual(
    SERIES_NAMES.map(() => expect.stringContaining('query=count')),
  );
});

test.each(['container=web', '{container="web"}', "container!='api', namespace=~sh.*,"])(
  '--labels %s chooses in a file too',
  async (labels) => {
    const { result } = await recommendFromPrometheus({
      prometheus: saved(containers('api', 'web')),
      system,
      labels,
    });
    expect(result.histograms[0]!.count).toEqual({ least: 2, most: 2 });
  },
);

test('a wrong label is told from native histograms', async () => {
  const wrong = await serve((query) => (query.includes('apy') ? NOTHING : containers('api')));
  await expect(
    recommendFromPrometheus({ prometheus: wrong.host, system, labels: 'container=apy' }),
  ).rejects.toMatchObject({
    fix: expect.stringContaining('container=api'),
  });
  const native = await serve((query) =>
    SERIES_NAMES.some((name) => query.includes(name)) ? NOTHING : containers('api'),
  );
  await expect(recommendFromPrometheus({ prometheus: native.host, system })).rejects.toMatchObject({
    code: 'unsupported',
  });
});

const DUMP = `# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} 1.99996e+06
etcd_disk_wal_fsync_duration_seconds_bucket{le="1.024"} 1.999988e+06
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 2e+06
etcd_server_leader_changes_seen_total 3
`;

test.each([
  ['as it is', DUMP, 1],
  ['from Windows', Buffer.from(`\ufeff${DUMP.replaceAll('\n', '\r\n')}`, 'utf16le'), 1],
  ['of two members', DUMP + DUMP, 2],
])('the text of /metrics %s counts since the start', async (_, content, members) => {
  const { result } = await recommendFromPrometheus({ prometheus: saved(content), system: 'etcd' });
  expect(result.options[1]!.longer).toEqual({
    etcd_disk_wal_fsync_duration_seconds: { least: 12 * members, most: 40 * members },
  });
  expect([result.leaderChanges, result.period]).toEqual([2, undefined]);
});

test.each([
  ['etcd', true],
  ['etcd:election-timeout=1500', false],
])('round trips of over 102.4 ms break the rule of ten with %s: %s', async (written, isBroken) => {
  const buckets = Object.entries({ 0.1024: 4, 0.2048: 10, '+Inf': 10 });
  const text = buckets.map(
    ([le, count]) => `etcd_network_peer_round_trip_time_seconds_bucket{le="${le}"} ${count}\n`,
  );
  const args = ['tune', '--system', written, '--prometheus', saved(text.join(''))];
  const { stdout, exitCode } = await flatline(args, { cwd: createTestFolder() });
  expect([stdout.includes('1024'), exitCode]).toEqual([isBroken, 2]);
});

const total = (name: string, value: number) =>
  formatPrometheusApiResponse([{ name, labels: { probe_type: 'Liveness' }, samples: [[0, value]] }]);

test.each([
  ['', /empty/],
  [WEEK.slice(0, 500), /truncated/],
  [WEEK + WEEK.slice(0, 500), /truncated/],
  [WEEK + WEEK, /counted twice/],
  [`${WEEK}{"status":"error","error":"a \\"}"}`, /rejected the query: a "\}/],
  ['[1]', /neither/],
  [NOTHING, /no series/],
  [DUMP, /none of/],
  [total('', 3), /derived/],
  [total('prober_probe_total', 0.3), /derived/],
])('file %# is refused with the command that saves a good one', async (content, message) => {
  await expect(recommendFromPrometheus({ prometheus: saved(content), system })).rejects.toMatchObject({
    code: 'invalid-file',
    message: expect.stringMatching(message),
    fix: expect.stringContaining('curl'),
  });
});

test('a response with a warning is refused, and the store is blamed', async () => {
  const prometheus = saved(WEEK.replace('{', '{"warnings":["a store is down"],'));
  await expect(recommendFromPrometheus({ prometheus, system })).rejects.toMatchObject({
    code: 'invalid-file',
    message: expect.stringContaining('incomplete: a store is down'),
    fix: expect.stringContaining('stores'),
  });
});

test('a counter without its classic histograms gets the advice to scrape them', async () => {
  const samples = [0, 300_000].map((at) => [at, 1]);
  const counter = { name: 'etcd_server_leader_changes_seen_total', labels: {}, samples };
  const prometheus = saved(formatPrometheusApiResponse([counter]));
  const { stdout } = await flatline(['tune', '--system', 'etcd', '--prometheus', prometheus], {
    cwd: createTestFolder(),
  });
  expect(stdout).toContain('always_scrape_classic_histograms');
});

test.each([
  [{ system: 'akka' }, 'unsupported'],
  [{}, 'missing-value'],
  [{ system, labels: 'api' }, 'invalid-value'],
  [{ system, labels: 'result=successful' }, 'invalid-value'],
  [{ system, targets: ['query_accuracy > 99%'] }, 'unsupported'],
])('%j is refused before anything is sent', async (request, code) => {
  const { host, requests } = await serve(() => WEEK);
  await expect(recommendFromPrometheus({ prometheus: host, ...request })).rejects.toMatchObject({ code });
  expect(requests).toEqual([]);
});
