/** Collects the generated files. `npm run docs` writes them, and a test fails if they are out of date. */
import { scenarioJsonSchema } from '../../run/scenario/json-schema.ts';
import { evidencePage } from '../evidence.ts';
import { pageWithTables } from '../failovers/page.ts';
import { apiPage } from './api.ts';
import { cliPage } from './cli.ts';
import { configurationPage } from './configuration.ts';
import { detectorsPage } from './detectors.ts';
import { errorsPage } from './errors.ts';
import { faultsPage } from './faults.ts';
import { metricsPage } from './metrics.ts';
import { overviewPage } from './overview.ts';
import { protocolsPage } from './protocols.ts';
import { reportersPage } from './reporters.ts';
import { scenarioKeysPage } from './scenario-keys.ts';
import { scenariosPage } from './scenarios.ts';
import { systemsPage } from './systems.ts';
import { thresholdsPage } from './thresholds.ts';
import { traceFormatsPage } from './trace-formats.ts';

/** Returns the content of every generated file, keyed by its path from the repository root. */
export async function referenceFiles(): Promise<Record<string, string>> {
  const pages = await renderReferencePages();
  return {
    'docs/reference.md': overviewPage(pages),
    ...Object.fromEntries(Object.entries(pages).map(([name, text]) => [`docs/reference/${name}`, text])),
    'docs/failovers.md': pageWithTables(),
    'docs/evidence.md': evidencePage(),
    'scenarios/schema.json': `${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`,
  };
}

/** Renders the pages of docs/reference/, keyed by file name, in the order in which the index lists them. */
async function renderReferencePages(): Promise<Record<string, string>> {
  return {
    'cli.md': await cliPage(),
    'scenario-keys.md': scenarioKeysPage(),
    'api.md': apiPage(),
    'configuration.md': configurationPage(),
    'detectors.md': detectorsPage(),
    'systems.md': systemsPage(),
    'faults.md': faultsPage(),
    'protocols.md': protocolsPage(),
    'scenarios.md': scenariosPage(),
    'metrics.md': metricsPage(),
    'thresholds.md': thresholdsPage(),
    'reporters.md': reportersPage(),
    'trace-formats.md': traceFormatsPage(),
    'errors.md': errorsPage(),
  };
}
