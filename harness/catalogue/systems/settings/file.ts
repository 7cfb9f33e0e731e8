/** The file that people name after `--settings`. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { readText } from '../../../base/util/files.ts';
import type { SettingsSource } from './find.ts';
import { MAX_SETTINGS_BYTES, type ReadBeside } from './include.ts';

const SIZE_LIMIT = {
  bytes: MAX_SETTINGS_BYTES,
  fix: 'pass a smaller file that contains only the relevant settings',
};

export function readSettingsFile(path: string, kind = 'settings file'): ReturnType<typeof readText> {
  return readText(path, kind, SIZE_LIMIT);
}

/** `deployment.yaml`, or with what is meant there: `deployment.yaml:csi-attacher`, `deployment.yaml:12`. */
export function fileAsWritten(written: string): Pick<SettingsSource, 'path' | 'choice'> {
  const [, path = written, choice] = /^(.+):([^:/\\]+)$/.exec(written) ?? [];
  return choice !== undefined && !existsSync(written) && existsSync(path)
    ? { path, choice }
    : { path: written };
}

/** For what the file includes. Of a whole path, which is that of another machine, only the name counts. */
export function besideOf(path: string): ReadBeside {
  return (name) => {
    const own = join(dirname(path), isAbsolute(name) ? basename(name) : name);
    // HOCON may leave out the ending
    const found = ['', '.conf', '.json', '.properties'].map((ending) => own + ending).find(isFile);
    return found === undefined ? undefined : readSettingsFile(found, 'included file').text;
  };
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ?? false;
}
