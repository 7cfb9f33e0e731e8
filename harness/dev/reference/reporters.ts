/** Generates docs/reference/reporters.md. */
import { listRunEventKinds } from '../../../reports/jsonl.ts';
import { itemsOf } from './items.ts';
import { code, descriptionTable, page, table } from './markdown.ts';

export function reportersPage(): string {
  return page('Reporters and events', [
    'The output formats that `--reporter` selects, and the events of the `jsonl` reporter.',
    '## Reporters',
    descriptionTable('reporter', itemsOf('reporters')),
    '## Events',
    '`--reporter jsonl` prints one JSON object per line. Every object has the name of its `event` and the ID of the `run`. Later versions may add events, so ignore names that you do not recognize.',
    table(
      ['event', 'description', 'fields'],
      listRunEventKinds().map(({ name, what, fields }) => [code(name), what, fields.map(code).join(', ')]),
    ),
  ]);
}
