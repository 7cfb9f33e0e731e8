/** A built-in scenario gives the built-in detectors at their defaults no reason to warn about the scenario. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { parseDetectorInputs } from '../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../dev/testing/score-simulated.ts';
import { findSuite, listBuiltInScenarios } from './find.ts';
import { parseScenario } from './parse.ts';

/** Each of these names a detector whose timeout or window does not suit the network. */
const DETECTOR_FINDINGS = ['cliff', 'cold-start', 'missed-on-arrival', 'short-trial'];

const OBSERVER = fileURLToPath(new URL('../../dev/testing/subjects/observers.js', import.meta.url));

const ofModels = (await findSuite('systems')).scenarios;
const library: { name: string; hasProtocols: boolean; subjects: string[] }[] = [];
for (const name of await listBuiltInScenarios()) {
  const { body, relative } = await parseScenario(name);
  const isForPrograms = relative.length > 0 && !body.needs?.includes('detector');
  const isLarge = body.topology.shape === 'all-to-all' && body.topology.nodes >= 100;
  if (isForPrograms || isLarge || body.chaos || ofModels.includes(name)) continue;
  const subjects = body.needs?.includes('observer') ? [OBSERVER] : Object.keys(detectors);
  library.push({ name, hasProtocols: body.heartbeat.pattern.length > 0, subjects });
}

test.each(library)('$name', async ({ name, hasProtocols, subjects }) => {
  const overrides = hasProtocols ? {} : { detectors: parseDetectorInputs(subjects, '.') };
  const { warnings } = await scoreSimulatedScenario(name, overrides);
  expect(warnings.filter(({ id }) => !DETECTOR_FINDINGS.includes(id))).toEqual([]);
});
