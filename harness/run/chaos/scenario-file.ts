/** Writes the faults of a chaos trial as the text of a scenario file. */
import { isAbsolute, relative, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Document, isCollection, isMap, isSeq } from 'yaml';
import type { Ms } from '../../base/model/cluster.ts';
import type { ChaosBounds } from '../../base/model/rules.ts';
import type { FaultSpec, Scenario } from '../../base/model/scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { toScenarioParamSyntax } from '../../base/util/params.ts';
import type { FaultDefinition } from '../../catalogue/faults/define.ts';
import { faults as builtInFaults } from '../../catalogue/faults/index.ts';
import { buildReplayScenario } from '../scenario/chaos/replay.ts';
import type { ScenarioOverrides } from '../scenario/overrides.ts';
import { scenarioSchema } from '../scenario/schema.ts';

const HEADER_COMMENT =
  ' A regression test of one trial. You can rename this file, and move it within your project.';

interface ScenarioFileOptions {
  readonly description: string;
  readonly bounds: ChaosBounds;
  readonly subject: ScenarioOverrides;
  /** The length of the trial after its warm-up. */
  readonly duration: Ms;
}

/** Returns a scenario that repeats a chaos trial, as YAML with one fault on each line. */
export function formatReplayScenario(
  plan: TrialPlan,
  { description, bounds, subject, duration }: ScenarioFileOptions,
): string {
  const { simulated, faults, ...replay } = buildReplayScenario(plan, plan.chaos!.faults, bounds);
  const document = new Document(
    {
      description,
      ...replay,
      chaos: { ...replay.chaos, ...nameSubject(subject) },
      ...listChangedConditions(plan.scenario),
      duration: formatDurationExact(duration),
      faults,
    },
    { aliasDuplicateObjects: false },
  );
  document.commentBefore = HEADER_COMMENT;
  for (const { value } of isMap(document.contents) ? document.contents.items : []) {
    if (value === document.get('chaos')) continue;
    for (const node of isSeq(value) ? value.items : [value]) if (isCollection(node)) node.flow = true;
  }
  return document.toString({ lineWidth: 0 });
}

/** A detector that code has passed as an object has no name that a file could use. */
function nameSubject({ systems, detectors, patterns }: ScenarioOverrides): object {
  if (detectors?.uses.some(({ definition }) => definition)) return {};
  return {
    system: toPortableSpec(systems?.written[0]),
    detector: toPortableSpec(detectors?.written[0]),
    pattern: toPortableSpec(patterns?.[0]),
  };
}

/** An absolute path would name another checkout, or nothing, once the file is committed. */
function toPortableSpec(spec: string | undefined): string | undefined {
  return spec !== undefined && isAbsolute(spec) ? relative('.', spec).replaceAll(sep, '/') : spec;
}

/** Returns the keys that affect a trial besides its drawn faults, unless they have their defaults. */
function listChangedConditions({ simulated, truth, groups, rewarm, background }: Scenario): object {
  const defaults = scenarioSchema.parse({ duration: '1s' });
  return {
    ...(!isDeepStrictEqual(simulated, defaults.simulated) && { simulated }),
    ...(!isDeepStrictEqual(truth, defaults.truth) && {
      truth: { ...truth, allowance: formatTime(truth.allowance) },
    }),
    ...(Object.keys(groups).length > 0 && { groups }),
    ...(rewarm !== undefined && { rewarm: formatTime(rewarm) }),
    ...(background.length > 0 && { background: background.map(toWrittenFault) }),
  };
}

function toWrittenFault({ at, for: length, every, ...settings }: FaultSpec): object {
  const definition = (builtInFaults as unknown as Record<string, FaultDefinition>)[settings.fault];
  return {
    ...(definition ? toScenarioParamSyntax(definition.params, settings) : settings),
    at: formatTime(at),
    for: formatTime(length),
    every: formatTime(every),
  };
}

function formatTime(time: FaultSpec['for']): string | { mean: string } | undefined {
  if (time === undefined) return undefined;
  return typeof time === 'number' ? formatDurationExact(time) : { mean: formatDurationExact(time.mean) };
}
