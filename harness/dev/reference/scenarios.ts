/** Generates docs/reference/scenarios.md. */

import { capitalizeFirstLetter } from '../../../reports/wording/text.ts';
import { SCENARIO_GROUPS } from '../../app/cli/catalogue.ts';
import { getCatalogueItems } from './items.ts';
import { renderDescriptionTable, renderReferencePage } from './markdown.ts';

export function renderScenariosPage(): string {
  return renderReferencePage('Scenarios and suites', [
    'The built-in scenarios, and the suites that group them.',
    'Run a scenario with `flatline run <name>`, and a suite with `flatline run --suite <name>`. `flatline explain scenario:<name>` prints its file. To write your own, see the [scenario guide](../scenarios.md) and the [scenario keys](scenario-keys.md).',
    '## Scenarios',
    ...Object.values(SCENARIO_GROUPS).flatMap((group) => [
      `### ${capitalizeFirstLetter(group)}`,
      renderDescriptionTable(
        'scenario',
        getCatalogueItems('scenarios').filter((item) => item.group === group),
      ),
    ]),
    '## Suites',
    renderDescriptionTable('suite', getCatalogueItems('suites')),
  ]);
}
