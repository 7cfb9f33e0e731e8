/** Generates docs/reference/trace-formats.md. */
import { getCatalogueItems } from './items.ts';
import { renderDescriptionTable, renderReferencePage } from './markdown.ts';

export function renderTraceFormatsPage(): string {
  return renderReferencePage('Trace formats and models', [
    'The log formats that flatline imports as traces, and the network models that it generates traces from.',
    'The [trace guide](../record.md) shows how to record, import and generate a trace.',
    '## Log formats',
    'Select a format with `flatline trace import --from`.',
    renderDescriptionTable('format', getCatalogueItems('logs')),
    '## Trace models',
    'Select a model with `flatline trace generate --model`.',
    renderDescriptionTable('model', getCatalogueItems('models')),
  ]);
}
