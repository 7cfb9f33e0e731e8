/**
 * Resolves the configuration that the user runs in production, for `watch`, `letter` and `explain`. The user
 * names either a system with its settings file, or a detector.
 */

import type { Ms } from '../../base/model/cluster.ts';
import type { UnreadInputOptions } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import {
  getDefaultSettingValues,
  type SettingValues,
  type System,
} from '../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import {
  loadSystemWithCurrentValues,
  type SystemWithCurrentValues,
} from '../../catalogue/systems/settings/current.ts';
import {
  loadDetectorSpecNeighbours,
  loadSystemNeighbours,
  type WatchedConfigurations,
} from '../../judge/tuning/neighbours.ts';
import type { SettingsAnalysisResult } from '../../judge/tuning/result.ts';
import type { TraceMetadata } from '../../trace/trace.ts';

export interface CurrentConfigurationFlags extends UnreadInputOptions {
  /** The name or path of a system, in the same syntax as the `system` option of `tune()`. */
  readonly system?: string | undefined;
  readonly settings?: string | undefined;
  /** The values of the system's settings, given directly instead of in a settings file. */
  readonly values?: SettingValues | undefined;
  /** A detector with its parameters, such as `fixed:timeout=5s`. */
  readonly detector?: string | undefined;
  /** The heartbeat interval. Applies only with `detector` (default: 1 s). */
  readonly interval?: Ms | undefined;
}

export interface ResolvedCurrentConfiguration {
  /** The heartbeat interval. */
  readonly interval: Ms;
  /** True if the user gave no heartbeat interval, so the configuration applies to any interval. */
  readonly anyInterval?: boolean;
  readonly settings: WatchedConfigurations;
  readonly system?: SystemWithCurrentValues;
  /** The settings file from which the system's values were read, if any. */
  readonly settingsFile?: SettingsAnalysisResult['settingsFile'];
  /** The configuration in the form in which a trace stores it. */
  readonly setting: NonNullable<TraceMetadata['setting']>;
}

const DEFAULT_INTERVAL_MS: Ms = 1000;

/** Loads the configuration that the flags describe. Exactly one of `system` and `detector` must be set. */
export async function resolveCurrentConfiguration({
  system: systemSpec,
  settings: file,
  values,
  detector,
  interval,
  ignoreUnread,
  useDefaults,
}: CurrentConfigurationFlags): Promise<ResolvedCurrentConfiguration> {
  if ((systemSpec === undefined) === (detector === undefined))
    throw new FlatlineError(
      systemSpec === undefined ? 'missing-value' : 'conflicting-options',
      systemSpec === undefined
        ? 'no current configuration given'
        : '--system and --detector cannot be combined: both set the current configuration',
      {
        where: 'flags --system, --detector',
        fix: 'name your system, as in --system akka --settings application.conf, or a timeout, as in -d fixed:timeout=5s',
      },
    );
  if (systemSpec === undefined) {
    const effectiveInterval = interval ?? DEFAULT_INTERVAL_MS;
    return {
      interval: effectiveInterval,
      anyInterval: interval === undefined,
      settings: await loadDetectorSpecNeighbours(detector!, effectiveInterval),
      setting: { detector: detector!, ...(interval !== undefined && { interval }) },
    };
  }
  if (interval !== undefined)
    throw new FlatlineError(
      'conflicting-options',
      'the system’s settings already determine the heartbeat interval',
      {
        where: 'flag --interval',
        fix: 'remove --interval',
      },
    );
  const { settingsFile, ...current } = await loadCurrentSystem(systemSpec, file, values, {
    ignoreUnread,
    useDefaults,
  });
  return {
    ...(await loadSystemNeighbours(withoutAnswerTimeout(current.system), current.today)),
    system: current,
    setting: { system: current.name, values: current.today },
    ...(settingsFile && { settingsFile }),
  };
}

/**
 * Removes `answerTimeout`, the limit on how late a heartbeat's response may be, from a system's model.
 * `flatline watch` runs for months. Over that time, the clocks of sender and observer drift so far apart that
 * every response would appear late.
 */
function withoutAnswerTimeout(system: System): System {
  return {
    ...system,
    model(values) {
      const { with: params, ...model } = system.model(values);
      const { answerTimeout: _, ...others } = params;
      return { ...model, with: others };
    },
  };
}

async function loadCurrentSystem(
  systemSpec: string,
  file: string | undefined,
  values: SettingValues | undefined,
  reading: UnreadInputOptions,
): Promise<SystemWithCurrentValues & Pick<ResolvedCurrentConfiguration, 'settingsFile'>> {
  if (values === undefined) return loadSystemWithCurrentValues(systemSpec, file, { reading });
  const { name, system } = await loadSystem(systemSpec, process.cwd());
  return { name, system, today: { ...getDefaultSettingValues(system), ...values } };
}

/**
 * Returns the flags unchanged if they name a system, a settings file or a detector. Otherwise, adds the
 * configuration that `flatline watch` stored in the trace.
 */
export function withRecordedConfiguration<T extends CurrentConfigurationFlags>(
  flags: T,
  { setting }: Pick<TraceMetadata, 'setting'>,
): T {
  const isGiven = [flags.system, flags.settings, flags.detector].some((flag) => flag !== undefined);
  const { interval } = flags;
  return isGiven ? flags : { ...flags, ...setting, ...(interval !== undefined && { interval }) };
}
