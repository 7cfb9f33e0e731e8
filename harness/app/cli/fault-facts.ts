/**
 * Derives what `flatline list` and `flatline explain` show about a fault, such as its target and how it is
 * scored. These facts come from planning an example scenario that uses the fault.
 */
import { stringify } from 'yaml';
import * as z from 'zod';
import { getCrashedNode, getPartitionedLinks, getStalledNode } from '../../base/effects.ts';
import type { FaultEffect } from '../../base/model/fault.ts';
import { explainSchemaIssues, type ValidationProblem } from '../../base/util/problems.ts';
import { combineProblemsIntoError } from '../../base/util/source-file.ts';
import type { FaultDefinition } from '../../catalogue/faults/define.ts';
import {
  type ClusterCapabilities,
  LIVE_CAPABILITIES,
  listRequiredCapabilities,
  SIMULATED_CAPABILITIES,
} from '../../run/cluster/capabilities.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { scenarioSchemaWithCustomFaults } from '../../run/scenario/schema.ts';
import type { GroundTruthEvent } from '../../trace/trace.ts';

export interface FaultFacts {
  /** An example entry for the `faults` list of a scenario, as one line of YAML. */
  readonly example: string;
  /**
   * The scenario keys that select the fault's target, such as `node`. For a fault of the whole machine, the
   * text is "the host".
   */
  readonly affects: string;
  /** A sentence that says whether suspecting an affected peer is correct or a false positive. */
  readonly truth: string;
  readonly simulatedOnly: boolean;
  /** Whether the fault can be injected only into a real system, with `--system`. */
  readonly systemOnly: boolean;
  /**
   * For a fault that is composed of other faults, the entries of a scenario's `faults` list that together
   * have the same effect as `example`. Empty for any other fault.
   */
  readonly parts: readonly string[];
}

const SCORING_BY_CAUSE = {
  crash: 'the peer is down, so a suspicion is correct',
  stall: 'a suspicion is a false positive, unless the scenario sets `truth.paused: suspect`',
  partition: 'a suspicion is a false positive, unless the scenario sets `truth.partitioned: suspect`',
  none: 'the peer is up, so a suspicion is a false positive',
};

/**
 * Returns an example of the fault, what it affects, how it is scored and where it can run.
 * @param name The name by which a scenario refers to the fault.
 */
export function deriveFaultFacts(name: string, definition: FaultDefinition): FaultFacts {
  const { entry, params, effects } = buildExampleEntry(name, definition);
  const { target } = definition;
  const isLive = canInject(LIVE_CAPABILITIES, effects);
  const isSimulated = canInject(SIMULATED_CAPABILITIES, effects);
  return {
    example: formatYamlEntry(entry),
    affects: { node: '`node`', link: '`from`, `to`, `ways`', host: 'the host' }[target],
    truth: SCORING_BY_CAUSE[findCause(effects)],
    simulatedOnly: isSimulated && !isLive,
    systemOnly: !isSimulated && !isLive,
    parts: (definition.faults?.(definition.params.parse(params), { interval: 100 }) ?? []).map(
      ({ fault, ...settings }) => formatYamlEntry({ fault: fault.name || 'custom', ...settings }),
    ),
  };
}

/**
 * Returns whether the cluster can inject all the effects on at least one transport. Some faults work on only
 * one of the two transports.
 */
function canInject(cluster: ClusterCapabilities, effects: readonly FaultEffect[]): boolean {
  const needed = effects.flatMap(listRequiredCapabilities);
  return (['oneshot', 'stream'] as const).some((transport) =>
    needed.every((capability) => cluster.refuses(capability, transport) === undefined),
  );
}

function findCause(effects: readonly FaultEffect[]): GroundTruthEvent['cause'] | 'none' {
  if (effects.some((effect) => getCrashedNode(effect) !== undefined)) return 'crash';
  if (effects.some((effect) => getStalledNode(effect) !== undefined)) return 'stall';
  return effects.some((effect) => getPartitionedLinks(effect).length > 0) ? 'partition' : 'none';
}

function formatYamlEntry(entry: object): string {
  return `- ${stringify(entry, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`;
}

/**
 * Builds a valid scenario entry for the fault with as few parameters as possible, and returns it with the
 * effects that it causes.
 */
function buildExampleEntry(
  name: string,
  definition: FaultDefinition,
): { entry: object; params: object; effects: FaultEffect[] } {
  const { properties = {}, required = [] } = z.toJSONSchema(definition.params, {
    io: 'input',
    unrepresentable: 'any',
  }) as { properties?: Record<string, ParamJson>; required?: string[] };
  const needed = new Set(required);
  for (;;) {
    const params = Object.fromEntries(
      [...needed].map((param) => [param, chooseExampleValue(properties[param]!)]),
    );
    const target = definition.target === 'node' ? { node: 'senders' } : {};
    const entry = { fault: name, ...params, ...target, at: '5s', for: '10s' };
    const { effects, problems } = planExampleEntry(entry, name, definition);
    if (problems.length === 0) return { entry, params, effects };
    // A rule such as "set either `delay` or `law`" can require a parameter that the schema marks as optional.
    const missing = String(problems[0]!.path.at(-1));
    if (needed.has(missing) || !(missing in properties)) {
      const source = { file: name, value: entry, locate: () => undefined, lines: [] };
      throw combineProblemsIntoError({ ...source, errorCode: 'invalid-file' }, problems);
    }
    needed.add(missing);
  }
}

interface ParamJson {
  readonly unit?: string;
  readonly examples?: readonly unknown[];
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
}

const EXAMPLE_VALUE_BY_UNIT: Readonly<Record<string, string>> = { ms: '500ms', '%': '5%', law: '20ms' };

function chooseExampleValue({ unit, examples, enum: choices, minimum }: ParamJson): unknown {
  return EXAMPLE_VALUE_BY_UNIT[unit ?? ''] ?? examples?.[0] ?? choices?.[0] ?? minimum ?? 1;
}

function planExampleEntry(
  entry: object,
  name: string,
  definition: FaultDefinition,
): { effects: FaultEffect[]; problems: ValidationProblem[] } {
  const schema = scenarioSchemaWithCustomFaults({ [name]: definition });
  const value = { duration: '1m', faults: [entry] };
  const parsed = schema.safeParse(value);
  if (!parsed.success)
    return { effects: [], problems: explainSchemaIssues(parsed.error.issues, schema, value) };
  const scenario = { ...parsed.data, name: 'example', file: '' };
  const { planOf, problems } = planTrials(scenario, 1, () => undefined, { [name]: definition });
  return { effects: planOf(0).faultEvents.map(({ effect }) => effect), problems };
}
