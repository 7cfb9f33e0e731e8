/** Decides whether a few simulated senders can stand for all senders of a star. */

import {
  type FaultSpec,
  MAX_SIMULATED_SENDERS,
  type ScenarioBody,
  targetsOnlyWholeRoles,
} from '../../base/model/scenario.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatSourceLocation } from '../../base/util/source-file.ts';
import { parseDuration } from '../../base/util/units.ts';
import type { FaultName } from '../../catalogue/faults/index.ts';
import { readThresholds } from '../../judge/scoring/checks/thresholds.ts';
import type { ScenarioLoadRequest } from './overrides.ts';

/**
 * The faults whose effect on one link does not depend on the number of senders. Any other fault rules out a
 * sample of the senders.
 */
const SIZE_INDEPENDENT_FAULTS: readonly string[] = [
  'bandwidth',
  'burst-loss',
  'clock-drift',
  'clock-jump',
  'crash',
  'duplicate',
  'flapping',
  'latency',
  'loss',
  'partition',
  'pause',
  'ramp',
  'reorder',
  'reset',
  'shutdown',
  'spike',
  'stall',
  'tcp-outage',
] satisfies FaultName[];

/**
 * Removes `topology.sample` if a sample cannot stand for all senders. Throws if there are then too many
 * senders to simulate.
 */
export function dropUnrepresentativeSenderSample(
  request: ScenarioLoadRequest,
  hasObserver: boolean,
): ScenarioLoadRequest {
  const { parsed } = request;
  const { topology } = parsed.body;
  if (topology.shape !== 'star') return request;
  const { sample = Infinity, ...whole } = topology;
  const obstacle = sample < whole.senders ? findSamplingObstacle(request, hasObserver) : NO_SAMPLE;
  if (obstacle === undefined) return request;
  if (whole.senders > MAX_SIMULATED_SENDERS) {
    const message = `over ${MAX_SIMULATED_SENDERS} senders can only be sampled, but ${obstacle.why}`;
    throw new FlatlineError('too-large', message, {
      where: formatSourceLocation(parsed.source, ['topology', 'senders']),
      fix: `${obstacle.fix}, or use fewer senders`,
    });
  }
  if (topology.sample === undefined) return request;
  return { ...request, parsed: { ...parsed, body: { ...parsed.body, topology: whole } } };
}

interface SamplingObstacle {
  readonly why: string;
  readonly fix: string;
}

const NO_SAMPLE: SamplingObstacle = { why: 'the topology has no `sample`', fix: 'add `sample: 50`' };

function findSamplingObstacle(
  request: ScenarioLoadRequest,
  hasObserver: boolean,
): SamplingObstacle | undefined {
  const { capabilities, overrides } = request;
  const { body } = request.parsed;
  if (overrides.systems || (overrides.patterns ?? body.heartbeat.pattern).length > 0)
    return { why: 'the nodes of a protocol or a system depend on each other', fix: 'test detectors' };
  if (hasObserver) return { why: 'one instance of an observer serves them all', fix: 'test a `monitor`' };
  if (capabilities.cluster !== 'simulated') return { why: 'a live run has no sample', fix: 'add --simulate' };
  if (overrides.network !== undefined && parseDuration(overrides.network) === undefined)
    return { why: '--network makes the links differ', fix: 'describe the network with faults' };
  if (singlesOutNodes(body))
    return { why: '`chaos`, `groups` and `expect` are about single nodes', fix: 'remove those keys' };
  const faults = [...body.background, ...body.phases.flatMap((phase) => phase.faults)];
  return faults.map(findFaultObstacle).find(Boolean) ?? findThresholdObstacle(request);
}

function singlesOutNodes({ chaos, groups, phases }: ScenarioBody): boolean {
  return (
    chaos !== undefined || Object.keys(groups).length > 0 || phases.some(({ expect }) => expect.length > 0)
  );
}

function findFaultObstacle(spec: FaultSpec): SamplingObstacle | undefined {
  if (!SIZE_INDEPENDENT_FAULTS.includes(spec.fault))
    return { why: `the effect of ${spec.fault} can depend on their number`, fix: 'remove that fault' };
  if (targetsOnlyWholeRoles(spec)) return undefined;
  return { why: `${spec.fault} hits only some of them`, fix: 'apply that fault to all senders' };
}

function findThresholdObstacle({ parsed, overrides }: ScenarioLoadRequest): SamplingObstacle | undefined {
  const phases = parsed.body.phases.map(({ name }) => name);
  const onTotal = [parsed.body, ...(overrides.imposed ?? [])]
    .flatMap(({ thresholds }) => readThresholds(thresholds, { phases }).thresholds)
    .find(({ unit }) => unit === 'count' || unit === 'h');
  return (
    onTotal && {
      why: `"${onTotal.text}" limits a total over all of them`,
      fix: 'limit a rate or a time, as in "false_positive_rate < 1/day per cluster"',
    }
  );
}
