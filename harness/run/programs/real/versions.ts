/** Compares dotted version numbers, such as `7.2` and `7.2.11`. */

/** Returns whether `version` equals `wanted` or refines it, as `7.2.11` refines `7.2`. */
export function matchesVersionPrefix(version: string | undefined, wanted: string): boolean {
  return version === wanted || version?.startsWith(`${wanted}.`) === true;
}

/**
 * Returns whether `version` is older than `other`. `7.2` is not older than `7.2.11`, because it stands for
 * all 7.2 releases.
 */
export function isOlderVersion(version: string, other: string): boolean {
  const parts = version.split('.').map(Number);
  const otherParts = other.split('.').map(Number);
  const firstDifference = parts.findIndex((part, i) => part !== (otherParts[i] ?? 0));
  return firstDifference !== -1 && parts[firstDifference]! < (otherParts[firstDifference] ?? 0);
}
