/** Gives a connection system the same time to come back in all scenarios with `adapt: [recovery-limit]`. */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import { getRecoveryLimit, isInVirtualTime } from '../../../base/subject.ts';

type Phase = Scenario['phases'][number];

/**
 * Moves each deadline for trust to the recovery limit, and lengthens its phase to match. A live trial would wait
 * out the whole default, so it keeps the scenario's own deadlines unless the file declares a limit.
 */
export function applyRecoveryLimit(scenario: Scenario, patterns: readonly PatternConfiguration[]): Scenario {
  const systems = patterns.filter((pattern) => pattern.kind === 'connection');
  const isDeclared = systems.some(({ recoveryLimit }) => recoveryLimit !== undefined);
  const applies = isDeclared || systems.some(isInVirtualTime);
  if (
    !applies ||
    !scenario.adapt?.includes('recovery-limit') ||
    !scenario.phases.some(findRecoveryExpectation)
  )
    return scenario;
  const recoveryLimit = Math.max(...systems.map(getRecoveryLimit));
  const phases = scenario.phases.map((phase) => moveDeadline(phase, recoveryLimit, isDeclared));
  return { ...scenario, recoveryLimit, phases, ...describeAddedTime(scenario, phases) };
}

/** Says where longer phases exceed those of a scenario. */
export function describeAddedTime(
  { warmup, phases }: Scenario,
  longer: readonly Phase[],
): Pick<Scenario, 'addedForRecovery'> {
  let end = warmup;
  const addedForRecovery = longer.flatMap((phase, i) => {
    const from = end + phases[i]!.for;
    end += phase.for;
    return from < end ? { from, until: end } : [];
  });
  return addedForRecovery.length > 0 ? { addedForRecovery } : {};
}

function findRecoveryExpectation({ expect }: Phase): Phase['expect'][number] | undefined {
  const ofTrust = expect.filter(({ trusted }) => trusted);
  return ofTrust.find(({ level }) => level === 'fail') ?? ofTrust[0];
}

/** Without a declared limit, a shorter deadline of the scenario stays as a warning. */
function moveDeadline(phase: Phase, limit: Ms, isDeclared: boolean): Phase {
  const written = findRecoveryExpectation(phase);
  if (!written?.trusted) return phase;
  const { within = phase.for } = written.trusted;
  if (within === limit || (within > limit && !isDeclared)) return phase;
  const moved = { ...written, trusted: { ...written.trusted, within: limit } };
  const warns = !isDeclared && written.trusted.within !== undefined;
  return {
    ...phase,
    for: phase.for + Math.max(0, limit - within),
    expect: [
      ...phase.expect.map((entry) => (entry === written ? moved : entry)),
      ...(warns ? [{ ...written, level: 'warn' as const }] : []),
    ],
  };
}
