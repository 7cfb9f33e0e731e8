/** Suggests the name that the user probably meant, for "did you mean" messages. */
import { distance as editDistance } from 'fastest-levenshtein';

/**
 * Returns the known name that is closest to a misspelt name, or undefined if none is similar. A unique prefix
 * match takes precedence over edit distance.
 */
export function findClosestName(name: string, known: Iterable<string>): string | undefined {
  const names = [...known];
  const prefixMatches = names.filter((candidate) => candidate.toLowerCase().startsWith(name.toLowerCase()));
  if (name.length > 1 && prefixMatches.length === 1) return prefixMatches[0];
  let best: string | undefined;
  let bestDistance = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of names) {
    // The edit distance is at least the difference in length.
    if (Math.abs(candidate.length - name.length) >= bestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    // Skip far-fetched suggestions of very short names. For example, "rate" is only two edits away from "at".
    if (distance === 2 && candidate.length <= 2 && name.length > 2) continue;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns a message suffix such as `; did you mean "crash"?`, or an empty string if no name is similar. */
export function didYouMean(name: string, known: Iterable<string>): string {
  const near = findClosestName(name, known);
  return near === undefined ? '' : `; did you mean "${near}"?`;
}
