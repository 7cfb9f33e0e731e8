/** The setting that decides how soon a system notices a crash. */
import type { Ms } from '../../base/model.ts';
import type { System, Values } from '../../catalogue/systems/model/define.ts';
import { isSensible, tunable, withValue } from '../../catalogue/systems/model/suggested-values.ts';
import { outlookOf, typically } from '../../catalogue/systems/model/tolerance.ts';

/** The setting that decides how soon a system notices a crash. */
export interface NoticingSetting {
  readonly name: string;
  readonly value: number;
  /** When others typically notice a crash, by the model. */
  readonly noticed: Ms;
  /** The next shorter value that the system accepts, and how much sooner a crash is noticed with it. */
  readonly shorter?: { readonly value: number; readonly saves: Ms };
}

/** Undefined if no setting matters that `tune` knows how to change. */
export function noticingSetting(system: System, today: Values): NoticingSetting | undefined {
  const { crash: _, ...alone } = system;
  const noticedWith = (values: Values): Ms => {
    const outlook = outlookOf(alone, values);
    return typically((luck) => outlook.takeover(luck));
  };
  const noticed = noticedWith(today);
  const all = tunable(system).map((name) => {
    const options = system.settings[name]!.values.map((value) => ({
      value,
      values: withValue(system, today, name, value),
    }))
      .filter(({ values }) => isSensible(system, values))
      .map(({ value, values }) => ({ value, saves: noticed - noticedWith(values) }))
      .filter(({ saves }) => saves > 0)
      .sort((a, b) => a.saves - b.saves);
    return { name, value: today[name]!, noticed, ...(options[0] && { shorter: options[0] }) };
  });
  return all.find(({ shorter }) => shorter) ?? all[0];
}
