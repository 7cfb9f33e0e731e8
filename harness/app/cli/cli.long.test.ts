/** End-to-end tests of the commands that need no live cluster. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { SAMPLE_RUN_RESULT } from '../../dev/testing/results.ts';

describe('rejects invalid input with exit code 64, before anything starts', () => {
  test.each([
    [['run', 'crsh'], /did you mean "crash"\? \[unknown-name\]/],
    [['run'], /\[missing-value\]/],
    [['run', '--suite', 'dmo'], /did you mean "demo"\? \[unknown-name\]/],
    [
      ['run', 'crash', '--sed', '1'],
      /^error: unknown flag --sed; did you mean --seed\? \[unknown-name\]\n {2}at: command flatline run\n {2}fix: see `flatline run --help`$/m,
    ],
    [
      ['run', 'crash', '--seed', 'x'],
      /^error: expected a whole number .*, not "x" \[invalid-value\]\n {2}at: flag --seed$/m,
    ],
    [['run', 'crash', '-j', '0'], /at least 1/],
    [['run', 'crash', '-d', 'fxed'], /did you mean "fixed"\?[\s\S]*at: flag --detector/],
    [['run', 'crash', '-d', 'fixed:timeout'], /\[invalid-value\]/],
    [
      ['run', 'crash', '-d', 'phi', 'fixed:timeout=5'],
      /^error: fixed:timeout=5: timeout: .*, not 5 \[invalid-value\]$/m,
    ],
    [
      ['run', 'crash', '-d', 'phi:threshold=-1|3'],
      /^error: phi:threshold=-1\|3: threshold: .*, not -1 \[invalid-value\]$/m,
    ],
    [['run', 'crash', '-d', 'phi:treshold=3'], /^error: phi:treshold=3: .*did you mean "threshold"/m],
    [['run', 'crash', '--reporter', 'htm'], /unknown reporter "htm"; did you mean "html"\?/],
    [['run', '--project', 'x'], /^error: no config file found \[file-not-found\]$/m],
    [['trace', 'generate'], /^error: --out is required \[missing-value\]$/m],
    [
      ['run', 'crash', '-d', './gone.ts'],
      /^error: detector file \.\/gone\.ts not found \[file-not-found\]$/m,
    ],
    [['report', 'nowhere'], /"nowhere" \[unknown-name\]/],
    [['lst'], /unknown command lst; did you mean list\? \[unknown-name\]/],
    [
      ['list', 'detector'],
      /expected one of .*detectors.*, not "detector" \[invalid-value\]\n {2}at: argument <kind>$/m,
    ],
    [['validate', './nowhere.yaml'], /nowhere\.yaml/],
  ])('flatline %j', async (args, says) => {
    const cwd = createTestFolder();
    const { exitCode, stderr } = await flatline(args, { cwd });
    expect(stderr).toMatch(says);
    expect(stderr).not.toMatch(/^ {4}at /m);
    expect(exitCode).toBe(64);
    expect(existsSync(join(cwd, '.flatline'))).toBe(false);
  });

  test('says how to load a detector that needs a missing package', async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'mine.ts'), "import 'not-installed';\n");
    const { exitCode, stderr } = await flatline(['detectors', 'check', './mine.ts'], { cwd });
    expect(exitCode).toBe(64);
    expect(stderr).toMatch(
      /^error: cannot load the detector: Cannot find package 'not-installed' \[invalid-file\]\n {2}at: \S+mine\.ts:1:8\n {2}fix: .*npm install not-installed$/,
    );
  });

  test.each([
    ['system:akka:acceptable-heartbeat-paus=5s', '', 'did you mean "acceptable-heartbeat-pause"?'],
    [
      './mine.ts',
      "import { defineSystem, setting } from 'flatline';\nexport default defineSystem({ settings: { a: setting.duration('3s', '') }, model: ({ a }) => ({ interval: 1000, use: 'fixed', with: { timeout: a } }) });",
      'fix: pass it with --system, or its model with -d system:./mine.ts',
    ],
    [
      './mine.ts',
      "import { defineDetector } from 'flatline';\nexport default defineDetector({ create: () => ({ heartBeat: (at) => at + 500 }) });",
      'did you mean "heartBeat"?',
    ],
    [
      'system:./mine.ts',
      "import { setting } from 'flatline';\nexport default { settings: { a: setting.duration(2) } };",
      "write '2s'",
    ],
  ])('points to the error in -d %s', async (detector, text, says) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'mine.ts'), text);
    const { exitCode, stderr } = await flatline(['run', 'crash', '--simulate', '-d', detector], { cwd });
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining(says)]);
  });

  test('shows the line of a scenario that is wrong', async () => {
    const cwd = createTestFolder();
    writeFileSync(
      join(cwd, 'mine.yaml'),
      'description: x\ntopology: { shape: star, senders: 2 }\nheartbeat: { interval: 100 }\nwarmup: 1s\nphases: [{ name: a, for: 1s }]\n',
    );
    const { exitCode, stderr } = await flatline(['run', 'mine.yaml'], { cwd });
    expect(exitCode).toBe(64);
    expect(
      stderr,
    ).toBe(`error: mine.yaml:3:24 heartbeat.interval: expected a duration such as "100ms", "2s" or "1m30s" (units: us, ms, s, m, h, d, w), not 100 [invalid-scenario]
  3 | heartbeat: { interval: 100 }
    |                        ^`);
  });
});

describe('exits with 69 if something is missing on this machine', () => {
  test.each([
    [{ TOXIPROXY_URL: 'http://127.0.0.1:9' }, /\[toxiproxy-unavailable\]\n {2}at: TOXIPROXY_URL\n {2}fix: /],
    [{ TOXIPROXY_URL: 'nonsense' }, /\[toxiproxy-unavailable\]\n {2}at: TOXIPROXY_URL/],
    [{ TOXIPROXY_BIN: '/nowhere/toxiproxy-server' }, /\[toxiproxy-unavailable\][\s\S]*at: TOXIPROXY_BIN/],
    [{ TOXIPROXY_BIN: process.execPath }, /\[toxiproxy-unavailable\][\s\S]*at: TOXIPROXY_BIN/],
  ])('with %j', async (env, says) => {
    const cwd = createTestFolder();
    const { exitCode, stderr } = await flatline(['run', 'crash'], { cwd, env });
    expect(stderr).toMatch(says);
    expect(exitCode).toBe(69);
    expect(existsSync(join(cwd, '.flatline'))).toBe(false);
  });

  test('with a server of another version', async () => {
    const server = createServer((_, response) => response.end('{"version": "2.9.0"}\n'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
    const { exitCode, stderr } = await flatline(['run', 'crash'], { env: { TOXIPROXY_URL: url } });
    server.close();
    expect(stderr).toMatch(/2\.9\.0.*2\.12\.0.*\[toxiproxy-unavailable\]/);
    expect(exitCode).toBe(69);
  });

  test('with a server whose proxies do not lead back to flatline', async () => {
    const methods: string[] = [];
    const server = createServer(({ method }, response) => {
      methods.push(method!);
      response.end(JSON.stringify({ version: '2.12.0', name: 'probe', listen: '127.0.0.1:0', toxics: [] }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
    const { exitCode, stderr } = await flatline(['run', 'crash'], { env: { TOXIPROXY_URL: url } });
    server.close();
    expect(stderr).toMatch(/loopback.*\[toxiproxy-unavailable\]/);
    expect([exitCode, methods]).toEqual([69, ['GET', 'POST', 'DELETE']]);
  });

  test('with a server that is not Toxiproxy, without printing its answer', async () => {
    const server = createServer((_, response) => response.writeHead(404).end(`<h1>${'x'.repeat(5000)}</h1>`));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
    const { exitCode, stderr } = await flatline(['run', 'crash'], { env: { TOXIPROXY_URL: url } });
    server.close();
    expect(stderr).toMatch(/\[toxiproxy-unavailable\]\n +at: TOXIPROXY_URL\n +fix: /);
    expect(stderr.length).toBeLessThan(300);
    expect(exitCode).toBe(69);
  });

  test('with a file in place of the report folder', async () => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'result.json'), JSON.stringify(SAMPLE_RUN_RESULT));
    for (const to of ['result.json', 'result.json/below']) {
      const { exitCode, stderr } = await flatline(['report', 'result.json', '--out', to], { cwd });
      expect(stderr).toMatch(/report\.html.*\[write-failed\]\n {2}at: result\.json.*report\.html\n {2}fix: /);
      expect(exitCode).toBe(69);
    }
  });
});

describe('without heartbeats', () => {
  test('--help lists commands and exit codes, and succeeds', async () => {
    const { exitCode, stdout } = await flatline(['--help']);
    expect(exitCode).toBe(0);
    for (const command of ['run', 'report', 'list', 'validate', 'bench', 'doctor'])
      expect(stdout).toMatch(new RegExp(`^ +${command} `, 'm'));
    expect(stdout).toMatch(/69 +a dependency or resource is unavailable/);
  });

  test('list shows everything built in, as text and as JSON', async () => {
    const { stdout } = await flatline(['list']);
    for (const name of [
      'partition-hold',
      'demo',
      'cassandra',
      'burst-loss',
      'push',
      'false_positive_rate',
      'markdown',
    ]) {
      expect(stdout).toMatch(new RegExp(`^  ${name} +\\S`, 'm'));
    }
    const json = JSON.parse((await flatline(['list', 'faults', '--json'])).stdout) as {
      faults: { name: string }[];
    };
    expect(json.faults.map(({ name }) => name)).toContain('partition');
  });

  test('list systems says how heartbeats travel', async () => {
    const { systems } = JSON.parse((await flatline(['list', 'systems', '--json'])).stdout) as {
      systems: { name: string; facts: Record<string, string> }[];
    };
    const transports = new Map(systems.map(({ name, facts }) => [name, facts['transport']]));
    expect([transports.get('akka'), transports.get('corosync')]).toEqual(['stream', 'oneshot']);
    expect(new Set(transports.values())).toEqual(new Set(['stream', 'oneshot']));
  });

  test('validates every built-in scenario', async () => {
    const { exitCode, stdout, stderr } = await flatline(['validate']);
    expect(stderr).toMatch(/^without a connection system or a cluster, .* are not checked; .*$/);
    expect(exitCode).toBe(0);
    expect(stdout).not.toContain(' at: ');
    for (const name of [
      'steady crash wan-jitter lossy-link bursty-loss partition-drop partition-hold asymmetric-partition',
      'flapping gc-pause sick-observer crash-after-heal restart-storm slow-link',
    ]
      .join(' ')
      .split(' ')) {
      expect(stdout).toMatch(new RegExp(`^✓ ${name}:`, 'm'));
    }
  });

  test('writes reports again from a result alone', async () => {
    const cwd = createTestFolder();
    const folder = join(cwd, '.flatline', 'runs', 'r1');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'result.json'), JSON.stringify(SAMPLE_RUN_RESULT));
    const { exitCode, stdout, stderr } = await flatline(['report', 'r1'], { cwd });
    expect(stderr.split('\n').map((path) => path.split('/').at(-1))).toEqual([
      'metrics.csv',
      'summary.md',
      'report.html',
    ]);
    expect(stdout).toMatch(/^Scenario crash is invalid: /m);
    expect(exitCode).toBe(0);
    expect(JSON.parse((await flatline(['report', folder, '--json'], { cwd })).stdout)).toEqual(
      SAMPLE_RUN_RESULT,
    );
  });

  test('takes the latest run, also if it was killed', async () => {
    const cwd = createTestFolder();
    await flatline(['run', 'crash', '--simulate', '1s', '-d', 'fixed', '--name', 'first'], { cwd });
    const [first, killed] = ['first', 'killed'].map((name) => join(cwd, '.flatline', 'runs', name));
    cpSync(first!, killed!, { recursive: true });
    rmSync(join(killed!, 'result.json'));
    const manifest = JSON.parse(readFileSync(join(first!, 'run.json'), 'utf8')) as object;
    // No process can have the ID 2^30, so the run counts as killed.
    const later = { ...manifest, startedAt: new Date(8.64e15).toISOString(), pid: 2 ** 30 };
    writeFileSync(join(killed!, 'run.json'), JSON.stringify(later));
    const { stdout, stderr } = await flatline(['report'], { cwd });
    expect(stderr).toMatch(/^the last run, killed, did not finish/m);
    expect(stdout).toMatch(/^fixed .* none in 5 s$/m);
  });

  test.each([['{'], ['{}'], ['{"schema":"flatline-result/99"}']])('rejects a result of %s', async (text) => {
    const file = join(createTestFolder(), 'result.json');
    writeFileSync(file, text);
    const { exitCode, stderr } = await flatline(['report', file]);
    expect(stderr).toContain('[invalid-file]');
    expect(exitCode).toBe(64);
  });
});
