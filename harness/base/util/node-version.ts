/**
 * The oldest supported Node.js version. An older Node.js must be able to load this file to show a clear error,
 * so it has no imports and no recent syntax.
 */
const MIN_NODE_VERSION = [22, 18] as const;

export const UPGRADE_NODE_HINT =
  'Install a newer version from https://nodejs.org or with your version manager.';

/** Returns an error message if the Node.js version is too old, or undefined if it is supported. */
export function describeUnsupportedNode(version: string = process.versions.node): string | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > MIN_NODE_VERSION[0] || (major === MIN_NODE_VERSION[0] && minor >= MIN_NODE_VERSION[1]))
    return undefined;
  return `flatline needs Node.js ${MIN_NODE_VERSION.join('.')} or newer, but this is v${version} (${process.execPath}).`;
}
