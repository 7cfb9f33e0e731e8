/** Runs the suite `cluster` in virtual time, on correct and broken clusters. */
import { expect, test } from 'vitest';
import type { Result } from '../../base/result.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import {
  writeClusterDefinition,
  writeElectingClusterDefinition,
} from '../../dev/testing/virtual-cluster/define.ts';
import { writeLeaseDefinition } from '../../dev/testing/virtual-cluster/define-lease.ts';
import { type RunOptions, run } from '../../index.ts';
import { findSuite } from './find.ts';

/** The scenarios that are left out for a cluster without a store or a fixed coordinator. */
const NEEDS_STORE = /^(store-|coordinator-|owner-|outage-|slow-then-cut|lag-then-cut)/;

async function simulate(options: RunOptions): Promise<Result> {
  const { json } = await run({
    simulate: true,
    trials: 1,
    out: createTestFolder(),
    reporters: [],
    jobs: 1,
    ...options,
  });
  expect(json.scenarios.flatMap(({ invalid }) => invalid)).toEqual([]);
  return json;
}

function listChecks({ scenarios }: Result): string[] {
  return scenarios.flatMap(({ name: scenario, checks }) =>
    checks.map(({ row, name, verdict }) => `${row}: ${scenario}/${name}: ${verdict}`),
  );
}

function listUnpassedChecks(result: Result): string[] {
  return listChecks(result).filter((check) => !check.endsWith('pass'));
}

test('the suite passes a correct cluster, and leaves time to judge its leadership', async () => {
  const system = writeElectingClusterDefinition('quorum', 'logged');
  const result = await simulate({ suite: 'cluster', system });
  const checks = listChecks(result);
  expect(checks.filter((check) => !check.endsWith('pass'))).toEqual([]);
  expect(checks).toEqual(
    expect.arrayContaining([
      'quorum: cluster-idle/false_positives: pass',
      'quorum: cluster-idle/needless_elections: pass',
      'quorum: leader-freeze/detection@frozen: pass',
      'quorum: lasting-isolation/detection@isolated: pass',
      'quorum: leader-isolation/leader-steps-down: pass',
    ]),
  );
  const { scenarios } = await findSuite('cluster');
  expect(result.scenarios.map(({ name }) => name)).toEqual(
    scenarios.filter((name) => !NEEDS_STORE.test(name)),
  );
  expect(result.skipped).toBeUndefined();
  for (const { name, heldRules = [] } of result.scenarios) {
    const held = heldRules.map((rule) => rule.name);
    expect(held, name).toEqual(expect.arrayContaining(['leader-elected', 'single-leader']));
  }
});

test('an election that waits by the wall clock fails when the clocks step back', async () => {
  const system = writeElectingClusterDefinition('wall-clock', 'logged');
  const checks = listChecks(await simulate({ scenario: 'clock-steps', system }));
  expect(checks).toContain('wall-clock: clock-steps/leader-elected: fail');
});

test('a lease that counts from the reply fails when slow replies end in a cut', async () => {
  const system = [writeLeaseDefinition('healthy'), writeLeaseDefinition('from-reply')];
  const result = await simulate({ scenario: 'slow-then-cut', system });
  expect(listUnpassedChecks(result)).toEqual(['from-reply: slow-then-cut/single-owner: fail']);
  // The healthy owner gives its lease up under the slowest replies, which is right.
  expect(result.scenarios[0]!.rows[0]!.metrics['needless_elections']!.value).toBe(0);
});

test('a request timeout leaves the cuts after long delays untested, and short delays find the bug', async () => {
  const system = [writeLeaseDefinition('impatient'), writeLeaseDefinition('impatient-from-reply')];
  const result = await simulate({ scenario: ['slow-then-cut', 'lag-then-cut'], system });
  expect(listUnpassedChecks(result)).toEqual(['impatient-from-reply: lag-then-cut/single-owner: fail']);
  expect(listChecks(result)).not.toContain('impatient: slow-then-cut/single-owner: pass');
  const untested = result.scenarios.filter(({ warnings }) =>
    warnings.some(({ id }) => id === 'untested-cut'),
  );
  expect(untested.map(({ name }) => name)).toEqual(['slow-then-cut']);
});

test.for([
  ['outage-then-crash', 'gives-up-late'],
  ['isolation-then-crash', 'gives-up'],
  ['second-failover', 'owns-once'],
] as const)('%s fails a candidate that %s, but not one that backs off', async ([scenario, bug]) => {
  const system = [writeLeaseDefinition('backs-off'), writeLeaseDefinition(bug)];
  const result = await simulate({ scenario, system });
  expect(listUnpassedChecks(result)).toEqual([`${bug}: ${scenario}/leader-elected: fail`]);
});

test('a cluster that cannot restart as a whole fails, and is told how to accept that', async () => {
  const system = writeElectingClusterDefinition('only-joins', 'logged');
  const result = await simulate({ scenario: 'all-down', system });
  expect(listUnpassedChecks(result)).toEqual(['only-joins: all-down/leader-elected: fail']);
  const { diagnosis, checks } = result.failures![0]!;
  expect(diagnosis!.fix).toContain('accept this failure');
  expect(checks[0]!.causes).toEqual(['cluster:no-bootstrap:no-leader=all-down/leader-elected']);

  const knownFailures = checks[0]!.causes;
  const accepted = await simulate({ scenario: 'all-down', system, knownFailures });
  expect(accepted.scenarios[0]!.checks.filter(({ known }) => known)).toHaveLength(1);
});

test.for([
  { failOnWarnings: [], level: 'warn' },
  { failOnWarnings: ['leader-steps-down'], level: 'fail' },
])('an isolated leader that keeps leading has the level $level', async ({ failOnWarnings, level }) => {
  const system = writeElectingClusterDefinition('', 'logged');
  const { failures } = await simulate({ scenario: 'leader-isolation', system, failOnWarnings });
  expect(failures).toMatchObject([
    { level, symptom: { defect: 'isolated-leader' }, diagnosis: { rule: 'leads-without-majority' } },
  ]);
});

test('a cluster fails if it misses the struck node, unless nobody monitors that node', async () => {
  const blind = `judges: 'leader', leads: [/^ready/], log: logLines({ suspicion: 'never', suspect: [/^never (?<peer>.+)/] })`;
  const result = await simulate({
    scenario: ['follower-freeze', 'leader-freeze'],
    system: [
      writeClusterDefinition({ transport: 'udp', bug: 'any-sender' }),
      writeClusterDefinition({ transport: 'udp', bug: 'blind', run: blind }),
    ],
  });
  expect(listChecks(result).filter((check) => check.includes('/detection'))).toEqual([
    'any-sender: follower-freeze/detection@frozen: fail',
    'blind: leader-freeze/detection@frozen: fail',
  ]);
  // A cluster without a leader skips that scenario, as it does alone.
  expect(JSON.stringify(result.scenarios[1].skippedRows)).toMatch(/any-sender.*leader/);
});

test('a log that never matches is inconclusive, and invalid if `judges` promised a suspicion', async () => {
  const blind = `leads: [/^ready/], log: logLines({ suspicion: 'never', suspect: [/^never (?<peer>.+)/] })`;
  const buildOptions = (fields: string): RunOptions => ({
    scenario: 'follower-crash',
    system: writeClusterDefinition({ transport: 'udp', bug: 'blind', run: fields }),
  });
  const result = await simulate({ ...buildOptions(blind), scenario: ['follower-crash', 'quick-restart'] });
  expect(listChecks(result)).toContainEqual(expect.stringMatching(/detection.*: inconclusive/));
  for (const { uncheckedRules = [] } of result.scenarios)
    expect(uncheckedRules.map(({ name }) => name)).toContain('suspicion-ends');

  const promised = buildOptions(`judges: 'all', ${blind}`);
  const { json } = await run({
    ...promised,
    trials: 1,
    simulate: true,
    out: createTestFolder(),
    reporters: [],
    jobs: 1,
  });
  expect(JSON.stringify(json.scenarios[0]!.invalid)).toContain('no log line matched a `suspect` pattern');
  // The directory of the replay is gone by now.
  expect(JSON.stringify(json.failures)).not.toContain('flatline-virtual-');
});
