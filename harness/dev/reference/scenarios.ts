/** Generates docs/reference/scenarios.md. */
import { getCatalogueItems } from './items.ts';
import { renderDescriptionTable, renderReferencePage } from './markdown.ts';

export function renderScenariosPage(): string {
  return renderReferencePage('Scenarios and suites', [
    'The built-in scenarios, and the suites that group them.',
    'Run a scenario with `flatline run <name>`, and a suite with `flatline run --suite <name>`. To write your own, see the [scenario guide](../scenarios.md) and the [scenario keys](scenario-keys.md).',
    '## Scenarios',
    renderDescriptionTable('scenario', getCatalogueItems('scenarios')),
    '## Suites',
    renderDescriptionTable('suite', getCatalogueItems('suites')),
  ]);
}
