/** Why a real system can be much faster than its model, which describes a machine that falls silent. */
import type { Row, Warning } from '../../../base/result.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';

/** @param rows of a run that killed real processes, so that their peers saw closed connections */
export function noticedSockets(rows: readonly Pick<Row, 'label' | 'modelOf' | 'figures'>[]): Warning[] {
  return rows.flatMap(({ label, figures: { typical } }): Warning[] => {
    const silent = rows.find(({ modelOf }) => modelOf === label)?.figures.typical ?? null;
    if (typical === null || silent === null || typical > silent / 2) return [];
    const time = formatDurationAbbreviated(Math.round(silent / 100) * 100);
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
