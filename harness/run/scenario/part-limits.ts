/** Refuses a run that cannot have the heartbeats of its models. */

import type { Ms } from '../../base/model/cluster.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { MINUTE } from '../../base/util/units.ts';
import { createUnfitModelError } from '../../candidates/loading/unfit-model.ts';
import { MAX_TRIALS_PER_SCENARIO } from '../../judge/scoring/checks/sample-size.ts';
import { isFromFlags } from './given.ts';
import { hasFault, hasOnlyModels } from './heartbeat-parts.ts';
import { InapplicableScenarioError, NeedsOtherTransportError } from './inapplicable.ts';
import type { HeartbeatPart, ScenarioLoadRequest } from './overrides.ts';

/** A judgement call: nobody expects a live trial to grow beyond this because of a model. */
const MAX_UNASKED_LIVE_TRIAL_MS: Ms = 30 * MINUTE;
/** The longest interval that a refusal suggests for a scaled model. */
const MAX_SUGGESTED_INTERVAL_MS: Ms = 250;

/** A user who writes `scale=` or passes the model's interval to `--interval` has asked for the long trial. */
export function rejectLongLiveTrial(
  { given, flags, parsed }: ScenarioLoadRequest,
  part: HeartbeatPart,
  { cluster, planOf }: PlannedScenario,
): void {
  const { interval } = part.heartbeat;
  const model = part.candidates.find((candidate) => candidate.interval && candidate.scale === undefined);
  if (cluster !== 'live' || !model || !hasOnlyModels(part) || flags.interval?.includes(interval)) return;
  const { end } = planOf(0);
  const { warmup, phases } = parsed.body;
  const written = isFromFlags(given) ? 0 : warmup + sumBy(phases, (phase) => phase.for);
  if (end <= MAX_UNASKED_LIVE_TRIAL_MS || written > MAX_UNASKED_LIVE_TRIAL_MS) return;
  const problem = `a live trial would then take ${formatDuration(end)}`;
  const remedy = 'add --simulate, wait for it with scale=1';
  throw createUnfitModelError(model, problem, remedy, Math.min(interval, MAX_SUGGESTED_INTERVAL_MS));
}

/** Each part is within the limits of its cluster, but all together must be too. */
export function rejectTooManyTrials(
  { capabilities }: ScenarioLoadRequest,
  parts: readonly PlannedScenario[],
): void {
  const count = sumBy(parts, ({ trials }) => trials.length);
  const duration = sumBy(parts, ({ trials, planOf }) => trials.length * planOf(0).end);
  if (count <= MAX_TRIALS_PER_SCENARIO && duration <= capabilities.maxDuration) return;
  const message = `the models need ${parts.length} kinds of heartbeats, and so ${count} trials that take ${formatDuration(duration)} in total`;
  throw new FlatlineError('too-large', message, {
    where: parts[0]!.name,
    fix: `use fewer models or trials${capabilities.cluster === 'live' ? ', or --simulate' : ''}`,
  });
}

/** Names the model in the error about a fault that only the scenario's own transport can have. */
export function blameTransport(
  { parsed: { body } }: ScenarioLoadRequest,
  part: HeartbeatPart,
  error: unknown,
): unknown {
  const { transport } = part.heartbeat;
  const isBlamed = transport !== body.heartbeat.transport && hasFault(body, ['duplicate', 'reorder']);
  if (!isBlamed || !(error instanceof InapplicableScenarioError)) return error;
  const cause = `${part.candidates[0]!.label} has the transport ${transport}`;
  return new NeedsOtherTransportError(
    { ...error.details, message: `${cause}:\n${error.message}` },
    `${cause}: ${error.reason}`,
  );
}
