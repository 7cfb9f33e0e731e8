/** Some versions of Node.js warn that the module is experimental, which a user can do nothing about. */
export function loadSqliteQuietly(): typeof import('node:sqlite') {
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}
