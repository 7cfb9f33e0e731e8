/** Serializes the standings as JSON and CSV. */
import { stringify } from 'csv-stringify/sync';
import type { Standings } from './data.ts';

/**
 * Formats the standings as sorted JSON with one point or configuration per line, so that a diff shows what
 * changed.
 */
export function formatStandingsJson({ results, systems, suite, ...about }: Standings): string {
  const order = ({ network, candidate }: Standings['results'][number]): string => `${network} ${candidate}`;
  const sorted = results.toSorted((a, b) => (order(a) < order(b) ? -1 : 1));
  const lines = sorted.map(({ points, ...result }) => {
    const rows = points.map((point) => `  ${JSON.stringify(point)}`);
    return `${JSON.stringify(result).slice(0, -1)},"points":[\n${rows.join(',\n')}]}`;
  });
  const listed = Object.entries(systems).map(
    ([name, system]) => `${JSON.stringify(name)}:${JSON.stringify(system)}`,
  );
  const settings = suite.settings.map((configuration) => JSON.stringify(configuration));
  return `${JSON.stringify(about).slice(0, -1)},
"systems":{
${listed.sort().join(',\n')}},
"results":[
${lines.join(',\n')}],
"suite":{"scenarios":${JSON.stringify(suite.scenarios)},"settings":[
${settings.join(',\n')}]}}
`;
}

const COLUMNS = ['settings', 'p50_ms', 'p99_ms', 'false_positives', 'per_day', 'per_day_low', 'per_day_high'];

export function formatStandingsCsv({ results }: Standings): string {
  const rows = results.flatMap(({ network, candidate, points }) =>
    points.map((point) => [network, candidate, ...point]),
  );
  return stringify([['network', 'candidate', ...COLUMNS], ...rows]);
}
