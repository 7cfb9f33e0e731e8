/** A connection system in virtual time gives the same results in every run. */
import { expect, test } from 'vitest';
import { writeTestFiles } from '../../dev/testing/projects.ts';
import { createProject, HEARTBEAT, SYSTEM } from '../../dev/testing/virtual-time-project.ts';
import type { CompareResult } from '../../judge/compare/result.ts';

const LOSSY_SCENARIO =
  'duration: 10m\nfaults: [{ fault: loss, rate: 30% }, { fault: crash, node: client, at: 4m, for: 3m, sockets: silent }]\n';

test('the same seed gives the same metrics.csv with one job, with two jobs and from shards', async () => {
  const { cli, read } = createProject({ 'lossy.yaml': LOSSY_SCENARIO });
  const simulate = `run silent ./lossy.yaml --system ${SYSTEM} --simulate --trials 4 --reporter json,csv`;
  async function readMetrics(command: string, out: string): Promise<string> {
    const { exitCode, stderr } = await cli(`${command} --name same -o ${out}`);
    expect(exitCode, stderr).toBe(0);
    return read(`${out}/latest/metrics.csv`);
  }

  const metrics = await readMetrics(`${simulate} --jobs 1`, 'first');
  expect(metrics).toMatch(/^same,simulated,.*,lossy,complete,/m);
  expect(await readMetrics(`${simulate} --jobs 1`, 'second')).toBe(metrics);
  expect(await readMetrics(`${simulate} --jobs 2`, 'third')).toBe(metrics);
  for (const shard of [1, 2]) await cli(`${simulate} --shard ${shard}/2 -o shard${shard}`);
  expect(await readMetrics('merge shard1 shard2 --reporter json,csv', 'merged')).toBe(metrics);

  const otherSeed = await readMetrics(`${simulate} --seed 43`, 'other');
  expect(otherSeed.replaceAll(',complete,43,', ',complete,42,')).not.toBe(metrics);
});

test('compare finds no difference from the baseline of the same code, and a regression in broken code', async () => {
  const { cwd, cli } = createProject();
  const simulate = `run silent --system ${SYSTEM} --simulate --reporter json`;
  const compare = async () => {
    const { stdout } = await cli('compare flatline-baseline.json latest --json');
    return JSON.parse(stdout) as CompareResult;
  };
  await cli(`${simulate} --update-baseline`);
  const same = await compare();
  expect(same.scenarios).toMatchObject([{ clusters: ['simulated'], paired: true }]);
  expect(same.verdicts).toMatchObject({ worse: 0, better: 0, inconclusive: 0 });

  writeTestFiles(cwd, { 'heartbeat.mjs': HEARTBEAT.replace('neverChecks: false', 'neverChecks: true') });
  await cli(simulate);
  expect((await compare()).verdicts.worse).toBeGreaterThan(0);
});
