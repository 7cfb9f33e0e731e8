/** Puts a fault of a scenario into words. */

import * as z from 'zod';
import type { Ms } from '../../harness/base/model/cluster.ts';
import type { FaultSpec } from '../../harness/base/model/scenario.ts';
import { formatDurationAsFlag } from '../../harness/base/util/format-time.ts';
import { type ParamSchema, toScenarioParamSyntax } from '../../harness/base/util/params.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { DAY } from '../../harness/base/util/units.ts';
import { faults } from '../../harness/catalogue/faults/index.ts';
import { formatAbbreviatedList } from './text.ts';

const BUILT_IN_FAULTS: Readonly<
  Record<string, { readonly params: ParamSchema; readonly together: boolean }>
> = faults;

/** Returns the name of a fault. A custom fault is named after its file. */
export function formatFaultName({ fault }: Pick<FaultSpec, 'fault'>): string {
  return fault.replace(/^.*[\\/]/, '').replace(/(?<=.)\.[^.]*$/, '');
}

/** Describes a fault, as in `loss (rate 2%)` or `pause of n1 for 1.5s every 4m`. */
export function describeScenarioFault(spec: FaultSpec): string {
  const params = listParams(applyMaxDelay(spec));
  return [
    formatFaultName(spec),
    ...(params.length > 0 ? [`(${params.join(', ')})`] : []),
    ...describeTarget('of', spec.node),
    ...describeLinks(spec),
    ...describeTime('for', spec.for),
    ...describeTime('every', spec.every),
    ...(spec.times === undefined ? [] : [`(up to ${pluralize(spec.times, 'time')})`]),
  ].join(' ');
}

/** Leaves a latency only the delay that applies. */
function applyMaxDelay(spec: FaultSpec): FaultSpec {
  const { fault, delay, maxDelay } = spec;
  if (fault !== 'latency' || typeof delay !== 'number' || typeof maxDelay !== 'number') return spec;
  return { ...spec, delay: Math.min(delay, maxDelay), maxDelay: undefined };
}

/** Lists the simple parameters that differ from their defaults. The units of a custom fault are not stored. */
function listParams(spec: FaultSpec): string[] {
  if (!Object.hasOwn(BUILT_IN_FAULTS, spec.fault)) return [];
  const schema = BUILT_IN_FAULTS[spec.fault]!.params;
  const changed = Object.entries(schema.shape)
    .filter(
      ([name, type]) => typeof spec[name] !== 'object' && spec[name] !== z.safeParse(type, undefined).data,
    )
    .map(([name]) => [name, spec[name]]);
  const written = toScenarioParamSyntax(schema, Object.fromEntries(changed));
  return Object.entries(written).map(([name, value]) => `${name} ${value}`);
}

function describeLinks({ fault, from, to, ways }: FaultSpec): string[] {
  if (from === undefined || to === undefined) return [];
  if (from === 'all' && to === 'all') return ['on all links'];
  const directed = [...describeTarget('from', from), ...describeTarget('to', to)];
  // The default direction of a custom fault is not stored.
  if (ways === undefined && !Object.hasOwn(BUILT_IN_FAULTS, fault)) return directed;
  const isTwoWay = ways === undefined ? BUILT_IN_FAULTS[fault]!.together : ways === 'both';
  return isTwoWay
    ? [...describeTarget('between', from), ...describeTarget('and', to), '(both ways)']
    : [...directed, '(one way)'];
}

function describeTarget(preposition: string, target: FaultSpec['node']): string[] {
  return target === undefined ? [] : [`${preposition} ${formatAbbreviatedList([target].flat())}`];
}

function describeTime(preposition: string, time: FaultSpec['for']): string[] {
  if (time === undefined) return [];
  const text = typeof time === 'number' ? formatFaultTime(time) : `${formatFaultTime(time.mean)} on average`;
  return [`${preposition} ${text}`];
}

function formatFaultTime(time: Ms): string {
  const days = time / DAY;
  if (days === 0 || !Number.isInteger(days)) return formatDurationAsFlag(time);
  return days % 7 === 0 ? `${days / 7}w` : `${days}d`;
}
