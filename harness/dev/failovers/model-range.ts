/** Holds the detection times of real systems to the range that their models print. */
import type { Ms } from '../../base/model/cluster.ts';
import type { Failover } from '../../base/result/failovers.ts';
import type { ModelFigures } from '../../catalogue/systems/model/figures.ts';

/** A real node needs time to run a timer and to log, and models are promised to within this fraction. */
const MARGIN = 0.1;

/** Something other than the failure detector that moves a system's detection time out of its model's range. */
export interface Exemption {
  readonly system: string;
  readonly side: 'early' | 'late';
  /** The faults that it affects. */
  readonly kinds: readonly Failover['kind'][];
  readonly cause: string;
}

const CLOSED_SOCKET = 'the sockets of a killed process close';

export const EXEMPTIONS: readonly Exemption[] = [
  { system: 'mongodb', side: 'early', kinds: ['killed'], cause: CLOSED_SOCKET },
  { system: 'nats:route', side: 'early', kinds: ['killed'], cause: CLOSED_SOCKET },
  { system: 'rabbitmq:nodes', side: 'early', kinds: ['killed'], cause: CLOSED_SOCKET },
  { system: 'zookeeper', side: 'early', kinds: ['killed'], cause: CLOSED_SOCKET },
  {
    system: 'nats:route',
    side: 'early',
    kinds: ['silent', 'isolated'],
    cause: 'a busy route closes at its write deadline',
  },
  {
    system: 'kafka:broker',
    side: 'late',
    kinds: ['killed', 'silent', 'paused'],
    cause: 'if the node was the controller, an election restarts every session',
  },
  {
    system: 'patroni',
    side: 'late',
    kinds: ['killed', 'silent', 'isolated', 'paused'],
    cause: 'if the node led etcd, an election renews every lease',
  },
];

/** Returns on which side of the model's range a detection time lies. A node that was never suspected is late. */
export function findSideOfRange(
  noticed: Ms | undefined,
  { toleratedPause, worstDetection, atMost }: ModelFigures,
): Exemption['side'] | 'within' {
  if (noticed === undefined || noticed > (1 + MARGIN) * worstDetection) return 'late';
  return noticed < (1 - MARGIN) * (atMost?.pause ?? toleratedPause) ? 'early' : 'within';
}

export function findExemption(
  system: string,
  kind: Failover['kind'],
  side: Exemption['side'] | 'within',
): Exemption | undefined {
  return EXEMPTIONS.find(
    (entry) => entry.system === system && entry.side === side && entry.kinds.includes(kind),
  );
}
