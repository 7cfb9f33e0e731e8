/** Reads the file that the user passes to `--settings`. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { readTextFile } from '../../../base/util/text-files.ts';
import type { SettingsFileReadOptions } from './find.ts';
import { type IncludedFileReader, MAX_SETTINGS_BYTES } from './include.ts';

const SIZE_LIMIT = {
  bytes: MAX_SETTINGS_BYTES,
  fix: 'pass a smaller file that contains only the relevant settings',
};

export function readSettingsFile(path: string, kind = 'settings file'): string {
  return readTextFile(path, kind, SIZE_LIMIT);
}

/**
 * Splits a `--settings` argument into a path and an optional choice, as in `deployment.yaml:csi-attacher` or
 * `deployment.yaml:12`.
 */
export function parseSettingsArgument(written: string): Pick<SettingsFileReadOptions, 'path' | 'choice'> {
  const [, path = written, choice] = /^(.+):([^:/\\]+)$/.exec(written) ?? [];
  return choice !== undefined && !existsSync(written) && existsSync(path)
    ? { path, choice }
    : { path: written };
}

/**
 * Returns a reader for the files that a settings file includes. An absolute include path refers to another
 * machine, so its base name is looked up next to the settings file.
 */
export function createIncludeReader(path: string): IncludedFileReader {
  return (name) => {
    const localPath = join(dirname(path), isAbsolute(name) ? basename(name) : name);
    // HOCON includes may omit the file extension.
    const existingPath = ['', '.conf', '.json', '.properties']
      .map((ending) => localPath + ending)
      .find(isFile);
    return existingPath === undefined ? undefined : readSettingsFile(existingPath, 'included file');
  };
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}
