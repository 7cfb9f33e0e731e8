/** The setting whose mistake is explained, and what could have been set instead. */

import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate, Ms } from '../../base/model.ts';
import type { IncidentCause } from '../../base/result.ts';
import { parseAssignments } from '../../base/util/assignments.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { asWritten } from '../../base/util/params.ts';
import type { System, Values } from '../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { scaledParams } from '../../catalogue/systems/model/modelled-detector.ts';
import { partsOfLabel } from '../candidates/label.ts';
import { SYSTEM } from '../candidates/lineups.ts';
import { loadDetector } from '../candidates/load.ts';
import { valuesOf } from '../candidates/systems.ts';
import {
  settingsBeside,
  settingsOfSystem,
  type WatchedSetting,
  type WatchedSettings,
} from '../watch/settings.ts';

export interface ExplainedSetting {
  readonly kind: 'system' | 'detector';
  /** As people know it: `Akka`, `phi`. */
  readonly title: string;
  /** With all shorter and longer ones that are worth trying. */
  readonly settings: WatchedSettings;
  /** It uses TCP, which sends again what is lost. */
  readonly repeats?: boolean;
  /** Another one is in use now. */
  readonly isPast?: boolean;
  /** It forgets a gap after so many heartbeats, if that is known. */
  readonly memory?: number | undefined;
  /** What helps against a cause besides another value. A system has only its own settings. */
  against(cause: IncidentCause): WatchedSetting[];
}

export async function explainedSystem(system: System, today: Values): Promise<ExplainedSetting> {
  const { settings } = await settingsOfSystem(system, today, Number.POSITIVE_INFINITY);
  return {
    kind: 'system',
    title: system.title,
    settings,
    ...(system.transport === 'stream' && { repeats: true }),
    against: () => [],
  };
}

/** A detector, or a row of a run. */
export async function explainedCandidate(candidate: Candidate, interval: Ms): Promise<ExplainedSetting> {
  const decides = candidate.pattern?.counts !== undefined;
  if (candidate.label.startsWith(SYSTEM) && !decides) return explainedRow(candidate, interval);
  const definition = await loadDetector(candidate);
  const memory = definition.memory?.(candidate.params);
  return {
    kind: 'detector',
    title: partsOfLabel(candidate).name,
    settings: await settingsBeside(candidate, interval, Number.POSITIVE_INFINITY),
    ...(memory !== undefined && Number.isFinite(memory) && { memory }),
    against: (cause) => remediesIn(definition, candidate, cause, interval),
  };
}

/** Settings that every detector accepts, where they cure the cause. */
function remediesIn(
  definition: DetectorDefinition,
  { params }: Candidate,
  cause: IncidentCause,
  interval: Ms,
): WatchedSetting[] {
  const changed = (name: string, value: string, shown = value): WatchedSetting[] => {
    const written = { ...asWritten(definition.params, params), [name]: value };
    const read = definition.params.safeParse(written);
    if (params[name] !== undefined || !read.success) return [];
    return [
      {
        name: `${name} ${shown}`,
        isToday: false,
        create: (_, phase = 0) => definition.create(read.data, { interval, phase }),
      },
    ];
  };
  if (cause.what === 'observer paused') {
    const guard = Math.round(Math.min(interval, (cause.until - cause.from) / 2));
    return guard > 0 ? changed('pauseGuard', formatDurationExact(guard), formatDuration(guard)) : [];
  }
  if (cause.what !== 'learned') return [];
  return [
    ...changed('samples', 'skip-if-suspected'),
    ...changed('maxTimeout', formatDurationExact(5 * interval), formatDuration(5 * interval)),
  ];
}

/** In a run, the times of a system may be scaled to the heartbeat interval of the scenario. */
async function explainedRow(candidate: Candidate, interval: Ms): Promise<ExplainedSetting> {
  const [, name = '', params = ''] =
    /^system:(\S+?)(?: ×\S+)?((?: [^\s=]+=\S+)*)$/.exec(candidate.label) ?? [];
  const { system } = await loadSystem(name, process.cwd());
  const assignments = parseAssignments(params.split(' ').filter(Boolean));
  const own = Object.fromEntries(assignments.map(({ name, value = '' }) => [name, value]));
  const read = valuesOf(system, own);
  const today = 'values' in read ? read.values : {};
  const scaled: System = {
    ...system,
    model: (values) => {
      const { holder: _, ...model } = system.model(values);
      return {
        ...model,
        interval,
        with: scaledParams(model, interval / model.interval) as typeof model.with,
      };
    },
  };
  const factor = Number((interval / system.model(today).interval).toPrecision(3));
  const explained = await explainedSystem(scaled, today);
  return factor === 1 ? explained : { ...explained, title: `${system.title} (all times × ${factor})` };
}
