/** Generates docs/reference/scenarios.md. */
import { itemsOf } from './items.ts';
import { descriptionTable, page } from './markdown.ts';

export function scenariosPage(): string {
  return page('Scenarios and suites', [
    'The built-in scenarios, and the suites that group them.',
    'Run a scenario with `flatline run <name>`, and a suite with `flatline run --suite <name>`. To write your own, see the [scenario guide](../scenarios.md) and the [scenario keys](scenario-keys.md).',
    '## Scenarios',
    descriptionTable('scenario', itemsOf('scenarios')),
    '## Suites',
    descriptionTable('suite', itemsOf('suites')),
  ]);
}
