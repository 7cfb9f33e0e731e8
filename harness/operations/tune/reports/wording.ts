/**
 * Display text for some string values in the JSON output of `tune`. Programs match on those values, so only
 * their display text may change.
 */

const DISPLAY_TEXTS: ReadonlyMap<string, string> = new Map([
  // Values of `slow[].what`.
  ['stood still', 'stalled'],
  ['stood still, or its clock jumped', 'stalled or had a clock jump'],
  ['waited for its disk', 'stalled on disk I/O'],
  ['took long for requests', 'served requests slowly'],
  ['took longer than max.poll.interval.ms for its messages', 'exceeded max.poll.interval.ms'],
  // Values of `histograms[].what`.
  ['answers', 'responses'],
  // Values of `yardsticks.places[].where`.
  ['Azure updates a host', 'Azure host maintenance'],
]);

/**
 * Returns the display text for a value from the JSON output. Unknown values, such as those of a custom
 * system, are returned unchanged.
 */
export function toDisplayText(value: string): string {
  return DISPLAY_TEXTS.get(value) ?? value;
}
