/** `npm run pooled-coverage` prints docs/evidence/pooled-rates.md with a new table, and writes it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';
import { withPart } from '../generated-part.ts';
import { DEFAULT_SEED, publish } from '../scripts.ts';
import { measurePooledCoverage, pooledCoverageTable } from './pooled-coverage.ts';

const PAGE = 'evidence/pooled-rates.md';

const table = pooledCoverageTable(await measurePooledCoverage(DEFAULT_SEED));
const page = readFileSync(join(packageRoot(), 'docs', PAGE), 'utf8');
publish(withPart(page, 'npm run pooled-coverage', table), PAGE);
