/** Copies the detectors' titles for the standings page, which is too small to import the detectors. */
import { join } from 'node:path';
import { listings } from '../../../detectors/index.ts';
import type { DetectorListing } from '../../../detectors/shared/listing.ts';
import { packageRoot } from '../../base/util/host.ts';

export const TITLES_FILE: string = join(packageRoot(), 'docs/learn/lab/standings/titles.json');

export function listDetectorsByRow(): [string, DetectorListing][] {
  return Object.entries(listings).sort(([, a], [, b]) => a.standings.row - b.standings.row);
}

export function formatTitlesJson(): string {
  const byApproach: Record<string, Record<string, string>> = {};
  for (const [name, { standings }] of listDetectorsByRow()) {
    byApproach[standings.approach] = {
      ...byApproach[standings.approach],
      [name]: standings.title,
      ...(name === 'phi' && { 'phi as published': 'φ accrual, as published' }),
    };
  }
  return `${JSON.stringify(byApproach, null, 2)}\n`;
}
