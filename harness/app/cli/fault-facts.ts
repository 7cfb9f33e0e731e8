/** What the catalogue and `flatline explain` say of a fault. */
import { stringify } from 'yaml';
import * as z from 'zod';
import { linksCutBy, nodeCrashedBy, nodeStalledBy } from '../../base/effects.ts';
import type { Effect } from '../../base/model.ts';
import { explain, type Problem } from '../../base/util/problems.ts';
import { problemsError } from '../../base/util/source-file.ts';
import type { FaultDefinition } from '../../catalogue/faults/define.ts';
import { type Capabilities, capabilitiesFor, LIVE, SIMULATED } from '../../run/cluster/cluster.ts';
import { planTrials } from '../../run/scenario/plan.ts';
import { scenarioSchemaWith } from '../../run/scenario/schema.ts';
import type { Truth } from '../../trace/trace.ts';

export interface FaultFacts {
  /** An entry of `faults` in a scenario. */
  readonly example: string;
  readonly affects: string;
  /** The right opinion of an affected peer. */
  readonly truth: string;
  readonly simulatedOnly: boolean;
  /** Only a real system supports the fault. */
  readonly systemOnly: boolean;
  /** Entries that have the same effect as the example, if the fault is composed of others. */
  readonly parts: readonly string[];
}

const TRUTHS = {
  crash: 'the peer is down, so a suspicion is correct',
  stall: 'a suspicion is a false positive, unless the scenario sets `truth.paused: suspect`',
  partition: 'a suspicion is a false positive, unless the scenario sets `truth.partitioned: suspect`',
  none: 'the peer is up, so a suspicion is a false positive',
};

/** @param name as a scenario refers to it */
export function factsOf(name: string, definition: FaultDefinition): FaultFacts {
  const { entry, params, effects } = exampleOf(name, definition);
  const { target } = definition;
  const isLive = canInject(LIVE, effects);
  const isSimulated = canInject(SIMULATED, effects);
  return {
    example: lineOf(entry),
    affects: { node: '`node`', link: '`from`, `to`, `ways`', host: 'the host' }[target],
    truth: TRUTHS[causeOf(effects)],
    simulatedOnly: isSimulated && !isLive,
    systemOnly: !isSimulated && !isLive,
    parts: (definition.faults?.(definition.params.parse(params), { interval: 100 }) ?? []).map(
      ({ fault, ...settings }) => lineOf({ fault: fault.name || 'custom', ...settings }),
    ),
  };
}

/** One transport is enough, because a fault can be impossible on one transport and possible on the other. */
function canInject(cluster: Capabilities, effects: readonly Effect[]): boolean {
  const needed = effects.flatMap(capabilitiesFor);
  return (['oneshot', 'stream'] as const).some((transport) =>
    needed.every((capability) => cluster.refuses(capability, transport) === undefined),
  );
}

function causeOf(effects: readonly Effect[]): Truth['cause'] | 'none' {
  if (effects.some((effect) => nodeCrashedBy(effect) !== undefined)) return 'crash';
  if (effects.some((effect) => nodeStalledBy(effect) !== undefined)) return 'stall';
  return effects.some((effect) => linksCutBy(effect).length > 0) ? 'partition' : 'none';
}

function lineOf(entry: object): string {
  return `- ${stringify(entry, { collectionStyle: 'flow', lineWidth: 0 }).trim()}`;
}

/** A valid entry with as few parameters as possible, and what it does. */
function exampleOf(
  name: string,
  definition: FaultDefinition,
): { entry: object; params: object; effects: Effect[] } {
  const { properties = {}, required = [] } = z.toJSONSchema(definition.params, {
    io: 'input',
    unrepresentable: 'any',
  }) as { properties?: Record<string, ParamJson>; required?: string[] };
  const needed = new Set(required);
  for (;;) {
    const params = Object.fromEntries([...needed].map((param) => [param, valueFor(properties[param]!)]));
    const target = definition.target === 'node' ? { node: 'senders' } : {};
    const entry = { fault: name, ...params, ...target, at: '5s', for: '10s' };
    const { effects, problems } = planned(entry, name, definition);
    if (problems.length === 0) return { entry, params, effects };
    // a rule such as “delay or law” asks for another parameter
    const missing = String(problems[0]!.path.at(-1));
    if (needed.has(missing) || !(missing in properties)) {
      const source = { file: name, value: entry, locate: () => undefined, lines: [] };
      throw problemsError({ ...source, errorCode: 'invalid-file' }, problems);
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

const BY_UNIT: Readonly<Record<string, string>> = { ms: '500ms', '%': '5%', law: '20ms' };

function valueFor({ unit, examples, enum: choices, minimum }: ParamJson): unknown {
  return BY_UNIT[unit ?? ''] ?? examples?.[0] ?? choices?.[0] ?? minimum ?? 1;
}

function planned(
  entry: object,
  name: string,
  definition: FaultDefinition,
): { effects: Effect[]; problems: Problem[] } {
  const schema = scenarioSchemaWith({ [name]: definition });
  const value = { duration: '1m', faults: [entry] };
  const parsed = schema.safeParse(value);
  if (!parsed.success) return { effects: [], problems: explain(parsed.error.issues, schema, value) };
  const scenario = { ...parsed.data, name: 'example', file: '' };
  const { planOf, problems } = planTrials(scenario, 1, () => undefined, { [name]: definition });
  return { effects: planOf(0).faultEvents.map(({ effect }) => effect), problems };
}
