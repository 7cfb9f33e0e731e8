/** Generates docs/reference/metrics.md. */
import { getCatalogueItems } from './items.ts';
import { inlineCode, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderMetricsPage(): string {
  return renderReferencePage('Metrics', [
    'Every metric that a run reports, with its unit and definition.',
    'To fail a run on a metric, set a [threshold](thresholds.md). The [results guide](../results.md) explains how to read the values.',
    renderMarkdownTable(
      ['metric', 'unit', 'better', 'measured per', 'description'],
      getCatalogueItems('metrics').map(({ name, description, facts }) => [
        inlineCode(name),
        facts!['unit']!,
        facts!['better']!,
        facts!['scope']!,
        description,
      ]),
    ),
  ]);
}
