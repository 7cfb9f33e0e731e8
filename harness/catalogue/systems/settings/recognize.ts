/**
 * Detects a settings file that configures a different system from the one that the user named, even if the
 * two share some settings.
 */
import { FlatlineError } from '../../../base/util/errors.ts';
import { systems } from '../index.ts';
import type { System } from '../model/define.ts';
import { stripVariantFromName } from './systems-in.ts';

interface GivenFile {
  readonly path: string;
  readonly text: string;
  /** Whether the file has settings of the system that the user named. */
  readonly hasSettings: boolean;
}

/**
 * Throws if the file is recognized as belonging to a different system or variant.
 * @param name The system's name as passed to `--system`, without values.
 */
export function rejectFileOfOtherSystem(
  name: string,
  system: System,
  { path, text, hasSettings }: GivenFile,
): void {
  if (system.recognized?.test(text)) return;
  const recognizedSystem = Object.entries(systems).find(
    ([other, { recognized }]) =>
      recognized?.test(text) &&
      // A file can configure several systems, but only one variant of each.
      (!hasSettings || stripVariantFromName(other) === stripVariantFromName(name)),
  );
  if (!recognizedSystem) return;
  const [other, { title }] = recognizedSystem;
  throw new FlatlineError('invalid-file', `this file configures ${title}, not ${system.title}`, {
    where: path,
    fix: `use --system ${other}`,
  });
}
