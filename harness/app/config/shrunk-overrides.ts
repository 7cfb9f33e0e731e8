/** Makes a shrunk file run as the one trial that it repeats, whichever project it is in. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import * as z from 'zod';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { normalizeRequestedSystems } from '../../candidates/programs/real-systems.ts';
import { chaosSchema, isReplay } from '../../run/scenario/chaos/schema.ts';
import { readScenario } from '../../run/scenario/find.ts';
import type { GivenScenario } from '../../run/scenario/given.ts';
import type { ScenarioOverrides } from '../../run/scenario/overrides.ts';

type Chaos = NonNullable<z.output<typeof chaosSchema>>;

const chaosKeySchema = z.object({ chaos: chaosSchema });

interface ShrunkOverrides {
  /** Replaces the overrides of the project. */
  readonly own: ScenarioOverrides;
  readonly simulatesOwnSubject: boolean;
}

/**
 * Drops a project's thresholds, trial count and other options. Unless a flag names a subject, the file's own
 * subject is simulated. Returns undefined for any other scenario.
 */
export async function findShrunkOverrides(
  scenario: GivenScenario,
  project: ScenarioOverrides,
  flags: Pick<ScenarioOverrides, 'systems' | 'detectors' | 'patterns'>,
): Promise<ShrunkOverrides | undefined> {
  // Loading the scenario reports a file that cannot be read.
  const source = await readScenario(scenario).catch(() => undefined);
  const chaos = chaosKeySchema.safeParse(source?.value).data?.chaos;
  if (!source || !chaos || !isReplay(chaos)) return undefined;

  const { systems, detectors, patterns, jobs, kernelNetwork, ignoreUnread, useDefaults } = project;
  const hasSubjectFlag = Boolean(flags.systems ?? flags.detectors ?? flags.patterns);
  const subject = hasSubjectFlag ? undefined : readSubject(chaos, source.folder, source.file);
  return {
    own: { jobs, kernelNetwork, ignoreUnread, useDefaults, ...(subject ?? { systems, detectors, patterns }) },
    simulatesOwnSubject: subject !== undefined,
  };
}

function readSubject(
  { system, detector, pattern }: Chaos,
  scenarioFolder: string,
  where: string,
): ScenarioOverrides | undefined {
  if (system !== undefined)
    return {
      systems: normalizeRequestedSystems({
        written: system,
        folder: findBase(system, scenarioFolder),
        where,
      }),
    };
  if (detector === undefined && pattern === undefined) return undefined;
  const isPatternFile = pattern?.startsWith('.');
  return {
    ...(detector && {
      detectors: parseDetectorInputs([detector], findBase(detector, scenarioFolder), where),
    }),
    ...(pattern && {
      patterns: [isPatternFile ? resolve(findBase(pattern, scenarioFolder), pattern) : pattern],
    }),
  };
}

/**
 * A path was written relative to the directory in which the search ran. Returns the nearest directory above
 * the scenario in which it exists, or else the working directory.
 */
function findBase(subject: string, scenarioFolder: string): string {
  const [path = ''] = subject.split(':');
  if (!path.startsWith('.')) return process.cwd();
  for (let folder = resolve(scenarioFolder); ; folder = dirname(folder)) {
    if (existsSync(resolve(folder, path))) return folder;
    if (folder === dirname(folder)) return process.cwd();
  }
}
