/** Text helpers for the standings page: number formatting and HTML escaping. */

export const escapeStandingsHtml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

/** Formats a rate with at most three significant digits, as in "0.04", "5.1", "143" or "2,670". */
export function formatStandingsRate(value: number): string {
  if (value === 0) return '0';
  if (value < 0.01) return '<0.01';
  if (value < 0.1) return value.toFixed(2);
  if (value < 9.95) return value.toFixed(1);
  return Number(value.toPrecision(3)).toLocaleString('en');
}
