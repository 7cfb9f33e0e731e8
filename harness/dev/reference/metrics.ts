/** Generates docs/reference/metrics.md. */
import { getCatalogueItems } from './items.ts';
import { inlineCode, renderMarkdownTable, renderReferencePage } from './markdown.ts';

/** Matches the statistic at the end of a metric's name. A threshold names the metric without it. */
const STATISTIC_SUFFIX = /_(p\d+|mean)$/;

export function renderMetricsPage(): string {
  return renderReferencePage('Metrics and thresholds', [
    'Every metric that a run reports, and how to limit it with a threshold or a target. The [results guide](../results.md) explains how to read the values.',
    '## Thresholds',
    'Set thresholds in a scenario or in `flatline.config.ts`, as `"metric{tag:value}": [p(99)|avg] <op> <value> [@confidence]`. The parts in braces and square brackets are optional. For example, `"detection_time{phase:calm}": p(99) < 1s @90%` requires, with 90% confidence, that 99% of the crashes in the phase `calm` are detected within 1 s. See the [CI guide](../ci.md) for more examples.',
    'A tag restricts the threshold to one `detector` or `phase`. False-positive metrics also take the tag `cause`, which is `clean`, `stall` or `partition`. `cause:clean` counts only false positives without a pause or a partition.',
    `A threshold can limit every metric below that is measured per detector. The following take their statistic in the limit, so leave a suffix such as \`_p99\` out of the name: ${listLimits('thresholds', { onlyWithStatistic: true })}.`,
    '## Targets',
    `Pass targets to \`flatline tune --target\`, as \`<metric> [p(99)|avg] <op> <value> [@confidence]\`. An example is \`"detection_time p(99) < 10s"\`. A target can limit ${listLimits('targets', { onlyWithStatistic: false })}.`,
    '## All metrics',
    renderMetricsTable(),
  ]);
}

function listLimits(kind: 'thresholds' | 'targets', options: { onlyWithStatistic: boolean }): string {
  return getCatalogueItems(kind)
    .filter(({ facts }) => facts!['of'] || !options.onlyWithStatistic)
    .map(({ name, facts }) => (facts!['of'] ? `${inlineCode(name)} (${facts!['of']})` : inlineCode(name)))
    .join(', ');
}

function renderMetricsTable(): string {
  assertThresholdsMatchDetectorMetrics();
  return renderMarkdownTable(
    ['metric', 'unit', 'better', 'measured per', 'description'],
    getCatalogueItems('metrics').map(({ name, description, facts }) => [
      inlineCode(name),
      facts!['unit']!,
      facts!['better']!,
      facts!['scope']!,
      description,
    ]),
  );
}

/** Throws unless thresholds cover exactly the metrics that are measured per detector, as the page claims. */
function assertThresholdsMatchDetectorMetrics(): void {
  const thresholds = getCatalogueItems('thresholds').map(({ name }) => name);
  const metrics = getCatalogueItems('metrics')
    .filter(({ facts }) => facts!['scope'] === 'detector')
    .map(({ name }) => name.replace(STATISTIC_SUFFIX, ''));
  const unmatched = [...thresholds, ...metrics].filter(
    (name) => thresholds.includes(name) !== metrics.includes(name),
  );
  if (unmatched.length > 0)
    throw new Error(`metrics.md must say which of these a threshold can limit: ${unmatched.join(', ')}`);
}
