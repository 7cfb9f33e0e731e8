/** Generates docs/reference/reporters.md. */
import { listRunEventKinds } from '../../../reports/jsonl.ts';
import { getCatalogueItems } from './items.ts';
import { inlineCode, renderDescriptionTable, renderMarkdownTable, renderReferencePage } from './markdown.ts';

export function renderReportersPage(): string {
  return renderReferencePage('Reporters and events', [
    'The output formats that `--reporter` selects, and the events of the `jsonl` reporter.',
    '## Reporters',
    renderDescriptionTable('reporter', getCatalogueItems('reporters')),
    '## Events',
    '`--reporter jsonl` prints one JSON object per line. Every object has the name of its `event` and the ID of the `run`. Later versions may add events, so ignore names that you do not recognize.',
    renderMarkdownTable(
      ['event', 'description', 'fields'],
      listRunEventKinds().map(({ name, what, fields }) => [
        inlineCode(name),
        what,
        fields.map(inlineCode).join(', '),
      ]),
    ),
  ]);
}
