/** Expands the include directives of a settings file in place. */
import { FlatlineError } from '../../../base/util/errors.ts';

/** The size limit of a settings file. Large enough for manifests with many custom resource definitions. */
export const MAX_SETTINGS_BYTES = 10_000_000;

/** Reads an included file by name. Returns undefined if the file does not exist. */
export type IncludedFileReader = (name: string) => string | undefined;

/** The file and line that a line of expanded text came from. */
export interface LineOrigin {
  readonly line: number;
  /** The name of the included file. Absent for lines of the settings file itself. */
  readonly file?: string;
}

interface ExpandedText {
  readonly text: string;
  /** The source of each line of `text`. */
  readonly origins: readonly LineOrigin[];
  /** Included files that could not be found. */
  readonly missing: readonly string[];
}

/** Matches the include directives of HOCON, Redis, MySQL and systemd. */
const INCLUDE =
  /^[ \t]*(?:!?include(?:dir)?[ \t]+(?:\w+\()*|EnvironmentFile=-?)["']?([^\s"'()=:]+)["')]*[ \t]*\r?$/;

const MAX_INCLUDE_DEPTH = 5;

/** Replaces each include directive with the included file's text. Throws if the result is too large. */
export function inlineIncludedFiles(text: string, readBeside: IncludedFileReader): ExpandedText {
  // The total size is limited, because a small file can include another file many times.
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

function expandIncludes(
  text: string,
  readBeside: IncludedFileReader,
  file?: string,
  depth = 0,
): ExpandedText {
  const parts = text.split('\n').map((written, i): ExpandedText => {
    const unexpanded = {
      text: written,
      origins: [{ line: i + 1, ...(file !== undefined && { file }) }],
      missing: [],
    };
    const [, name] = INCLUDE.exec(written) ?? [];
    if (name === undefined) return unexpanded;
    const included = depth < MAX_INCLUDE_DEPTH ? readBeside(name) : undefined;
    if (included === undefined) return { ...unexpanded, missing: [name] };
    return expandIncludes(included, readBeside, name, depth + 1);
  });
  return {
    text: parts.map((part) => part.text).join('\n'),
    origins: parts.flatMap(({ origins }) => origins),
    missing: parts.flatMap(({ missing }) => missing),
  };
}
