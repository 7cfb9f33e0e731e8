/** Rows of the table of `flatline tune`. */
import type { Values } from '../../catalogue/systems/model/define.ts';
import type { SystemInUse } from '../../catalogue/systems/settings/current.ts';
import { writeValue } from '../../catalogue/systems/settings/value.ts';
import { SYSTEM } from '../candidates/lineups.ts';
import type { ReplayedFigures } from '../scoring/metric.ts';
import { specWith } from './changes.ts';
import type { Option } from './decision.ts';
import type { SettingResult, SystemOption, TunedRow, TuneResult } from './result.ts';

/** @param wasChosen on the first half */
export function rowOf(
  { halves: parts, ...figures }: SettingResult,
  { verdict, verdicts, barely }: Pick<SystemOption, 'verdict' | 'verdicts' | 'barely'>,
  wasChosen: boolean,
): Pick<TunedRow, 'point' | 'before' | 'verdict' | 'verdicts' | 'barely'> {
  const [before, after] = parts!.map((part: ReplayedFigures) => ({ ...figures, ...part }));
  const point = wasChosen ? after! : figures;
  return { point, before: before!, verdict: verdict!, verdicts, ...(barely && { barely }) };
}

/** `--from` shows the settings of a system like those of detectors. */
export class SystemRows {
  readonly #inUse: SystemInUse;
  /** The first one is in use. */
  readonly #options: readonly Option<SystemOption>[];
  readonly rows: readonly Option<TunedRow>[];

  constructor(inUse: SystemInUse, options: readonly Option<SystemOption>[]) {
    this.#inUse = inUse;
    this.#options = options;
    const { system, today } = inUse;
    this.rows = options.map((option) => {
      const { setting } = option;
      const change = this.#changeFrom(today, setting.values);
      const row = {
        today: option.changed === 0,
        title: system.title,
        ...(change && { change }),
        // systems have few settings, so their figures of the whole recording are not too good to be true
        ...rowOf(this.#named(setting), setting, false),
      };
      return { ...option, setting: row };
    });
  }

  /** The next lower and the next higher value of each setting. */
  around(row: TunedRow): TuneResult['sensitivity'] {
    const { values } = this.#options[this.rows.findIndex(({ setting }) => setting === row)]!.setting;
    return Object.keys(values).flatMap((name) => {
      const alike = this.#options
        .map(({ setting }) => setting)
        .filter((one) =>
          Object.keys(values).every((other) => other === name || one.values[other] === values[other]),
        )
        .sort((a, b) => a.values[name]! - b.values[name]!);
      const at = alike.findIndex((one) => one.values[name] === values[name]);
      return [alike[at - 1], alike[at + 1]].flatMap((one) => {
        if (!one) return [];
        const { halves: _, ...point } = this.#named(one);
        return [{ change: this.#changeFrom(values, one.values), point }];
      });
    });
  }

  #textOf(key: string, value: number): string {
    return writeValue(this.#inUse.system.settings[key]!, value);
  }

  #changeFrom(from: Values, to: Values): string {
    return Object.keys(to)
      .filter((key) => to[key] !== from[key])
      .map((key) => `${key} ${this.#textOf(key, from[key]!)} → ${this.#textOf(key, to[key]!)}`)
      .join(', ');
  }

  #named({ changes, figures }: SystemOption): SettingResult {
    return {
      ...figures,
      spec: Object.entries(changes).reduce(
        (all, [key, value]) => specWith(all, key, this.#textOf(key, value)),
        `${SYSTEM}${this.#inUse.name}`,
      ),
    };
  }
}
