/** Test helpers that start a live run or a Toxiproxy, and follow a run while it is in progress. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Toxiproxy } from 'toxiproxy-node-client';
import { expect, onTestFinished } from 'vitest';
import type { Ms } from '../../base/model/cluster.ts';
import { PortPool } from '../../run/cluster/live/ports.ts';
import { startOrphanReaper } from '../../run/cluster/live/reaper.ts';
import { startToxiproxy } from '../../run/cluster/live/toxiproxy/engine.ts';
import { provisionToxiproxy } from '../../run/cluster/live/toxiproxy/install.ts';
import { JournalReader } from '../../trace/journal.ts';
import { readLiveTrial } from '../../trace/live-trial.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { readLatestResult, spawnFlatline } from './cli.ts';
import { listDescendantProcesses } from './processes.ts';
import { createTestFolder } from './projects.ts';

/** Returns the YAML of a small live scenario with one pause. `more` is appended to the YAML. */
export const buildLiveScenarioYaml = (length: string, more = ''): string => `description: a live test
topology: { shape: star, senders: 2 }
heartbeat: { interval: 100ms }
warmup: 1s
detectors: [{ use: fixed, with: { timeout: 400ms } }]
phases:
  - name: a
    for: ${length}
    faults:
      - { fault: pause, node: n2, at: 200ms, for: 700ms }
${more}`;

/** Starts a live run in a temporary directory, and resolves when its first trial reaches time 0. */
export async function startLiveRun(
  text: string,
  args: readonly string[] = [],
  env: Record<string, string> = {},
) {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), text);
  const run = spawnFlatline(['run', 'long.yaml', '-o', 'out', ...args], { cwd, env });
  await new Promise<void>((resolve, reject) => {
    run.stderr!.on('data', (chunk: Buffer) => chunk.includes('▸') && resolve());
    run.then((early) => reject(new Error(`it ended before it began: ${early.stderr}`)), reject);
  });
  const children = await listDescendantProcesses(run.pid!);
  return { cwd, run, children, result: () => readLatestResult(cwd) };
}

/**
 * Resolves when the running trial has recorded more than `length`. Prefer this to a fixed sleep, which is too
 * short on a busy machine and too long on an idle machine.
 */
export async function waitForRecordedTime(cwd: string, length: Ms): Promise<void> {
  const latest = (): Ms => {
    const journals = readdirSync(join(cwd, 'out'), { recursive: true })
      .map((name) => join(cwd, 'out', String(name)))
      .filter((path) => path.endsWith('.journal') && !path.includes('latest'))
      .map((path) => new JournalReader(path));
    return Math.max(
      0,
      ...journals.filter((journal) => journal.length > 0).map((journal) => journal.at(journal.length - 1)),
    );
  };
  await expect.poll(latest).toBeGreaterThan(length);
}

/** Reads what the first trial of `long.yaml` has recorded so far. */
export function readRunningTrial(cwd: string): RecordedTrial {
  const runs = join(cwd, 'out', 'runs');
  return readLiveTrial(join(runs, readdirSync(runs)[0]!, 'traces', 'long.1'));
}

/** Lists the temporary files, such as `*.part`, that a run left behind. */
export const listLeftoverTempFiles = (cwd: string): string[] =>
  readdirSync(cwd, { recursive: true })
    .map(String)
    .filter((name) => /\.part$|latest\.\d+$/.test(name));

export async function requireToxiproxyBinary(): Promise<string> {
  const provisioned = await provisionToxiproxy(() => undefined);
  if (!('binary' in provisioned)) throw new Error('this test needs a binary, and TOXIPROXY_URL is set');
  return provisioned.binary;
}

/**
 * Starts a Toxiproxy server for the current test only. The port comes from a `PortPool`, as in a real run,
 * because Toxiproxy does not report the port that it gets when asked for port 0.
 */
export async function startTestToxiproxy(): Promise<{ url: string; client: Toxiproxy }> {
  const reaper = await startOrphanReaper();
  onTestFinished(() => reaper.close());
  const server = await startToxiproxy(
    await requireToxiproxyBinary(),
    await PortPool.open(),
    reaper,
    createTestFolder(),
  );
  onTestFinished(() => server.stop());
  return { url: server.url, client: new Toxiproxy(server.url) };
}
