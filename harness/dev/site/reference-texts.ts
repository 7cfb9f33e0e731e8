/**
 * Removes from the site's scripts the texts that only the reference and the command line show: descriptions of
 * parameters, faults and scenario traits, definitions of metrics, meanings of error codes, and citations.
 */
import { relative, sep } from 'node:path';
import type { Plugin } from 'rolldown';
import { packageRoot } from '../../base/util/host.ts';

/** Matches a string in single or double quotes. */
const QUOTED = String.raw`(?:'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*")`;
const matchTextAfter = (prefix: RegExp): RegExp => new RegExp(`(${prefix.source}\\s*)${QUOTED}`, 'gm');

/** Each kind of text, and the files that hold it. */
const REFERENCE_TEXTS: readonly { readonly files: RegExp; readonly text: RegExp }[] = [
  { files: /^(detectors|harness)\//, text: matchTextAfter(/\.describe\(/) },
  { files: /^(detectors|harness\/catalogue\/patterns)\//, text: matchTextAfter(/^ +cite:/) },
  { files: /^harness\/catalogue\/faults\//, text: matchTextAfter(/^ +description:/) },
  { files: /^harness\/judge\/scoring\//, text: matchTextAfter(/^ +definition:/) },
  { files: /^harness\/base\/util\/errors\.ts/, text: matchTextAfter(/\bmeaning:/) },
  { files: /^harness\/base\/scenario-traits\.ts/, text: matchTextAfter(/^ +[\w'-]+:/) },
];

/** Replaces each text with a dash, because some code reads a text's first character. */
function stripReferenceTexts(code: string, id: string): string {
  const path = relative(packageRoot(), id).replaceAll(sep, '/');
  return REFERENCE_TEXTS.filter(({ files }) => files.test(path)).reduce(
    (stripped, { text }) => stripped.replace(text, "$1'-'"),
    code,
  );
}

export const stripReferenceTextsPlugin: Plugin = {
  name: 'without-reference-texts',
  transform: { filter: { id: /\.ts(\?|$)/ }, handler: stripReferenceTexts },
};
