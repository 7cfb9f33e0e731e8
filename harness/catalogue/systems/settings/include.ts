/** Puts the files that a settings file includes into the places where it does so. */
import { FlatlineError } from '../../../base/util/errors.ts';

/** Leaves room for manifests with the definitions of many custom resources. */
export const MAX_SETTINGS_BYTES = 10_000_000;

/** Reads a file that another one names; undefined if it is not there. */
export type ReadBeside = (name: string) => string | undefined;

export interface LineOrigin {
  readonly line: number;
  /** Unless it is the settings file itself. */
  readonly file?: string;
}

interface WholeText {
  readonly text: string;
  /** Where each line of it comes from. */
  readonly origins: readonly LineOrigin[];
  /** Files that are not there. */
  readonly missing: readonly string[];
}

/** Of HOCON, Redis, MySQL and systemd. */
const INCLUDE =
  /^[ \t]*(?:!?include(?:dir)?[ \t]+(?:\w+\()*|EnvironmentFile=-?)["']?([^\s"'()=:]+)["')]*[ \t]*\r?$/;

const DEEPEST = 5;

export function withIncluded(text: string, readBeside: ReadBeside): WholeText {
  // a small file can include another one many times
  let length = text.length;
  return expandIncludes(text, (name) => {
    const included = readBeside(name);
    length += included?.length ?? 0;
    if (length <= MAX_SETTINGS_BYTES || included === undefined) return included;
    const message = `the settings file is larger than ${MAX_SETTINGS_BYTES / 1e6} MB, counting included files`;
    throw new FlatlineError('too-large', message, {
      where: name,
      fix: 'pass the included file that contains the settings',
    });
  });
}

function expandIncludes(text: string, readBeside: ReadBeside, file?: string, depth = 0): WholeText {
  const parts = text.split('\n').map((written, i): WholeText => {
    const own = {
      text: written,
      origins: [{ line: i + 1, ...(file !== undefined && { file }) }],
      missing: [],
    };
    const [, name] = INCLUDE.exec(written) ?? [];
    if (name === undefined) return own;
    const included = depth < DEEPEST ? readBeside(name) : undefined;
    if (included === undefined) return { ...own, missing: [name] };
    return expandIncludes(included, readBeside, name, depth + 1);
  });
  return {
    text: parts.map((part) => part.text).join('\n'),
    origins: parts.flatMap(({ origins }) => origins),
    missing: parts.flatMap(({ missing }) => missing),
  };
}
