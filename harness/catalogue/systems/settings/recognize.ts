/** Finds out that a settings file is about another system than the one that was named, although it may have some of its settings. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { familyOf } from './systems-in.ts';

interface GivenFile {
  readonly path: string;
  readonly text: string;
  /** Whether it has settings of the system that was named. */
  readonly hasSettings: boolean;
}

/** @param name as for `--system`, without values */
export function rejectOtherSystem(
  name: string,
  system: System,
  { path, text, hasSettings }: GivenFile,
): void {
  if (system.recognized?.test(text)) return;
  const found = Object.entries(systems).find(
    ([other, { recognized }]) =>
      recognized?.test(text) &&
      // a file can be about several systems, but only about one variant of each
      (!hasSettings || familyOf(other) === familyOf(name)),
  );
  if (!found) return;
  const [other, { title }] = found;
  throw new FlatlineError('invalid-file', `this file configures ${title}, not ${system.title}`, {
    where: path,
    fix: `use --system ${other}`,
  });
}
