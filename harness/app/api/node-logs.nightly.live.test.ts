/** Runs `tune` on the log of every node of a real cluster, and compares its conclusions with the faults. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { realEtcdSystem } from '../../catalogue/systems/run/etcd.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { findSkipReason } from '../../dev/testing/products.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';
import type { LogAnalysisResult } from '../../judge/tuning/result.ts';

/** Leaves time to install the system on a new machine. */
const TEST_TIMEOUT_MS = 900_000;

interface TunedNode {
  readonly number: number;
  readonly log: string;
  /** The faults that struck the node, each while it was the leader. */
  readonly faults: readonly string[];
  readonly result: LogAnalysisResult;
}

async function runAndTuneEachNode(system: string): Promise<TunedNode[]> {
  const cwd = createTestFolder();
  const { json, folder } = await run({
    system,
    out: cwd,
    keepLogs: true,
    reporters: [],
    scenario: {
      heartbeat: { interval: '1s' },
      warmup: '2s',
      duration: '60s',
      faults: [
        { fault: 'pause', node: 'leader', at: '1s', for: '7s' },
        { fault: 'partition', from: 'leader', to: 'all', at: '25s', for: '7s' },
        // A Sentinel suspects nobody for 30 s after its own pause, so the crash comes later.
        { fault: 'crash', node: 'leader', at: '48s' },
      ],
    },
  });
  const { id, rows, invalid } = json.scenarios[0]!;
  expect(invalid).toEqual([]);
  const nodes: TunedNode[] = [];
  for (const number of [1, 2, 3]) {
    const path = join(folder!, 'traces', `${id}.1`, `n${number}.log`);
    const { exitCode, stdout, stderr } = await flatline(['tune', path, '--system', system, '--json'], {
      cwd,
    });
    expect(exitCode, stderr).toBe(2);
    const faults = rows[0]!.failovers!.filter(({ node }) => node === `n${number}`).map(({ fault }) => fault);
    nodes.push({ number, log: readFileSync(path, 'utf8'), faults, result: JSON.parse(stdout) });
  }
  expect(nodes.flatMap(({ faults }) => faults).sort()).toEqual(['crash', 'partition', 'pause']);
  return nodes;
}

function hasCrashed({ faults }: TunedNode): boolean {
  return faults.includes('crash');
}

function listPeersStillSuspected({ result }: TunedNode): string[] {
  return result.suspicions
    .filter(({ lasted, cameBack }) => lasted === null && !cameBack)
    .map(({ peer }) => peer);
}

test('etcd: a deposed leader steps down, and its followers suspect it', { timeout: TEST_TIMEOUT_MS }, async ({
  skip,
}) => {
  const skipReason = await findSkipReason('etcd');
  skip(skipReason !== undefined, skipReason);
  const nodes = await runAndTuneEachNode('etcd');
  const findId = ({ log }: TunedNode): string => realEtcdSystem.idOf!(log)!;
  for (const node of nodes) {
    const { stepDowns = 0, suspicions } = node.result;
    const others = nodes.filter((other) => other !== node);
    const struckPeers = others.flatMap((other) => other.faults.map(() => findId(other)));
    expect(stepDowns).toBe(node.faults.filter((fault) => fault !== 'crash').length);
    expect(suspicions.map(({ peer }) => peer).sort()).toEqual(struckPeers.sort());
    expect(listPeersStillSuspected(node)).toEqual(others.filter(hasCrashed).map(findId));
  }
});

test('Redis Sentinel: only the crashed node stays suspected, and once', { timeout: TEST_TIMEOUT_MS }, async ({
  skip,
}) => {
  const skipReason = await findSkipReason('redis-sentinel');
  skip(skipReason !== undefined, skipReason);
  const nodes = await runAndTuneEachNode('redis-sentinel:down-after-milliseconds=2000');
  const address = `10.0.0.${nodes.find(hasCrashed)!.number}`;
  for (const node of nodes) {
    const expected = hasCrashed(node) ? [] : [`${address}:26379`, `${address}:6379`];
    expect(listPeersStillSuspected(node).sort()).toEqual(expected);
    expect(node.result.slow !== undefined).toBe(node.faults.includes('pause'));
    expect(node.result.options.find(({ value }) => value === 3000)!.avoided).toBe(0);
  }
});
