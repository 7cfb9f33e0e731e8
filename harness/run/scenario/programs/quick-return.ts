/**
 * Applies `adapt: [quick-return]`. After a change of network, a real client is back while the server still
 * holds its old connection. The built-in client would notice the loss only after the server has.
 */

import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultSpec, Scenario, ScenarioBody } from '../../../base/model/scenario.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { withPatterns } from '../requirements.ts';

type Phase = Scenario['phases'][number];

const ABSENCE_MS: Ms = 200;
/**
 * Allows a server to refuse the first attempt, and to probe the old connection meanwhile. A judgement call.
 */
const MAX_RETURN_MS: Ms = 3000;
const VANISH: FaultSpec = { fault: 'crash', node: 'client', at: 10, exact: true, sockets: 'silent' };

export function returnsQuickly(
  { adapt = [] }: ScenarioBody,
  patterns: readonly PatternConfiguration[],
): boolean {
  return (
    adapt.includes('quick-return') &&
    patterns.every((pattern) => pattern.kind === 'connection' && pattern.setup?.builtInPeer === 'client')
  );
}

/**
 * Removes the watchers, so that the client's opinion is scored. The server's opinion would prove nothing,
 * because it still trusts the client on the old connection.
 */
export function withReturningClient(systems: ResolvedRealSystems, body: ScenarioBody): ResolvedRealSystems {
  const patterns = systems.patterns.map((pattern) =>
    returnsQuickly(body, [pattern]) ? { ...pattern, watchers: [] } : pattern,
  );
  return body.adapt?.includes('quick-return') ? withPatterns(systems, patterns) : systems;
}

export function withQuickReturn(scenario: Scenario): Scenario {
  return {
    ...scenario,
    hint: 'Does a new connection of a client replace its old one?',
    phases: scenario.phases.map(adaptPhase),
  };
}

/**
 * Adapts a phase to the built-in client. Faults with `idle` are removed, because they test heartbeats, which
 * this client does not send.
 */
function adaptPhase(phase: Phase): Phase {
  const faults = phase.faults.filter((spec) => spec['idle'] === undefined);
  if (faults.some(({ fault }) => fault === 'forget'))
    return { ...phase, for: ABSENCE_MS, faults: [...faults, VANISH] };
  const warnings = phase.expect.flatMap(({ trusted }) =>
    trusted ? { trusted: { ...trusted, within: MAX_RETURN_MS }, level: 'warn' as const } : [],
  );
  return { ...phase, faults, expect: [...phase.expect, ...warnings] };
}
