import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../../trace/run-traces.ts';

/** A client that reconnects, unless the connection ends between its greeting and the answer. */
const SYSTEM = `
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

export const settings = { interval: 1000, timeout: 1000, throws: false };
export const recoveryLimit = '10s';
export const watchers = ['client'];

export async function server({ host, port }) {
  const listener = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  await once(listener.listen(port, host), 'listening');
}

export function client(context, settings) {
  let isGreeting = false;
  const socket = connect(context.port, context.host, () => {
    isGreeting = true;
    socket.write('hello');
  });
  socket.on('error', () => {});
  socket.on('data', () => {
    isGreeting = false;
    context.up(socket);
  });
  socket.on('close', () => {
    context.down(socket);
    if (!isGreeting) setTimeout(client, 100, context, settings);
    else if (settings.throws) throw new Error('no answer to the greeting');
  });
}
`;

function createProject(): string {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'greeter.mjs': SYSTEM, 'resets.yaml': { chaos: { kinds: ['reset'] }, trials: 8 } });
  return cwd;
}

async function search(cwd: string, system: string, ...flags: string[]): Promise<void> {
  const args = [
    'run',
    './resets.yaml',
    '--system',
    system,
    '--simulate',
    '--out',
    'out',
    '--reporter',
    'csv,json',
  ];
  await flatline([...args, ...flags], { cwd });
}

test('finds a bug in a handshake, stores the aimed faults, and repeats with any jobs and from shards', async () => {
  const cwd = createProject();
  const readRun = (name: string) => {
    const folder = join(cwd, 'out/runs', name);
    const trials = [...new ScenarioTraceReader(scenarioTracePath(folder, 'resets')).trials()];
    const metrics = readFileSync(join(folder, 'metrics.csv'), 'utf8').replace(`\n${name},`, '\n');
    return { plans: trials.map(({ plan }) => plan), metrics };
  };
  await search(cwd, './greeter.mjs', '--jobs', '1', '--name', 'one');
  const [failure, ...others] = readLatestResult(cwd).shrunk!;
  expect(failure).toMatchObject({ rule: 'recovery', faults: [{ fault: 'reset' }, { fault: 'reset' }] });
  expect(others).toEqual([]);

  // Drawn faults start at whole milliseconds, so this one was aimed.
  const { chaos, faultEvents, scenario } = readRun('one').plans[failure!.trial - 1]!;
  const { at } = chaos!.faults.at(-1)!;
  expect(Number.isInteger(at)).toBe(false);
  expect(faultEvents.at(-1)!.from).toBeCloseTo(scenario.warmup + at, 3);

  for (const shard of [1, 2])
    await search(
      cwd,
      './greeter.mjs',
      '--jobs',
      `${shard}`,
      '--shard',
      `${shard}/2`,
      '--name',
      `part${shard}`,
    );
  await flatline(['merge', 'out/runs/part1', 'out/runs/part2', '--out', 'out', '--name', 'all'], { cwd });
  expect(readRun('all')).toEqual(readRun('one'));
  expect(readLatestResult(cwd).shrunk!.map(({ yaml }) => yaml)).toEqual([failure!.yaml]);
  expect((await flatline(['report', 'out/runs/all'], { cwd })).stdout).toContain(
    'out/runs/all/shrunk-1.yaml',
  );
});

test('shrinks the faults that make a program throw', async () => {
  const cwd = createProject();
  await search(cwd, './greeter.mjs:throws=true', '--jobs', '1');
  expect(readLatestResult(cwd).shrunk).toMatchObject([
    {
      rule: 'no-crash',
      why: expect.stringContaining('no answer to the greeting'),
      faults: [{ fault: 'reset' }, { fault: 'reset' }],
      replay: expect.stringContaining('greeter.mjs:throws=true'),
    },
  ]);
});
