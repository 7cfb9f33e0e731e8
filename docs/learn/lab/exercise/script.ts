/**
 * Wraps the reader's detector file in a function that a worker can run. Every line keeps its number, so that
 * errors point to the right line in the editor.
 */
export function wrapReaderFileForWorker(file: string): string {
  const body = file
    .replace(/^import (\{[^}]*\}) from ['"]flatline['"]/gm, 'const $1 = flatline')
    .replace(/^export default\b/m, 'exported.default =')
    // Browsers cannot run TypeScript, so blank out the types. The exercises only annotate variable
    // declarations.
    .replace(/(?<=\b(?:let|const) \w+):[^=;\n]+/g, (type) => ' '.repeat(type.length));
  return `function readerFile(flatline, exported) {'use strict';${body}\n}\nvar readerLines = ${countSourceLines(file)};\n`;
}

export const countSourceLines = (file: string): number => file.split('\n').length;
