/**
 * The script behind `npm run pooled-coverage`. It regenerates the table in docs/evidence/pooled-rates.md, and
 * prints the page.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import { replaceGeneratedSection } from '../generated-part.ts';
import { PUBLISHED_RESULTS_SEED, printAndSavePage } from '../scripts.ts';
import { measurePooledCoverage, renderPooledCoverageTable } from './pooled-coverage.ts';

const PAGE = 'evidence/pooled-rates.md';

const table = renderPooledCoverageTable(await measurePooledCoverage(PUBLISHED_RESULTS_SEED));
const page = readFileSync(join(packageRoot(), 'docs', PAGE), 'utf8');
printAndSavePage(replaceGeneratedSection(page, 'npm run pooled-coverage', table), PAGE);
