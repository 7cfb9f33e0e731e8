/** Runs a broken cluster live and in virtual time, and expects the same cause. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseCauseEntry } from '../../../base/result/cause-entries.ts';
import type { Result } from '../../../base/result.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from '../../../run/programs/real/sandbox-problem.ts';
import { createTestFolder } from '../projects.ts';

const problem = await checkSandboxSupport();

/** Counts ticks instead of time, so that a stall of the host makes it forget nobody. */
const FORGETFUL_NODE = `import { createSocket } from 'node:dgram';
const missedTicks = new Map(process.argv.slice(2).map((peer) => [peer, undefined]));
const socket = createSocket('udp4');
socket.on('message', (_, { address }) => {
  if (missedTicks.get(address) === undefined) console.log(address, 'is up');
  missedTicks.set(address, 0);
});
socket.bind(7000, () => console.log('ready with password=hunter2'));
setInterval(() => {
  for (const [peer, ticks] of missedTicks) {
    socket.send('.', 7000, peer);
    if (ticks !== undefined) missedTicks.set(peer, ticks + 1);
    if (ticks !== 30) continue;
    console.log(peer, 'is down');
    missedTicks.delete(peer);
  }
}, 50);
`;

const DEFINITION = `import { defineSystem, logLines, setting } from 'flatline';
export default defineSystem({
  settings: { timeout: setting.duration('1500ms', 'Unused.') },
  log: logLines({ suspicion: 'is down', suspect: [/(?<peer>\\S+) is down/], trust: [/(?<peer>\\S+) is up/] }),
  run: {
    members: 2,
    settle: 1500,
    start(me, all) {
      const peers = all.filter((other) => other !== me).map(({ address }) => address);
      return [{ command: ['node', import.meta.dirname + '/node.mjs', ...peers], ready: /^ready/ }];
    },
  },
});
`;

export async function runForgetfulCluster(
  mode: string,
  knownFailures: string[],
): Promise<{ json: Result; folder: string }> {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'node.mjs'), FORGETFUL_NODE);
  writeFileSync(join(folder, 'forgetful.mjs'), DEFINITION);
  const { json } = await run({
    system: join(folder, 'forgetful.mjs'),
    scenario: {
      topology: { shape: 'all-to-all', nodes: 2 },
      warmup: '500ms',
      stretch: false,
      truth: { partitioned: 'suspect' },
      phases: [
        { name: 'cut', for: '4s', faults: [{ fault: 'partition', from: 'n1', to: 'all' }] },
        { name: 'healed', for: '6s', expect: [{ trusted: { nodes: 'all', within: '4s' } }] },
      ],
    },
    simulate: mode === 'simulated',
    knownFailures,
    keepLogs: true,
    out: folder,
    reporters: [],
    jobs: 1,
  });
  return { json, folder };
}

export function defineLostContactTest(mode: 'simulated' | 'live'): void {
  test.skipIf(mode === 'live' && problem)('nodes that forget each other have lost contact', async () => {
    const { json, folder } = await runForgetfulCluster(mode, ['cluster:peer-ignored']);
    const { diagnosis, timeline, checks, level } = json.failures!.find(
      ({ symptom }) => symptom.kind === 'no-recovery',
    )!;
    expect(diagnosis?.rule).toBe('no-further-contact');
    expect([level, checks[0]!.causes?.map((entry) => parseCauseEntry(entry).cause)]).toEqual([
      'fail',
      ['cluster:no-further-contact:no-recovery'],
    ]);
    expect([timeline.mode, timeline.columns]).toEqual([mode, ['n1', 'n2']]);
    expect(timeline.rows.map(({ text }) => text)).toEqual(
      expect.arrayContaining(['n1 is cut off from n2', 'log: 10.0.0.2 is down', 'stops sending to n1']),
    );
    expect(JSON.stringify(timeline)).not.toContain('hunter2');
    if (mode === 'simulated') return;
    const merged = readFileSync(join(folder, 'latest/traces/scenario.1/all-nodes.log'), 'utf8');
    expect(merged).toMatch(/^ +-\d+\.\d{3} n1 ready with password=/m);
    expect(merged).not.toContain('hunter2');
  });
}
