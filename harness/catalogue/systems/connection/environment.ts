/** Finds the environment of a connection system in its source, because its imports already depend on it. */
import {
  findExportedValue,
  getConstantString,
  parseSourceFile,
  requireRolldown,
} from '../../../base/util/loading/syntax.ts';

export function declaresBrowserEnvironment(file: string): boolean {
  return getConstantString(findExportedValue(parseSourceFile(file), 'environment')) === 'browser';
}

/** Throws if a file asks for a browser in a way that shows only once it has been imported into Node.js. */
export function assertEnvironmentDeclared(file: string, exports: Readonly<Record<string, unknown>>): void {
  if (exports['environment'] !== 'browser' || declaresBrowserEnvironment(file)) return;
  // A missing parser is not the file's fault, and has its own error.
  requireRolldown('parseAst');
  throw Object.assign(new TypeError('its environment must be readable before its imports are loaded'), {
    fix: "write it in this file, as an ES module: export const environment = 'browser'",
  });
}
