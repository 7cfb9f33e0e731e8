/**
 * Warns if a real system detected crashes much faster than its model, which assumes a host failure that
 * leaves sockets open.
 */

import type { Row } from '../../../base/result/row.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';

/**
 * Returns a warning for each real system that detected crashes at least twice as fast as its model.
 * @param rows The rows of a run that killed real processes, so that their peers saw closed connections.
 */
export function buildClosedSocketWarnings(
  rows: readonly Pick<Row, 'label' | 'modelOf' | 'figures'>[],
): ResultWarning[] {
  return rows.flatMap(({ label, figures: { typical } }): ResultWarning[] => {
    const modelTime = rows.find(({ modelOf }) => modelOf === label)?.figures.typical ?? null;
    if (typical === null || modelTime === null || typical > modelTime / 2) return [];
    const time = formatDurationSpaced(Math.round(modelTime / 100) * 100);
    return [
      {
        id: 'closed-sockets',
        message: `${label} detected crashes through closed connections, but its model needs ${time} to detect a host failure`,
        advice: 'run silent-crash, which leaves connections open',
        candidate: label,
      },
    ];
  });
}
