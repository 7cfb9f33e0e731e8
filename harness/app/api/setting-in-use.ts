/** The setting that people use today, as `watch` and what belongs to it take it: from a system and its settings file, or a detector. */

import type { Ms } from '../../base/model.ts';
import type { Reading } from '../../base/unread.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { defaultsOf, type System, type Values } from '../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { type SystemInUse, systemToday } from '../../catalogue/systems/settings/current.ts';
import type { AnswerResult } from '../../judge/tuning/result.ts';
import { settingsAround, settingsOfSystem, type WatchedSettings } from '../../judge/watch/settings.ts';
import type { About } from '../../trace/trace.ts';

export interface SettingFlags extends Reading {
  /** As for `tune()`. */
  readonly system?: string | undefined;
  readonly settings?: string | undefined;
  /** Of the system, instead of a file. */
  readonly values?: Values | undefined;
  /** Such as `fixed:timeout=5s`. */
  readonly detector?: string | undefined;
  /** Time between heartbeats, with a detector (default: 1 s). */
  readonly interval?: Ms | undefined;
}

export interface SettingInUse {
  /** Time between heartbeats. */
  readonly interval: Ms;
  /** Nobody said how often heartbeats come, and the setting is for any interval. */
  readonly anyInterval?: boolean;
  readonly settings: WatchedSettings;
  readonly system?: SystemInUse;
  /** Where the values of the system come from. */
  readonly settingsFile?: AnswerResult['settingsFile'];
  /** For a recording. */
  readonly setting: NonNullable<About['setting']>;
}

const USUAL_INTERVAL: Ms = 1000;

export async function settingInUse({
  system: written,
  settings: file,
  values,
  detector,
  interval,
  ignoreUnread,
  useDefaults,
}: SettingFlags): Promise<SettingInUse> {
  if ((written === undefined) === (detector === undefined))
    throw new FlatlineError(
      written === undefined ? 'missing-value' : 'conflicting-options',
      written === undefined
        ? 'no current configuration given'
        : '--system and --detector cannot be combined: both set the current configuration',
      {
        where: 'flags --system, --detector',
        fix: 'name your system, as in --system akka --settings application.conf, or a timeout, as in -d fixed:timeout=5s',
      },
    );
  if (written === undefined) {
    const own = interval ?? USUAL_INTERVAL;
    return {
      interval: own,
      anyInterval: interval === undefined,
      settings: await settingsAround(detector!, own),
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
  const { settingsFile, ...own } = await systemInUse(written, file, values, { ignoreUnread, useDefaults });
  return {
    ...(await settingsOfSystem(acceptingLateAnswers(own.system), own.today)),
    system: own,
    setting: { system: own.name, values: own.today },
    ...(settingsFile && { settingsFile }),
  };
}

/** A watch runs for months. Clocks drift so far apart in that time that every answer would seem to be late. */
function acceptingLateAnswers(system: System): System {
  return {
    ...system,
    model(values) {
      const { with: params, ...model } = system.model(values);
      const { answerTimeout: _, ...others } = params;
      return { ...model, with: others };
    },
  };
}

async function systemInUse(
  written: string,
  file: string | undefined,
  values: Values | undefined,
  reading: Reading,
): Promise<SystemInUse & Pick<SettingInUse, 'settingsFile'>> {
  if (values === undefined) return systemToday(written, file, { reading });
  const { name, system } = await loadSystem(written, process.cwd());
  return { name, system, today: { ...defaultsOf(system), ...values } };
}

/** What people say now, or else what they told the watch that has recorded it. */
export function settingOfRecording<T extends SettingFlags>(flags: T, { setting }: Pick<About, 'setting'>): T {
  const isGiven = [flags.system, flags.settings, flags.detector].some((flag) => flag !== undefined);
  const { interval } = flags;
  return isGiven ? flags : { ...flags, ...setting, ...(interval !== undefined && { interval }) };
}
