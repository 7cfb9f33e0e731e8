/** What flatline does to run a command fails no correct program, and excuses no broken one. */
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { which } from '../../../cluster/executables.ts';

const isLinux = process.platform === 'linux';
const [compiler, muslCompiler] = await Promise.all(['cc', 'musl-gcc'].map((name) => which(name)));

const SERVER = `import { createServer } from 'node:net';
  export const settings = { interval: 1000, timeout: 4000 };
  export const watchers = ['client'];
  export const server = ({ host, port }) =>
    createServer((socket) => socket.on('error', () => {}).resume()).listen(port, host);`;

/** Stays until it loses its connection, and then exits with the code in its third argument. */
const CLIENT = String.raw`
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **arguments) {
  struct sockaddr_in server = { AF_INET, htons(atoi(arguments[2])) };
  inet_pton(AF_INET, arguments[1], &server.sin_addr);
  int connection = socket(AF_INET, SOCK_STREAM, 0);
  char byte;
  if (connect(connection, (void *)&server, sizeof server) == 0) {
    dprintf(1, "connected\n");
    read(connection, &byte, 1);
  }
  return atoi(arguments[3]);
}`;

const OUTAGE = {
  warmup: '1s',
  stretch: false,
  truth: { partitioned: 'suspect' },
  phases: [
    {
      name: 'outage',
      for: '3s',
      faults: [
        { fault: 'reset', for: '1ms' },
        { fault: 'partition', kind: 'refuse' },
      ],
      expect: [{ suspected: { nodes: 'all' } }],
    },
    { name: 'recovery', for: '3s', expect: [{ trusted: { nodes: 'all' } }] },
  ],
};
const CLOCK_STEP = {
  warmup: '1s',
  stretch: false,
  duration: '1s',
  faults: [{ fault: 'clock-jump', node: 'client', clock: 'wall', by: '1h', at: '0s' }],
};

async function run(build, commands, scenario) {
  const cwd = createTestFolder();
  const systems = commands.map((command, i) => [
    `system-${i}.mjs`,
    `${SERVER} export const client = { command: ${JSON.stringify(command)}, up: /^connected/, down: 'exit' };`,
  ]);
  writeTestFiles(cwd, {
    'client.c': CLIENT,
    'it.yaml': JSON.stringify(scenario),
    ...Object.fromEntries(systems),
  });
  await execa(build[0], [...build.slice(1), 'client.c', '-o', 'client'], { cwd });
  const flags = [...systems.flatMap(([file]) => ['--system', `./${file}`]), ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(['run', './it.yaml', '--out', 'out', ...flags], { cwd });
  return { exitCode, stderr, result: readLatestResult(cwd) };
}

test.runIf(isLinux && compiler)(
  'an exit is seen while a child has the output, and a launcher may exit',
  async () => {
    const commands = [
      'sleep 60 & exec ./client {host} {port} 1',
      'sleep 60 & exec ./client {host} {port} 0',
      './client {host} {port} 1 & sleep 0.3',
      // This one does not exit when it loses its connection.
      './client {host} {port} 1; sleep 60',
    ];
    const { exitCode, stderr, result } = await run(['cc'], commands, OUTAGE);
    expect(exitCode, stderr).toBe(1);
    const [{ rows, checks, invalid }] = result.scenarios;
    const passes = ({ label }) => checks.every(({ row, verdict }) => row !== label || verdict === 'pass');
    expect(invalid).toEqual([]);
    expect(rows.map(passes)).toEqual([true, true, true, false]);
  },
);

test.runIf(isLinux && compiler).for([
  ['musl', ['musl-gcc']],
  ['AddressSanitizer', ['cc', '-fsanitize=address']],
])('a program with %s skips a step of its wall clock', async ([name, build], { skip }) => {
  skip(name === 'musl' && !muslCompiler, 'musl-gcc is not installed');
  const asan = await execa(compiler, ['-print-file-name=libasan.so'], { reject: false });
  skip(name === 'AddressSanitizer' && !asan.stdout?.startsWith('/'), 'libasan is not installed');
  const { result } = await run(build, ['exec ./client {host} {port} 1'], CLOCK_STEP);
  expect(result.skipped).toMatchObject([
    { reason: expect.stringContaining('only without the preloaded library') },
  ]);
});

test.runIf(isLinux && compiler)(
  'a program that cannot start without the library either is an error',
  async () => {
    const { exitCode, result } = await run(['cc'], ['exit 3'], CLOCK_STEP);
    expect(exitCode).toBe(64);
    expect(result.failure).toContain('exit code 3');
    expect(result.skipped).toBeUndefined();
  },
);
