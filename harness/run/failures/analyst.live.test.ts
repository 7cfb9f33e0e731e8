import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { toRequirement } from '../../judge/failures/symptoms.ts';
import { readManifest } from '../../trace/run-folder.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../trace/run-traces.ts';
import { loadRecordedScenarios } from '../recover.ts';
import { FailureAnalyst } from './analyst.ts';

const HEALTHY = readFileSync(
  new URL('../../dev/testing/subjects/deadline-heartbeat.js', import.meta.url),
  'utf8',
);

test('a damaged event log leaves the symptom, says so, and matches no known cause', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'it.mjs'), HEALTHY.replace('socket.destroy();', 'void 0;'));
  const flags = ['--system', './it.mjs', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  await flatline(['run', 'silent', ...flags], { cwd });
  const { failures, scenarios } = readLatestResult(cwd);
  const folder = join(cwd, 'out', 'latest');
  const [planned] = loadRecordedScenarios(folder, readManifest(folder).scenarios);
  const [recorded] = new ScenarioTraceReader(scenarioTracePath(folder, planned.id)).trials();
  const check = scenarios[0].checks.find(({ verdict }) => verdict === 'fail');
  const violation = {
    planned,
    plan: recorded.plan,
    recorded,
    row: check.row,
    requirement: toRequirement(check),
    check: check.name,
  };
  const analyse = () => new FailureAnalyst(folder, undefined, false).analyse(violation);

  const intact = await analyse();
  expect(intact.causeEntries).not.toEqual([]);
  const path = join(folder, failures[0].eventLog);
  writeFileSync(path, readFileSync(path, 'utf8').slice(0, -5));
  const { analysis, causeEntries } = await analyse();
  expect(analysis.symptom).toEqual(intact.analysis.symptom);
  expect(analysis.timeline.notes.at(-1)).toContain('the event log is damaged');
  expect(causeEntries).toEqual([]);
});
