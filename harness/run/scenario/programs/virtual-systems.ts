/**
 * Refuses, before any trial starts, the parts of a `defineSystem` cluster that cannot run in virtual time.
 */

import type { ScenarioChecks } from '../../../base/model/checks.ts';
import { RUN_LIVE_ADVICE } from '../../../base/programs/side-effects.ts';
import { type FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { buildNodeProcesses, listPlaceholderNodes } from '../../../catalogue/systems/run/shared/processes.ts';
import { requireMetric } from '../../../judge/scoring/totals/metrics.ts';
import { parseNodeCommand } from '../../programs/virtual/node-command.ts';
import { NeedsLiveRunError } from '../inapplicable.ts';
import { findWriteClientOption, type ScenarioOverrides } from '../overrides.ts';

/** Throws unless every command of every node has the form `node FILE`, for the running version of Node.js. */
export function rejectUnsimulatedCommands({ configured, patterns, modelAdvice }: ResolvedRealSystems): void {
  const fix = modelAdvice === undefined ? RUN_LIVE_ADVICE : `${RUN_LIVE_ADVICE}, or ${modelAdvice}`;
  const pinned = patterns.find((pattern) => pattern.kind === 'cluster' && pattern.version !== undefined);
  if (pinned)
    throw createRefusal(`${pinned.label} cannot run in virtual time: a simulation installs no versions`, fix);
  for (const { system, values } of configured) {
    if (!system.run) continue;
    const nodes = listPlaceholderNodes(system);
    for (const node of nodes) {
      for (const { command, environment } of buildNodeProcesses(system, node, nodes, values)) {
        try {
          parseNodeCommand(command, `node ${node.name} of ${system.title}`, environment);
        } catch (error) {
          throw createRefusal(getErrorMessage(error), fix);
        }
      }
    }
  }
}

/** Throws if the run asks about the writes of a system's client, which writes only in live runs. */
export function rejectUnsimulatedWrites(
  { configured }: ResolvedRealSystems,
  { thresholds }: ScenarioChecks,
  overrides: ScenarioOverrides,
): void {
  const withClient = configured.find(({ system }) => system.run?.client);
  const threshold = thresholds.find(({ metric }) => requireMetric(metric).ofWrites);
  const option = findWriteClientOption(overrides);
  if (!withClient || (!threshold && !option)) return;
  const request = threshold ? `the threshold on ${threshold.metric}` : `--${option}`;
  throw createRefusal(
    `the \`client\` of ${withClient.system.title} cannot run in virtual time, but ${request} needs its writes`,
    RUN_LIVE_ADVICE,
  );
}

function createRefusal(message: string, fix: string): FlatlineError {
  return new NeedsLiveRunError('conflicting-options', message, { where: 'flag --simulate', fix });
}
