/** Runs the programs of docs/languages.md, as they are and with one planted bug each. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readLatestResult, spawnFlatline } from '../../../../dev/testing/cli.ts';
import { extractGuideExampleFiles } from '../../../../dev/testing/guides.ts';
import { writeTestFiles } from '../../../../dev/testing/projects.ts';
import { which } from '../../../cluster/executables.ts';
import { checkSandboxSupport } from '../../real/sandbox-problem.ts';

const GUIDE = extractGuideExampleFiles('docs/languages.md');
const [python, go, compiler] = await Promise.all(['python3', 'go', 'cc'].map((name) => which(name)));
const hasNamespaces = (await checkSandboxSupport()) === undefined;
const SETTINGS = 'interval=500ms,timeout=1500ms';
const READ = 'await asyncio.wait_for(reader.read(65536), interval + timeout)';
const WATCH = 'async def watch(';
const RETRY = 'await asyncio.sleep(random.uniform(0.1, 0.3))';

const SCENARIOS = {
  'reset.yaml': { warmup: '1s', duration: '12s', faults: [{ fault: 'reset', for: '1ms' }] },
  'refuse.yaml': {
    warmup: '1s',
    duration: '4s',
    faults: [{ fault: 'partition', kind: 'refuse', for: '3s' }],
  },
  'close.yaml': {
    warmup: '1s',
    duration: '4s',
    faults: [{ fault: 'shutdown', node: 'client', by: 'close', exact: true, grace: '3s' }],
  },
};

/** `check` is the rule that fails, or else a part of the condition that does. */
const BUGS = [
  {
    name: 'wall-clock',
    scenario: 'clock-back',
    check: 'suspected',
    edits: [
      [READ, 'await read_in_time(reader)'],
      [
        WATCH,
        `async def read_in_time(reader):
    import time
    deadline = time.time() + interval + timeout
    reading = asyncio.create_task(reader.read(65536))
    while not reading.done():
        if time.time() > deadline:
            raise asyncio.TimeoutError
        await asyncio.wait([reading], timeout=0.05)
    return reading.result()

${WATCH}`,
      ],
    ],
  },
  {
    name: 'only-heartbeats-count',
    scenario: 'slow-upload',
    check: 'false_positives',
    edits: [
      [READ, 'await asyncio.wait_for(read_heartbeat(reader), interval + timeout)'],
      [
        WATCH,
        `async def read_heartbeat(reader):
    while (line := await reader.readline()) not in (b"", b"heartbeat\\n"):
        pass
    return line

${WATCH}`,
      ],
    ],
  },
  {
    name: 'impatient',
    scenario: 'short-stall',
    check: 'false_positives',
    edits: [[READ, READ.replace('+ timeout', '+ timeout / 8')]],
  },
  {
    name: 'two-connections',
    scenario: './reset.yaml',
    check: 'one-connection',
    edits: [
      [
        'await watch(*streams)',
        'await watch(*streams)\n            writers.twin = asyncio.create_task(connect())',
      ],
      ['writers = set()', 'class Writers(set): pass\nwriters = Writers()'],
    ],
  },
  {
    name: 'ignores-sigterm',
    scenario: './close.yaml',
    check: 'clean-shutdown',
    edits: [
      ['writers = set()', 'writers = set()\nimport signal\nsignal.signal(signal.SIGTERM, signal.SIG_IGN)'],
    ],
  },
];
const STORM = {
  name: 'storm',
  scenario: './refuse.yaml',
  check: 'no-storm',
  edits: [[RETRY, 'await asyncio.sleep(0.002)']],
};

/** Detects a dead peer by TCP keepalive alone, if its setting says so. */
const KEEPALIVE_FILES = {
  'keepalive.py': `import socket, sys, time
connection = socket.create_connection((sys.argv[1], int(sys.argv[2])))
if sys.argv[3] == "true":
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT):
        connection.setsockopt(socket.IPPROTO_TCP, option, 1)
print("connected")
try:
    connection.recv(1)
except OSError as error:
    print("connection lost", error)
time.sleep(600)`,
  'keepalive.mjs': `import { createServer } from 'node:net';
export const settings = { interval: 1000, timeout: 1000, keepalive: true };
export const watchers = ['client'];
export const server = ({ host, port }) => createServer((socket) => socket.on('error', () => {})).listen(port, host);
export const client = { command: 'python3 -u keepalive.py {host} {port} {keepalive}', up: /^connected/, down: /lost/ };`,
  'udp.mjs': `import { createSocket } from 'node:dgram';
export const settings = { interval: 250, timeout: 1500, checks: true };
export const watchers = ['client'];
export function server({ host, port }) {
  const socket = createSocket('udp4', (data, from) => socket.send(data, from.port, from.address)).bind(port, host);
}
export function client({ host, port, up, down }, { interval, timeout, checks }) {
  const deadline = setTimeout(() => checks && down(socket, 'silence'), interval + timeout);
  const socket = createSocket('udp4', () => {
    up(socket);
    deadline.refresh();
  });
  setInterval(() => socket.send('ping', port, host), interval);
}`,
};

const root = mkdtempSync(join(tmpdir(), 'flatline-commands-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function writeBuggyProject(cwd, { name, scenario, edits }) {
  let source = GUIDE['heartbeat.py'];
  for (const [healthy, broken] of edits) {
    expect(source, name).toContain(healthy);
    source = source.replace(healthy, () => broken);
  }
  writeTestFiles(join(cwd, name), { ...GUIDE, 'heartbeat.py': source });
  return { name, system: `./${name}/python.mjs:${SETTINGS}`, scenarios: [scenario] };
}

async function runProjects(bugs, others, flags) {
  const cwd = mkdtempSync(join(root, 'run-'));
  const projects = [...bugs.map((bug) => writeBuggyProject(cwd, bug)), ...others];
  writeTestFiles(cwd, {
    ...GUIDE,
    ...KEEPALIVE_FILES,
    ...Object.fromEntries(
      Object.entries(SCENARIOS).map(([file, body]) => [file, JSON.stringify({ stretch: false, ...body })]),
    ),
    'flatline.config.mjs': `export default ${JSON.stringify({ projects })};`,
  });
  const { exitCode, stdout, stderr } = await spawnFlatline(['run', '--out', 'out', ...flags], { cwd });
  expect(exitCode, stderr).toBe(1);
  const result = readLatestResult(cwd);
  const listScenarios = (wanted) => result.scenarios.filter(({ project }) => project === wanted);
  const listProblems = (wanted) => {
    expect(listScenarios(wanted)).not.toEqual([]);
    return listScenarios(wanted).flatMap(({ checks, invalid }) => [
      ...invalid,
      ...checks
        .filter(({ verdict }) => verdict !== 'pass')
        .map((check) => check.rule?.name ?? check.condition),
    ]);
  };
  return { cwd, result, stderr, printed: stdout.replace(/\s+/g, ' '), listScenarios, listProblems };
}

const healthyProject = (scenarios) => ({ name: 'healthy', system: `./python.mjs:${SETTINGS}`, scenarios });

describe.skipIf(!python || !compiler)('through Toxiproxy', () => {
  let run: Awaited<ReturnType<typeof runProjects>>;
  beforeAll(async () => {
    const healthy = healthyProject(['idle', ...BUGS.map(({ scenario }) => scenario), STORM.scenario]);
    const inGo = { name: 'go', system: `./go.mjs:${SETTINGS}`, scenarios: ['silent-sending', 'sleep'] };
    run = await runProjects(BUGS, go ? [healthy, inGo] : [healthy], []);
  });

  test('the Python example passes, and skips nothing', () => {
    expect(run.listProblems('healthy')).toEqual([]);
    expect(run.listScenarios('healthy')).toHaveLength(BUGS.length + 2);
  });

  test.each(BUGS)('$name fails $scenario', ({ name, check }) => {
    expect(run.listProblems(name).join()).toContain(check);
  });

  test('measures the program, and not the process of Node.js that starts it', () => {
    const [{ figures }] = run.listScenarios('healthy').find(({ name }) => name === 'idle').rows;
    expect(figures.processes.megabytes).toBeGreaterThan(5);
    expect(figures.processes.megabytes).toBeLessThan(50);
    expect(figures.processes.cpuShare).toBeGreaterThan(0);
  });

  test('says what is different for a command', () => {
    expect(run.printed).toContain('This stops all threads of a command');
    expect(run.printed).toContain('Toxiproxy cannot see the refused attempts of a command');
    const refuse = run.listScenarios('healthy').find(({ name }) => name === 'refuse');
    expect(refuse.heldRules.map(({ name }) => name)).not.toContain('no-storm');
  });

  test.skipIf(!go)('the Go example is built once, sends traffic, and skips a step of the wall clock', () => {
    expect(run.stderr.match(/building: go build/g)).toHaveLength(1);
    expect(run.listProblems('go')).toEqual([]);
    expect(run.result.skipped).toMatchObject([
      { name: 'sleep', reason: expect.stringContaining('a Go program') },
    ]);
  });
});

describe.skipIf(!python || !hasNamespaces)('on the kernel network', () => {
  const bugs = [STORM, BUGS.find(({ name }) => name === 'two-connections')];
  let run: Awaited<ReturnType<typeof runProjects>>;
  beforeAll(async () => {
    const silent = Object.entries({
      keepalive: './keepalive.mjs',
      'no-keepalive': './keepalive.mjs:keepalive=false',
      udp: './udp.mjs',
      'udp-unchecked': './udp.mjs:checks=false',
    }).map(([name, system]) => ({ name, system, scenarios: ['silent'] }));
    const healthy = healthyProject(bugs.map(({ scenario }) => scenario));
    run = await runProjects(bugs, [healthy, ...silent], ['--kernel-network']);
  });

  test.each(bugs)('$name violates $check, which holds for the example', ({ name, check }) => {
    expect(run.listProblems(name)).toEqual([check]);
    expect(run.listProblems('healthy')).toEqual([]);
    const held = run.listScenarios('healthy').flatMap(({ heldRules }) => heldRules);
    expect(held.map((rule) => rule.name)).toContain(check);
  });

  test.each([
    ['keepalive', 'no-keepalive'],
    ['udp', 'udp-unchecked'],
  ])('%s detects silence, and its twin does not', (healthy, broken) => {
    expect(run.listProblems(healthy)).toEqual([]);
    expect(run.listProblems(broken).join()).toContain('suspected');
  });

  test('the command that reproduces a failure uses the kernel network too', () => {
    expect(run.printed).toMatch(/reproduce .*? --project no-keepalive --kernel-network/);
    expect(readFileSync(join(run.cwd, 'out/latest/report.html'), 'utf8')).toContain('kernel namespaces');
  });
});
