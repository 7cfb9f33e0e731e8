/** Compares the longest gap that a system's settings tolerate with the gaps in published measurements. */

import {
  buildTable,
  defineNumberColumn,
  defineTextColumn,
  type ReportBlock,
} from '../../../../reports/model.ts';
import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { SettingsAnalysisResult } from '../../../judge/tuning/result.ts';
import type { PublishedSilenceStatistics } from '../../../judge/tuning/yardsticks.ts';

export function buildPublishedGapsTable({
  silence,
  places,
}: NonNullable<SettingsAnalysisResult['yardsticks']>): ReportBlock {
  return buildTable<PublishedSilenceStatistics>(
    places,
    [
      defineTextColumn('environment', ({ where }) => where),
      defineNumberColumn('observed', ({ observed }) =>
        observed ? pluralize(Math.round(observed / HOUR), 'hour') : '–',
      ),
      defineTextColumn('longer gaps', describeLongerGaps),
    ],
    {
      title: `Gaps longer than ${formatDurationCoarse(silence, Math.floor)}:`,
      notes: [
        'gaps include TCP retransmission delays',
        ...new Set(
          places.flatMap(({ source }) =>
            source ? `from ${source.name}, ${source.date}, ${source.licence}` : [],
          ),
        ),
      ],
    },
  );
}

function describeLongerGaps({ atLeast, atMost, longest, stated }: PublishedSilenceStatistics): string {
  if (longest === undefined) return 'unknown: no freely licensed data';
  if (stated !== undefined) return `${atMost === 0 ? 'none' : 'possible'}: ${stated}`;
  if (atMost === 0) return `none (max ${formatDurationCoarse(longest)})`;
  const least = atLeast?.toLocaleString('en');
  const most = atMost?.toLocaleString('en');
  const count = most === undefined ? `at least ${least}` : least === most ? least : `${least} to ${most}`;
  return `${count} (max ${formatDurationCoarse(longest)})`;
}
