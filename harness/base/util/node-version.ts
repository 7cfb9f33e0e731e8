/**
 * The oldest supported Node.js version. An older Node.js must be able to load this file to show a clear error,
 * so it has no imports and no recent syntax.
 */
const MIN_NODE_VERSION = '26.15';

export const UPGRADE_NODE_HINT =
  'Install a newer version from https://nodejs.org or with your version manager.';

/** Returns an error message if the Node.js version is too old, or undefined if it is supported. */
export function describeUnsupportedNode(version: string = process.versions.node): string | undefined {
  if (version.localeCompare(MIN_NODE_VERSION, 'en', { numeric: true }) >= 0) return undefined;
  return `flatline needs Node.js ${MIN_NODE_VERSION} or newer, but this is v${version} (${process.execPath}).`;
}
