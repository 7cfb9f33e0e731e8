/** Tests which subjects get the scenarios and the faults for pages. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { planRun } from '../../../app/config/select.ts';
import { buildAllTrialPlans } from '../../../base/model/trial-plan.ts';
import { normalizeRequestedSystems } from '../../../candidates/programs/real-systems.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const SUBJECTS = join(import.meta.dirname, '../../../dev/testing/subjects');
const PAGE_SCENARIOS = ['hidden', 'hidden-sending', 'page-freeze', 'offline', 'page-event-steps'];

function plan(subject: 'heartbeat' | 'background-page', selection: object) {
  const systems = normalizeRequestedSystems({ written: `./${subject}.js`, folder: SUBJECTS, where: 'test' });
  return planRun(undefined, { named: [], systems, cluster: 'simulated', ...selection });
}

async function listDrawnFaults(subject: 'heartbeat' | 'background-page'): Promise<string[]> {
  const { scenarios } = await plan(subject, { named: ['chaos'], trials: 30 });
  return buildAllTrialPlans(scenarios[0]).flatMap(({ chaos }) => chaos.faults.map(({ fault }) => fault));
}

test('the suite has these scenarios for a page, and leaves them out quietly for others', async () => {
  const selection = { suite: 'connection', grep: new RegExp(`^(idle|${PAGE_SCENARIOS.join('|')})$`) };
  const ofPage = await plan('background-page', selection);
  expect(ofPage.scenarios.map(({ name }) => name)).toEqual(['idle', ...PAGE_SCENARIOS]);
  const ofOther = await plan('heartbeat', selection);
  expect([ofOther.scenarios.map(({ name }) => name), ofOther.skipped]).toEqual([['idle'], undefined]);
});

test('a scenario that is named says what it needs', async () => {
  await expect(plan('heartbeat', { named: ['hidden'] })).rejects.toMatchObject({
    details: { code: 'unsupported', fix: expect.stringContaining("export const environment = 'browser'") },
  });
  const { skipped } = await plan('heartbeat', { named: ['idle', 'hidden'] });
  expect(skipped).toMatchObject([{ name: 'hidden', reason: expect.stringContaining('environment') }]);
});

test('the server is no page', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'all.yaml': 'duration: 1m\nfaults:\n  - { fault: offline, node: all }\n' });
  await expect(plan('background-page', { named: [join(folder, 'all.yaml')] })).rejects.toThrow(
    'the server does not run in a page',
  );
});

test('a search draws these faults only for a page', async () => {
  const kinds = ['hide', 'freeze', 'offline'];
  expect(await listDrawnFaults('background-page')).toEqual(expect.arrayContaining(kinds));
  expect((await listDrawnFaults('heartbeat')).filter((fault) => kinds.includes(fault))).toEqual([]);
});
