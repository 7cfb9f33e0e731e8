/** Answers questions about a scenario without loading its detectors and checks. */

import type { Ms } from '../../base/model/cluster.ts';
import type { ScenarioBody } from '../../base/model/scenario.ts';
import type { ClusterCapabilities } from '../cluster/capabilities.ts';
import { drawsFaults } from './chaos/schema.ts';
import { scalesWithDetectorTimeout } from './detector-timing.ts';
import { referToBuiltInScenario } from './find.ts';
import type { GivenScenario } from './given.ts';
import { parseScenario } from './parse.ts';
import { planTrials } from './plan.ts';
import { isTimedForCluster, listTimeoutDurations } from './relative-durations.ts';
import { hasConnectionKeys } from './requirements.ts';
import { countScenarioNodes } from './subjects.ts';

/** Returns the heartbeat interval that a scenario has without overrides. */
export async function readScenarioInterval(given: GivenScenario): Promise<Ms> {
  const { body } = await parseScenario(given);
  return body.heartbeat.interval;
}

/** What a built-in scenario was written to test. */
export type ScenarioSubject = 'detector' | 'detector verdict' | 'protocol' | 'connection' | 'cluster';

/**
 * Returns the description of a built-in scenario, and the given clusters that are able to run it. The list is
 * empty if the scenario needs a connection system or a real cluster.
 */
export async function describeScenario(
  name: string,
  clusters: readonly ClusterCapabilities[],
): Promise<{ name: string; description: string; clusters: ClusterCapabilities[]; subject: ScenarioSubject }> {
  const { body, relative } = await parseScenario(await referToBuiltInScenario(name));
  const needsTimeout = listTimeoutDurations(relative).length > 0 && !scalesWithDetectorTimeout(body);
  if (needsTimeout || hasConnectionKeys(body))
    return { name, description: body.description, clusters: [], subject: 'connection' };
  if (isTimedForCluster(relative))
    return { name, description: body.description, clusters: [], subject: 'cluster' };
  const scenario = { ...body, name, file: name };
  const { transport } = scenario.heartbeat;
  const canRun = ({ cluster, refuses, maxNodes }: ClusterCapabilities): boolean =>
    (cluster === 'simulated' || !body.simulatedOnly) &&
    countScenarioNodes(scenario) <= maxNodes &&
    // Such a scenario is shortened to fit once its detector is known.
    (body.adapt?.includes('one-day') ||
      planTrials(scenario, scenario.seed, (capability) => refuses(capability, transport)).problems.length ===
        0);
  return {
    name,
    description: scenario.description,
    clusters: clusters.filter(canRun),
    subject: findSubject(body),
  };
}

function findSubject(body: ScenarioBody): ScenarioSubject {
  if (scalesWithDetectorTimeout(body) || drawsFaults(body.chaos)) return 'detector verdict';
  return body.heartbeat.pattern.length === 0 ? 'detector' : 'protocol';
}
