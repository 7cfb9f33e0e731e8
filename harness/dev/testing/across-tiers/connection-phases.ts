/** Runs a connection system through scenarios that are given by their phases. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ScenarioResult } from '../../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../cli.ts';
import { createTestFolder } from '../projects.ts';

export const HEARTBEAT_SOURCE = readFileSync(new URL('../subjects/heartbeat.js', import.meta.url), 'utf8');
/** A long timeout, so that the trials stay valid while other tests run. */
export const HEARTBEAT_SETTINGS = 'interval=500ms,timeout=2s';

/** Runs scenarios, each given by its phases, with the threshold that allows no false positive. */
export async function runPhases(
  source: string,
  settings: string,
  phasesByName: Record<string, object[]>,
  modeFlags: readonly string[] = [],
) {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'heartbeat.mjs'), source);
  const files = Object.entries(phasesByName).map(([name, phases]) => {
    const thresholds = { false_positives: '<= 0' };
    const truth = { partitioned: name === 'excused' ? 'suspect' : 'trust' };
    const scenario = {
      description: name,
      truth,
      stretch: false,
      warmup: '200ms',
      trials: 1,
      phases,
      thresholds,
    };
    writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(scenario));
    return `./${name}.yaml`;
  });
  const flags = ['--system', `./heartbeat.mjs:${settings}`, '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(['run', ...files, ...flags, ...modeFlags], { cwd });
  const scenario = (name: string): ScenarioResult =>
    readLatestResult(cwd).scenarios.find((found) => found.name === name)!;
  const falsePositives = (name: string) => scenario(name).rows.map(({ figures }) => figures.falsePositives);
  const expectations = (name: string) =>
    scenario(name).checks.flatMap(({ kind, verdict }) => (kind === 'expectation' ? verdict : []));
  return { exitCode, stderr, scenario, falsePositives, expectations };
}

export const FULL_PARTITION = { fault: 'partition', from: 'all', to: 'all' };
const SUSPECTED = [{ suspected: { nodes: 'all', within: '4s' } }];
export const HEALED_PHASE = { name: 'healed', for: '4s', expect: [{ trusted: { nodes: 'all' } }] };
export const SILENT_PHASES = [
  { name: 'silent', for: '5s', faults: [FULL_PARTITION], expect: SUSPECTED },
  HEALED_PHASE,
];
export const RESET_PHASES = [
  { name: 'reset', for: '1s', faults: [{ fault: 'reset', from: 'all', to: 'all' }] },
  HEALED_PHASE,
];

export const THREE_CLIENTS = `${HEARTBEAT_SOURCE}\nexport const clients = 3;`;
