/** Leaves out the model of a real system if it would ignore a fault that the system meets. */
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { listRequiredCapabilities, SIMULATED_CAPABILITIES } from '../../cluster/capabilities.ts';
import type { ParsedScenario } from '../parse.ts';
import { listScenarioFaults } from '../plan.ts';

/**
 * Only a bandwidth limit can be lost on a model. A model on a stream is right to ignore duplicates, and to
 * take reordering for a delay, because TCP does the same for its system.
 */
export function omitModelsWithoutBandwidth(
  systems: ResolvedRealSystems,
  { body, ownFaults, source }: ParsedScenario,
): ResolvedRealSystems {
  const limitsBandwidth = listScenarioFaults(body, ownFaults).some(({ sample }) =>
    sample.some(({ effect }) => listRequiredCapabilities(effect).includes('bandwidth')),
  );
  if (!limitsBandwidth) return systems;
  const omitted = systems.patterns.filter(
    ({ kind, heartbeat }) =>
      kind === 'model' && SIMULATED_CAPABILITIES.refuses('bandwidth', heartbeat.transport) !== undefined,
  );
  const labels = omitted.map(({ label }) => label);
  return {
    ...systems,
    patterns: systems.patterns.filter(({ label }) => !labels.includes(label)),
    candidates: systems.candidates.filter(({ pattern }) => !labels.includes(pattern!.label)),
    warnings: [
      ...systems.warnings,
      ...labels.map((label) => `${source.name} runs without the ${label}, which has no bandwidth to limit`),
    ],
  };
}
