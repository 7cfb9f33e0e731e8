/** Suggests the name that the user probably meant, for "did you mean" messages. */

/** The known name that is closest to a misspelt one, or undefined if none is similar. One that was not typed to its end is the likeliest. */
export function nearest(name: string, known: Iterable<string>): string | undefined {
  const names = [...known];
  const begun = names.filter((one) => one.toLowerCase().startsWith(name.toLowerCase()));
  if (name.length > 1 && begun.length === 1) return begun[0];
  let best: string | undefined;
  let bestDistance = Math.max(2, Math.floor(name.length / 3)) + 1;
  for (const candidate of names) {
    // each missing letter is an edit
    if (Math.abs(candidate.length - name.length) >= bestDistance) continue;
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    // two edits turn many longer words into a two-letter name, such as "rate" into "at"
    if (distance === 2 && candidate.length <= 2 && name.length > 2) continue;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** `; did you mean "crash"?`, or an empty text if no name is similar. */
export function didYouMean(name: string, known: Iterable<string>): string {
  const near = nearest(name, known);
  return near === undefined ? '' : `; did you mean "${near}"?`;
}

/** Levenshtein distance, one row at a time. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      next[j] = Math.min(row[j]! + 1, next[j - 1]! + 1, substitution);
    }
    row = next;
  }
  return row[b.length]!;
}
