/** What an old Node gets instead of a stack trace. It must be able to load this file, so there are no imports and no new syntax. */
const FIRST = [22, 18] as const;

export const NEWER_NODE = 'Install a newer version from https://nodejs.org or with your version manager.';

/** Undefined if this Node is new enough. */
export function oldNode(version: string = process.versions.node): string | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > FIRST[0] || (major === FIRST[0] && minor >= FIRST[1])) return undefined;
  return `flatline needs Node.js ${FIRST.join('.')} or newer, but this is v${version} (${process.execPath}).`;
}
