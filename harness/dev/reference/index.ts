/** Collects the generated files. `npm run docs` writes them, and a test fails if they are out of date. */
import { scenarioJsonSchema } from '../../run/scenario/json-schema.ts';
import { renderFailoversPage } from '../failovers/page.ts';
import { renderApiPage } from './api.ts';
import { renderCliPage } from './cli.ts';
import { renderConfigFilePage } from './configuration.ts';
import { renderDetectorsPage } from './detectors.ts';
import { renderErrorCodesPage } from './errors.ts';
import { renderFaultsPage } from './faults.ts';
import { renderMetricsPage } from './metrics.ts';
import { renderModelEvidencePage } from './model-evidence.ts';
import { renderReferenceIndexPage } from './overview.ts';
import { renderProtocolsPage } from './protocols.ts';
import { renderReportersPage } from './reporters.ts';
import { renderScenarioKeysPage } from './scenario-keys.ts';
import { renderScenariosPage } from './scenarios.ts';
import { renderSystemsPage } from './systems.ts';
import { renderTraceFormatsPage } from './trace-formats.ts';

/** Returns the content of every generated file, keyed by its path from the repository root. */
export async function generateReferenceFiles(): Promise<Record<string, string>> {
  const pages = await renderReferencePages();
  return {
    'docs/reference.md': renderReferenceIndexPage(pages),
    ...Object.fromEntries(Object.entries(pages).map(([name, text]) => [`docs/reference/${name}`, text])),
    'docs/evidence/models.md': renderModelEvidencePage(),
    'docs/failovers.md': renderFailoversPage(),
    'scenarios/schema.json': `${JSON.stringify(scenarioJsonSchema(), null, 2)}\n`,
  };
}

/** Renders the pages of docs/reference/, keyed by file name. */
async function renderReferencePages(): Promise<Record<string, string>> {
  return {
    'cli.md': await renderCliPage(),
    'scenario-keys.md': renderScenarioKeysPage(),
    'api.md': renderApiPage(),
    'configuration.md': renderConfigFilePage(),
    'detectors.md': renderDetectorsPage(),
    'systems.md': renderSystemsPage(),
    'faults.md': renderFaultsPage(),
    'protocols.md': renderProtocolsPage(),
    'scenarios.md': renderScenariosPage(),
    'metrics.md': renderMetricsPage(),
    'reporters.md': renderReportersPage(),
    'trace-formats.md': renderTraceFormatsPage(),
    'errors.md': renderErrorCodesPage(),
  };
}
