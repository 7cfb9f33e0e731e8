/** Puts settings side by side, and names each by what tells it from the others. */

import type { Ms } from '../../../../base/model/cluster.ts';
import { getLongestInterval } from '../../../../base/model/exchange.ts';
import { unique } from '../../../../base/stats/arrays.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { flatlineVersion } from '../../../../base/util/host.ts';
import { formatConfigurationLabel } from '../../../../candidates/loading/label.ts';
import { measureProbation } from '../../../../candidates/traits/probation.ts';
import { listAssumptions } from '../../../../catalogue/systems/model/assumptions.ts';
import { describeModelCoverage } from '../../../../catalogue/systems/model/scope.ts';
import { describeModelLink } from '../../../../catalogue/systems/model/tolerance.ts';
import { getRetryDelay } from '../../../../catalogue/systems/model/watcher.ts';
import { formatUsingDefaultsNotice } from '../../../../catalogue/systems/settings/notices.ts';
import { formatSettingValue } from '../../../../catalogue/systems/settings/value.ts';
import {
  type ComparedSetting,
  SETTINGS_COMPARISON_SCHEMA,
  type SettingsComparison,
} from '../../../../judge/tuning/settings-result.ts';
import { findRoundTripRule } from '../between-regions.ts';
import { computeSettingFigures, type SettingConditions, USUAL_LOSSES } from './figures.ts';
import {
  type LoadedDetector,
  type LoadedModel,
  type LoadedSetting,
  MAX_SETTLING_HEARTBEATS,
} from './load.ts';

export interface ComparisonOptions {
  readonly nodes?: number | undefined;
  readonly loss?: number | undefined;
  readonly network?: { readonly roundTrip: Ms } | undefined;
}

export function compareSettings(
  loaded: readonly LoadedSetting[],
  { nodes = 1, loss, network }: ComparisonOptions,
): SettingsComparison {
  const losses = loss === undefined ? USUAL_LOSSES : [loss];
  const conditions = { nodes, losses, roundTrip: network?.roundTrip ?? 0 };
  const names = nameByDifferences(loaded);
  const settings = loaded.map((setting, i) => ({
    name: names[i]!,
    ...(setting.kind === 'model'
      ? describeModel(setting, conditions)
      : describeDetector(setting, conditions)),
  }));
  return {
    schema: SETTINGS_COMPARISON_SCHEMA,
    flatline: flatlineVersion(),
    nodes,
    losses,
    ...(network && { network }),
    settings,
    verdict: judgeSetting(settings.at(-1)),
  };
}

function judgeSetting(setting: ComparedSetting | undefined): SettingsComparison['verdict'] {
  const { expiresWithoutFault, breaksRule, election, uncalculated } = setting ?? {};
  if (expiresWithoutFault || breaksRule || election?.succeeds === 'never') return 'fail';
  return election?.succeeds === 'by chance' || uncalculated === 'may be too far' ? 'inconclusive' : 'pass';
}

type Unnamed = Omit<ComparedSetting, 'name'>;

function describeDetector({ name, written, link }: LoadedDetector, conditions: SettingConditions): Unnamed {
  const { observer } = link;
  const isSettled = observer.settlesAfter <= MAX_SETTLING_HEARTBEATS;
  const heartbeats = 1 + measureProbation(observer.definition, observer.params, observer.interval);
  const delay = observer.roundTrip ? conditions.roundTrip : conditions.roundTrip / 2;
  return {
    label: formatConfigurationLabel(name, written),
    ...computeSettingFigures(link, unique([link.transport, 'stream']), conditions),
    recovery: {
      heartbeats,
      worst: heartbeats * getLongestInterval(observer) + getRetryDelay(observer) + delay,
    },
    assumes: [],
    warnings: isSettled ? [] : ['Its timeout had not settled, so it may change later.'],
  };
}

function describeModel(model: LoadedModel, conditions: SettingConditions): Unnamed {
  const { name, system, values, today, settingsFile } = model;
  if (system.redelivery !== undefined)
    throw new FlatlineError('unsupported', `in ${name}, only the duration of a task matters`, {
      fix: `run flatline tune --system ${name} alone`,
    });
  const link = describeModelLink(system, today);
  const scope = describeModelCoverage(name, system);
  const rule = findRoundTripRule(system, today, conditions.roundTrip);
  // The notes on a file include the system's warning.
  const warnings = settingsFile
    ? [formatUsingDefaultsNotice(settingsFile), ...settingsFile.notes]
    : [system.warning?.(today)];
  return {
    label: formatConfigurationLabel(
      [name, describeFile(model)].filter(Boolean).join(' '),
      formatValues(model, values),
    ),
    ...computeSettingFigures(link, [link.transport], conditions),
    assumes: listAssumptions(system),
    ...(scope !== undefined && { scope }),
    ...(rule && !rule.kept && { breaksRule: { setting: rule.setting, least: rule.least } }),
    warnings: warnings.flatMap((warning) => warning || []),
  };
}

function describeFile({ file }: LoadedModel): string {
  return [file?.path, file?.choice].filter(Boolean).join(':');
}

export function formatValues({ system }: LoadedModel, values: LoadedModel['values']): Record<string, string> {
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, formatSettingValue(system.settings[key]!, value)]),
  );
}

/** A longer name would push the table out of a terminal. Letters then stand for the settings. */
const MAX_NAME_LENGTH = 24;

function nameByDifferences(settings: readonly LoadedSetting[]): string[] {
  const traits = settings.map((setting): Record<string, string> => {
    if (setting.kind === 'detector') return setting.written;
    const files = settings.flatMap((other) => (other.kind === 'model' ? describeFile(other) : []));
    const isNamedByFile = unique(files).length === files.length && setting.file !== undefined;
    return isNamedByFile ? { file: describeFile(setting) } : formatValues(setting, setting.today);
  });
  const hasOneKind = settings.every(({ name }) => name === settings[0]!.name);
  const names = settings.map(({ name }, i) => {
    const alike = traits.filter((_, other) => settings[other]!.name === name);
    const differing = unique(alike.flatMap(Object.keys)).filter((key) =>
      alike.some((each) => each[key] !== alike[0]![key]),
    );
    const formatValue = (key: string): string => {
      const value = traits[i]![key];
      if (value === undefined) return 'default';
      return alike.every((each) => key in each) ? value : `${key}=${value}`;
    };
    const values = differing.map(formatValue).join('/');
    return hasOneKind && values ? values : `${name} ${values}`.trim();
  });
  const areUsable =
    unique(names).length === names.length && names.every(({ length }) => length <= MAX_NAME_LENGTH);
  return areUsable || settings.length === 1
    ? names
    : names.map((_, i) => String.fromCodePoint(65 + (i % 26)).repeat(1 + i / 26));
}
