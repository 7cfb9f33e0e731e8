/** Generates docs/reference/thresholds.md. */
import { itemsOf } from './items.ts';
import { code, page, table } from './markdown.ts';

export function thresholdsPage(): string {
  return page('Thresholds and targets', [
    'The metrics that you can limit with a threshold in a run, or with a target in `flatline tune`.',
    '## Thresholds',
    'Set thresholds in a scenario or in `flatline.config.ts`, as `"metric{tag:value}": [p(99)|avg] <op> <value> [@confidence]`. A tag restricts the threshold to one `detector` or `phase`. False-positive metrics also take the tag `cause`. See the [CI guide](../ci.md) for examples.',
    limitTable('thresholds'),
    '## Targets',
    'Pass targets to `flatline tune --target`, as `<metric> [p(99)|avg] <op> <value> [@confidence]`.',
    limitTable('targets'),
  ]);
}

function limitTable(kind: 'thresholds' | 'targets'): string {
  return table(
    ['metric', 'unit', 'aggregates', 'description'],
    itemsOf(kind).map(({ name, description, facts }) => [
      code(name),
      facts!['unit']!,
      facts!['of']!,
      description,
    ]),
  );
}
