/** Generates docs/reference/metrics.md. */
import { itemsOf } from './items.ts';
import { code, page, table } from './markdown.ts';

export function metricsPage(): string {
  return page('Metrics', [
    'Every metric that a run reports, with its unit and definition.',
    'To fail a run on a metric, set a [threshold](thresholds.md). The [results guide](../results.md) explains how to read the values.',
    table(
      ['metric', 'unit', 'better', 'measured per', 'description'],
      itemsOf('metrics').map(({ name, description, facts }) => [
        code(name),
        facts!['unit']!,
        facts!['better']!,
        facts!['scope']!,
        description,
      ]),
    ),
  ]);
}
