/** Builds the rows of the result table of `flatline tune`. */

import { SYSTEM_MODEL_PREFIX } from '../../../candidates/loading/lineups.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemWithCurrentValues } from '../../../catalogue/systems/settings/current.ts';
import { formatSettingValue } from '../../../catalogue/systems/settings/value.ts';
import type { DecisionOption } from '../../../judge/tuning/decision.ts';
import type {
  ConfigurationReplayResult,
  EvaluatedSystemConfiguration,
  TuneResult,
  TuneResultRow,
} from '../../../judge/tuning/result.ts';
import { setSpecParameter } from './changes.ts';

/** Builds the results and verdicts of one table row. */
export function buildTuneRowResults(
  { halves: parts, ...figures }: ConfigurationReplayResult,
  { verdict, verdicts, barely }: Pick<EvaluatedSystemConfiguration, 'verdict' | 'verdicts' | 'barely'>,
): Pick<TuneResultRow, 'point' | 'before' | 'verdict' | 'verdicts' | 'barely'> {
  const before = { ...figures, ...parts![0] };
  return { point: figures, before, verdict: verdict!, verdicts, ...(barely && { barely }) };
}

/**
 * Presents the configurations of a system as table rows, so that `--from` can show them next to detectors.
 */
export class SystemTuneTable {
  readonly #inUse: SystemWithCurrentValues;
  /** The evaluated configurations, starting with the configuration in use. */
  readonly #options: readonly DecisionOption<EvaluatedSystemConfiguration>[];
  readonly rows: readonly DecisionOption<TuneResultRow>[];

  constructor(
    inUse: SystemWithCurrentValues,
    options: readonly DecisionOption<EvaluatedSystemConfiguration>[],
  ) {
    this.#inUse = inUse;
    this.#options = options;
    const { system, today } = inUse;
    this.rows = options.map((option) => {
      const { setting } = option;
      const change = this.#describeChange(today, setting.values);
      const row = {
        today: option.changed === 0,
        title: system.title,
        ...(change && { change }),
        ...buildTuneRowResults(this.#withSpec(setting), setting),
      };
      return { ...option, setting: row };
    });
  }

  /** Returns the results for the next lower and the next higher value of each setting. */
  listSensitivity(row: TuneResultRow): TuneResult['sensitivity'] {
    const { values } = this.#options[this.rows.findIndex(({ setting }) => setting === row)]!.setting;
    return Object.keys(values).flatMap((name) => {
      const alike = this.#options
        .map(({ setting }) => setting)
        .filter((option) =>
          Object.keys(values).every((other) => other === name || option.values[other] === values[other]),
        )
        .sort((a, b) => a.values[name]! - b.values[name]!);
      const at = alike.findIndex((option) => option.values[name] === values[name]);
      return [alike[at - 1], alike[at + 1]].flatMap((neighbour) => {
        if (!neighbour) return [];
        const { halves: _, ...point } = this.#withSpec(neighbour);
        return [{ change: this.#describeChange(values, neighbour.values), point }];
      });
    });
  }

  #formatValue(key: string, value: number): string {
    return formatSettingValue(this.#inUse.system.settings[key]!, value);
  }

  #describeChange(from: SettingValues, to: SettingValues): string {
    return Object.keys(to)
      .filter((key) => to[key] !== from[key])
      .map((key) => `${key} ${this.#formatValue(key, from[key]!)} → ${this.#formatValue(key, to[key]!)}`)
      .join(', ');
  }

  #withSpec({ changes, figures }: EvaluatedSystemConfiguration): ConfigurationReplayResult {
    return {
      ...figures,
      spec: Object.entries(changes).reduce(
        (spec, [key, value]) => setSpecParameter(spec, key, this.#formatValue(key, value)),
        `${SYSTEM_MODEL_PREFIX}${this.#inUse.name}`,
      ),
    };
  }
}
