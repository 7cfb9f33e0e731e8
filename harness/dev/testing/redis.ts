/**
 * Runs private Redis servers for long tests, using the installed Redis or the copy that flatline installs for
 * Redis Sentinel.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { expect } from 'vitest';
import { redisKeys, type WorkerInfo } from '../../base/workers/work.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { PortPool } from '../../run/cluster/live/ports.ts';
import { listRequiredPrograms } from '../../run/programs/real/install.ts';
import { installProgramsForTest } from './installed-programs.ts';

export interface TestRedisServer {
  readonly address: string;
  /** Runs a command with `redis-cli`, and returns its output. */
  ask(...command: string[]): Promise<string>;
  /** Stops the server. All data is lost, because persistence is off. */
  stop(): Promise<void>;
  start(): Promise<void>;
}

export const TEST_REDIS_PASSWORD = 'a b:c@d/é';

/**
 * Returns the path of redis-server. Prints a note and returns undefined if both Redis and its package
 * manager are missing.
 */
export async function findRedisBinary(): Promise<string | undefined> {
  const { programs } = await installProgramsForTest(listRequiredPrograms(systems['redis-sentinel']!));
  if (!programs) process.stderr.write('Skipped: workers, because there is no Redis\n');
  return programs && join(programs[0]!.folder, 'redis-server');
}

/**
 * Starts a Redis server, calls `use`, and then stops the server.
 * @param settings extra command-line flags for the server
 */
export async function withRedisServer(
  program: string,
  use: (server: TestRedisServer) => Promise<void>,
  settings: readonly string[] = [],
  ports?: PortPool,
): Promise<void> {
  const port = await (ports ?? (await PortPool.open())).take();
  const folder = mkdtempSync(join(tmpdir(), 'flatline-redis-'));
  let running: ReturnType<typeof launch> | undefined;
  const server: TestRedisServer = {
    address: `redis://127.0.0.1:${port}`,
    async ask(...command) {
      const cli = join(program, '..', 'redis-cli');
      const { stdout } = await execa(cli, ['-p', String(port), ...command], {
        env: { REDISCLI_AUTH: TEST_REDIS_PASSWORD },
      });
      return stdout;
    },
    async stop() {
      running?.kill();
      await running;
    },
    async start() {
      running = launch(program, port, folder, settings);
      await waitForStreamOutput(running.stdout, 'Ready to accept');
    },
  };
  try {
    await server.start();
    await use(server);
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Runs `use` with a Redis Cluster of `count` nodes. The last node owns the slot of flatline's keys, the first
 * node owns all other slots, and any nodes in between own none.
 */
export async function withRedisCluster(
  program: string,
  count: number,
  use: (nodes: readonly TestRedisServer[]) => Promise<void>,
): Promise<void> {
  const ports = await PortPool.open();
  const nodes: TestRedisServer[] = [];
  const startNext = async (): Promise<void> => {
    const bus = String(await ports.take());
    const settings = ['--cluster-enabled', 'yes', '--cluster-port', bus, '--masterauth', TEST_REDIS_PASSWORD];
    await withRedisServer(
      program,
      async (node) => {
        await nodes[0]?.ask('CLUSTER', 'MEET', '127.0.0.1', new URL(node.address).port, bus);
        nodes.push(node);
        if (nodes.length < count) return startNext();
        await assignSlots(nodes);
        await use(nodes);
      },
      settings,
      ports,
    );
  };
  await startNext();
}

const LAST_SLOT = 16383;

async function assignSlots(nodes: readonly TestRedisServer[]): Promise<void> {
  const first = nodes[0]!;
  const last = nodes.at(-1)!;
  const slot = Number(await first.ask('CLUSTER', 'KEYSLOT', redisKeys.prefix));
  await first.ask('CLUSTER', 'ADDSLOTSRANGE', ...[0, slot - 1, slot + 1, LAST_SLOT].map(String));
  await last.ask('CLUSTER', 'ADDSLOTS', String(slot));
  for (const { ask } of nodes)
    await expect.poll(() => ask('CLUSTER', 'INFO'), { timeout: 60_000 }).toContain('cluster_state:ok');
}

/** Registers a worker in Redis without starting it, so that runs believe it exists. */
export async function registerFakeWorker({ ask }: TestRedisServer, worker: WorkerInfo): Promise<void> {
  await ask('SET', redisKeys.worker(worker.name), JSON.stringify(worker), 'EX', '600');
  await ask('SADD', redisKeys.workers, worker.name);
  await ask('EXPIRE', redisKeys.workers, '600');
}

/** Resolves when the stream has printed `text`, and rejects if the stream closes first. */
export function waitForStreamOutput(stream: Readable, text: string): Promise<void> {
  let output = '';
  return new Promise((resolve, reject) => {
    const read = (chunk: Buffer): void => {
      output += String(chunk);
      if (!output.includes(text)) return;
      stream.off('data', read);
      resolve();
    };
    stream.on('data', read);
    stream.once('close', () => reject(new Error(`it ended without "${text}":\n${output}`)));
  });
}

function launch(program: string, port: number, cwd: string, settings: readonly string[]) {
  const options = [
    '--port',
    String(port),
    '--bind',
    '127.0.0.1',
    '--save',
    '',
    '--requirepass',
    TEST_REDIS_PASSWORD,
  ];
  return execa(program, [...options, ...settings], { cwd, reject: false, stdin: 'ignore' });
}
