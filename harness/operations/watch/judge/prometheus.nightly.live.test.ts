/** Tests the files in docker/watch/ with a real Prometheus server. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { NEEDS_PROMETHEUS, WATCH_FILES_FOLDER } from '../../../dev/testing/across-tiers/prometheus-files.ts';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { waitForWatchPorts } from '../../../dev/testing/printed-ports.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { findPrometheusBinaries, startTestPrometheus } from '../../../dev/testing/prometheus.ts';

const programs = await findPrometheusBinaries();

test('a peer is paused, one cut, one killed: Prometheus says so, also while flatline restarts', async ({
  skip,
}) => {
  if (!programs) return skip(NEEDS_PROMETHEUS);
  const folder = createTestFolder();
  // `flatline watch` gets new ports at each start, so senders and Prometheus reach it through relays.
  let ports: { udp: number; metrics: number } | undefined;
  const watch = async () => {
    const flags = ['--interval', '200ms', '--flush', '1s', '--udp', '0', '--metrics', '0'];
    const run = start(['watch', '-d', 'fixed:timeout=5s', ...flags], folder);
    ports = await waitForWatchPorts(run.stderr!);
    return { run };
  };
  const send = (peer: string, port: number) =>
    start(['trace', 'send', `127.0.0.1:${port}`, '--peer', peer, '--interval', '200ms', '--quiet'], folder);
  const { run: before } = await watch();
  const { port: udp } = await relayDatagrams(() => ports?.udp);
  const cable = await relayDatagrams(() => ports?.udp);
  const metrics = await relayConnections(() => ports?.metrics);
  const [paused, , killed] = [send('db1', udp), send('db2', cable.port), send('db3', udp)];
  writeConfiguration(folder, metrics);
  const web = await startTestPrometheus(programs.prometheus, folder);
  const query = (expression: string) => queryAt(web, expression);
  const firing = async (): Promise<string[]> => {
    const alerts = await query('ALERTS{alertstate="firing"}');
    return alerts.map(({ metric }) => `${metric['alertname']} ${metric['peer']}`).sort();
  };
  await expect.poll(() => query('flatline_heartbeat_gap_seconds_count > 15')).toHaveLength(3);
  const { stdout } = await execa(programs.promtool, ['check', 'metrics'], {
    input: await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text(),
  });
  expect(stdout).toBe('');

  killed.kill('SIGKILL');
  paused.kill('SIGSTOP');
  const resumed = seconds(7).then(() => paused.kill('SIGCONT'));
  // A gap of 2.6 to 5 s is a near miss, and this one lasts 3.8 s. It needs a margin on both sides, because a
  // stall of the sender lengthens a gap, and `flatline watch` subtracts a stall of its own.
  for (let time = 0; time < 3; time++) {
    await cable.drop(18);
    await seconds(2);
  }
  await resumed;
  const expected = ['HeartbeatFalsePositive db1', 'HeartbeatNearMisses db2', 'HeartbeatPeerSuspected db3'];
  await expect.poll(firing, { timeout: 60_000 }).toEqual(expected);
  for (const expression of dashboardQueries()) expect(await query(expression), expression).not.toEqual([]);

  // Check the commands that the alerts tell the user to run.
  const commands = await commandsIn(web);
  expect(commands).toHaveLength(expected.length);
  for (const command of commands) {
    const { stdout, stderr } = await start(command, folder);
    expect(stderr).toBe('');
    expect(stdout).toContain(command[command.indexOf('--peer') + 1]);
    expect(stdout).toMatch(/arrival +gap +timeout/);
  }

  before.kill('SIGKILL');
  ports = undefined;
  await before;
  await expect.poll(() => query('up == 0')).toHaveLength(1);
  await watch();
  await expect.poll(() => query('up == 1')).toHaveLength(1);
  expect(await query('flatline_suspected == 1')).toMatchObject([{ metric: { peer: 'db3' } }]);
  await seconds(5);
  expect(await query('count_over_time(ALERTS{peer="db3", alertstate="pending"}[8s])')).toEqual([]);
  expect(await firing()).toEqual(expected);
  void send('db3', udp);
  await expect.poll(firing).toEqual(expected.slice(0, 2));
});

const seconds = (length: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, 1000 * length));

function start(args: readonly string[], cwd: string) {
  const run = spawnFlatline(args, { cwd });
  onTestFinished(() => void run.kill('SIGKILL'));
  return run;
}

/**
 * Forwards datagrams to the current port, if there is one. `drop(n)` discards the next n datagrams, and
 * resolves when it has.
 */
async function relayDatagrams(target: () => number | undefined) {
  const socket = createSocket('udp4');
  let losing = 0;
  socket.on('message', (bytes) => {
    const port = target();
    if (losing > 0) losing--;
    else if (port !== undefined) socket.send(bytes, port, '127.0.0.1');
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  const drop = async (count: number) => {
    losing = count;
    while (losing > 0) await once(socket, 'message');
  };
  return { port: socket.address().port, drop };
}

/** Forwards connections to the current port, or closes them if there is none. Returns its own port. */
async function relayConnections(target: () => number | undefined): Promise<number> {
  const server = createServer((client) => {
    const port = target();
    if (port === undefined) client.destroy();
    else pipeline(client, connect(port, '127.0.0.1'), client, () => client.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
}

/**
 * Writes a copy of the Prometheus files that users get, changed to scrape every second and to alert sooner.
 */
function writeConfiguration(folder: string, metrics: number): void {
  const rules = readFileSync(join(WATCH_FILES_FOLDER, 'flatline.rules.yml'), 'utf8');
  writeFileSync(join(folder, 'flatline.rules.yml'), rules.replaceAll('for: 30s', 'for: 5s'));
  const config = readFileSync(join(WATCH_FILES_FOLDER, 'prometheus.yml'), 'utf8');
  writeFileSync(
    join(folder, 'prometheus.yml'),
    config.replaceAll('15s', '1s').replace('9464', String(metrics)),
  );
}

async function queryAt(web: number, expression: string): Promise<Sample[]> {
  const answer = await fetch(`http://127.0.0.1:${web}/api/v1/query?query=${encodeURIComponent(expression)}`);
  const { data, error } = (await answer.json()) as { data?: { result: Sample[] }; error?: string };
  if (!data) throw new Error(`${expression}: ${error}`);
  return data.result;
}

/** Returns the arguments of each flatline command that the active alerts mention. */
async function commandsIn(web: number): Promise<string[][]> {
  const { data } = (await (await fetch(`http://127.0.0.1:${web}/api/v1/alerts`)).json()) as {
    data: { alerts: { annotations: { description: string } }[] };
  };
  return data.alerts.map(({ annotations }) =>
    /flatline (explain .*)$/.exec(annotations.description)![1]!.replaceAll("'", '').split(' '),
  );
}

/** Returns the dashboard's queries as Grafana sends them to Prometheus. */
function dashboardQueries(): string[] {
  const text = readFileSync(join(WATCH_FILES_FOLDER, 'grafana.json'), 'utf8');
  const { panels } = JSON.parse(text) as { panels: { targets: { expr: string }[] }[] };
  return panels
    .flatMap(({ targets }) => targets.map(({ expr }) => expr))
    .map((expr) => expr.replace(/\$__\w+/g, '1m').replace(/\$\w+/g, '.*'));
}
