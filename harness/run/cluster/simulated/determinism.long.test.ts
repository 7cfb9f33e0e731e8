/**
 * Tests that one version, scenario and seed always give identical bytes, regardless of the number of threads.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, test } from 'vitest';
import { linkName, type Ms } from '../../../base/model/cluster.ts';
import { pickReproducibleFields } from '../../../base/result/reproducible.ts';
import type { Result } from '../../../base/result.ts';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planTestTrials } from '../../../dev/testing/scenarios.ts';
import { getRecordedLinkData, simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { collectSentHeartbeats } from '../../../trace/sent.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { FaultInput } from '../../scenario/schema.ts';

const scenario = {
  description: 'a bit of everything',
  topology: { shape: 'all-to-all', nodes: 3 },
  heartbeat: { interval: '100ms' },
  warmup: '2s',
  background: [{ fault: 'latency', delay: '20ms', jitter: '15ms' }],
  phases: [
    {
      name: 'trouble',
      for: '12s',
      faults: [
        { fault: 'loss', rate: '5%' },
        { fault: 'crash', node: 'n1', at: '1s', every: '5s', for: '2s' },
        { fault: 'pause', node: 'n2', every: { mean: '3s' }, for: '400ms' },
        { fault: 'partition', kind: 'drop', from: 'n3', at: '8s', for: '1s' },
      ],
    },
  ],
};

/** Returns hashes of all files that a run writes, ignoring times and paths. */
async function hashesWith(jobs: number): Promise<Record<string, string>> {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'mix.yaml'), JSON.stringify(scenario));
  const args = ['run', './mix.yaml', '--simulate', '--trials', '6', '-j', `${jobs}`, '--reporter', 'json'];
  const { stderr, exitCode } = await flatline([...args, '-o', 'out'], { cwd: folder });
  expect(exitCode, stderr).toBe(0);
  const run = join(folder, 'out', 'latest');
  const result = pickReproducibleFields(JSON.parse(readFileSync(join(run, 'result.json'), 'utf8')) as Result);
  const traces = readdirSync(join(run, 'traces'), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(run.length));
  const hash = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('hex');
  return {
    result: hash(JSON.stringify(result)),
    ...Object.fromEntries(traces.sort().map((path) => [path, hash(readFileSync(join(run, path)))])),
  };
}

test('any number of threads gives the same trace and the same result', async () => {
  const singleThreadHashes = await hashesWith(1);
  expect(Object.keys(singleThreadHashes)).toEqual(['result', join(sep, 'traces', 'mix.fltrace')]);
  for (const threads of [2, 3]) expect(await hashesWith(threads)).toEqual(singleThreadHashes);
});

test('another seed gives other heartbeats', async () => {
  const plans = [1, 2].map((seed) => planTestTrials({}, seed).plans[0]!);
  const [singleThreadHashes, other] = await Promise.all(plans.map((plan) => simulateTestTrial(plan)));
  const link = plans[0]!.links[0]!;
  expect(getRecordedLinkData(singleThreadHashes!, link)).not.toEqual(getRecordedLinkData(other!, link));
});

function completed(...faults: FaultInput[]): Promise<RecordedTrial> {
  return simulateTestTrial(planTestTrials({ phases: [{ name: 'a', for: '10s', faults }] }).plans[0]!);
}

const LAG = 'exponential:mean=3ms';

/**
 * Returns when each scheduled heartbeat of n1 was sent and when it arrived, or undefined for a lost
 * heartbeat.
 */
async function slotsOf(
  faults: FaultInput[],
  transport: 'oneshot' | 'stream',
): Promise<Map<number, readonly [Ms, Ms | undefined]>> {
  const { plans, problems } = planTestTrials({
    topology: { shape: 'all-to-all', nodes: 3 },
    heartbeat: { interval: '50ms', transport },
    simulated: { delay: 'normal:mean=5ms,sd=10ms', lag: LAG },
    phases: [{ name: 'a', for: '20s', faults }],
  });
  expect(problems).toEqual([]);
  const trial = await simulateTestTrial(plans[0]!);
  const { offset } = plans[0]!.nodes[0]!;
  const heard = trial.observations
    .filter(({ link }) => linkName(link) === 'n1-n2')
    .map((observation) => observation.heard);
  const arrivals = new Map(heard.flatMap(({ at, sentAt }) => [...at].map((time, i) => [sentAt[i]!, time])));
  return new Map(
    [...collectSentHeartbeats(trial, { from: 'n1', to: 'n2' }).at].map((sentAt) => [
      Math.floor((sentAt - offset) / 50),
      [sentAt, arrivals.get(sentAt)],
    ]),
  );
}

const when = { at: '4s', for: '2s' };
const others: [string, FaultInput][] = [
  ['a pause of the sender', { fault: 'pause', node: 'n1', ...when }],
  ['a pause of the observer', { fault: 'pause', node: 'n2', ...when }],
  ['a stall', { fault: 'stall', node: 'n1', ...when }],
  ['a crash', { fault: 'crash', node: 'n1', ...when }],
  ['a busy host', { fault: 'busy', cores: 2, ...when }],
  ['a slow sender', { fault: 'slow', node: 'n1', work: 'exponential:mean=20ms', ...when }],
  ['a clock that is set', { fault: 'clock-jump', node: 'n1', by: '7777ms', direction: 'back', ...when }],
  ['another latency', { fault: 'latency', delay: '20ms', jitter: '10ms', ...when }],
  ['loss on another link', { fault: 'loss', rate: '30%', from: 'n2', to: 'n3' }],
];

test.each(others)('%s does not change the random numbers of other heartbeats', async (_, fault) => {
  const loss: FaultInput = { fault: 'loss', rate: '30%', from: 'n1' };
  const drawn: FaultInput = { fault: 'latency', law: 'exponential:mean=2ms', from: 'n1' };
  const [plain, affected] = await Promise.all([
    slotsOf([loss, drawn], 'oneshot'),
    slotsOf([loss, drawn, fault], 'oneshot'),
  ]);
  // These heartbeats are sent before the fault, or after its last effects.
  const unaffected = [...plain.keys()].filter((slot) => slot < 95 || slot > 160);
  const both = unaffected.filter((slot) => affected.has(slot));
  expect(both.length).toBeGreaterThan(0.97 * unaffected.length);
  expect(both.map((slot) => affected.get(slot))).toEqual(both.map((slot) => plain.get(slot)));
  expect(both.filter((slot) => plain.get(slot)![1] === undefined).length).toBeGreaterThan(60);
});

test('a fault changes nothing on links it does not affect', async () => {
  const loss: FaultInput = { fault: 'loss', rate: '20%', from: 'n2' };
  const plain = await completed(loss);
  const affected = await completed(
    loss,
    { fault: 'latency', from: 'n1', delay: '50ms', jitter: '20ms', at: '1s', for: '5s' },
    { fault: 'pause', node: 'n3', at: '2s', for: '1s' },
  );
  const columns = (name: string, of: typeof plain) =>
    getRecordedLinkData(of, of.plan.links.find((link) => linkName(link) === name)!);
  expect(columns('n2-observer', affected)).toEqual(columns('n2-observer', plain));
  expect(columns('n1-observer', affected)).not.toEqual(columns('n1-observer', plain));
  expect(columns('n3-observer', affected)).not.toEqual(columns('n3-observer', plain));
});

test('on a busy host, loss on one link does not change when other heartbeats arrive', async () => {
  const busy: FaultInput = { fault: 'busy', cores: 1 };
  const [plain, affected] = await Promise.all([
    completed(busy),
    completed(busy, { fault: 'loss', rate: '50%', from: 'n2' }),
  ]);
  const heard = ({ observations }: typeof plain) =>
    observations.find(({ link }) => link.from === 'n1')!.heard;
  expect(heard(affected)).toEqual(heard(plain));
});

test('a fault does not change the random numbers of another fault on the same link', async () => {
  const loss: FaultInput = { fault: 'loss', rate: '20%' };
  const plain = await completed(loss);
  const late = await completed(loss, { fault: 'latency', delay: '10ms', jitter: '5ms', at: '1s', for: '3s' });
  const heard = ({ observations }: typeof plain) =>
    observations.map((observation) => [...observation.heard.seq].sort((a, b) => a - b));
  expect(heard(late)).toEqual(heard(plain));
});
