/** Generates docs/reference/trace-formats.md. */
import { itemsOf } from './items.ts';
import { descriptionTable, page } from './markdown.ts';

export function traceFormatsPage(): string {
  return page('Trace formats and models', [
    'The log formats that flatline imports as traces, and the network models that it generates traces from.',
    'The [trace guide](../record.md) shows how to record, import and generate a trace.',
    '## Log formats',
    'Select a format with `flatline trace import --from`.',
    descriptionTable('format', itemsOf('logs')),
    '## Trace models',
    'Select a model with `flatline trace generate --model`.',
    descriptionTable('model', itemsOf('models')),
  ]);
}
