/** Generates docs/reference/thresholds.md. */
import { getCatalogueItems } from './items.ts';
import { inlineCode, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderThresholdsPage(): string {
  return renderReferencePage('Thresholds and targets', [
    'The metrics that you can limit with a threshold in a run, or with a target in `flatline tune`.',
    '## Thresholds',
    'Set thresholds in a scenario or in `flatline.config.ts`, as `"metric{tag:value}": [p(99)|avg] <op> <value> [@confidence]`. The parts in braces and square brackets are optional. For example, `"detection_time{phase:calm}": p(99) < 1s @90%` requires, with 90% confidence, that 99% of the crashes in the phase `calm` are detected within 1 s. A tag restricts the threshold to one `detector` or `phase`. False-positive metrics also take the tag `cause`: `cause:clean` counts only false positives without a pause or a partition. See the [CI guide](../ci.md) for examples.',
    renderLimitTable('thresholds'),
    '## Targets',
    'Pass targets to `flatline tune --target`, as `<metric> [p(99)|avg] <op> <value> [@confidence]`. The parts in square brackets are optional. An example is `"detection_time p(99) < 10s"`.',
    renderLimitTable('targets'),
  ]);
}

function renderLimitTable(kind: 'thresholds' | 'targets'): string {
  return renderMarkdownTable(
    ['metric', 'unit', 'aggregates', 'description'],
    getCatalogueItems(kind).map(({ name, description, facts }) => [
      inlineCode(name),
      facts!['unit']!,
      facts!['of']!,
      description,
    ]),
  );
}
