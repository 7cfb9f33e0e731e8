/** How reports word some values of the JSON output of `tune`. Programs match on those values, so the values themselves never change. */

const WORDING: ReadonlyMap<string, string> = new Map([
  // slow[].what
  ['stood still', 'stalled'],
  ['stood still, or its clock jumped', 'stalled or had a clock jump'],
  ['waited for its disk', 'stalled on disk I/O'],
  ['took long for requests', 'served requests slowly'],
  ['took longer than max.poll.interval.ms for its messages', 'exceeded max.poll.interval.ms'],
  // histograms[].what
  ['answers', 'responses'],
  // yardsticks.places[].where
  ['Azure updates a host', 'Azure host maintenance'],
]);

/** Any other value, such as one from a custom system, is shown as it is. */
export function wordingOf(value: string): string {
  return WORDING.get(value) ?? value;
}
