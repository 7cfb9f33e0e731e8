/** The TCP keepalive that Go enables on every connection that a listener accepts. It finds a dead host, but no hang. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemConditions, SystemDetectorModel } from './define.ts';
import { describeIdleConditions } from './idle-ping.ts';

/** The defaults of Go's net package (dial.go). */
export const GO_KEEPALIVE = { idle: 15_000, interval: 15_000, probes: 9 };

/**
 * Returns the time from the last packet until Linux closes the connection. A user timeout replaces the number of
 * probes, and is looked at whenever the next probe is due (tcp_timer.c, tcp_keepalive_timer).
 */
export function findKeepaliveTimeout(idle: Ms, userTimeout?: Ms): Ms {
  const { interval, probes } = GO_KEEPALIVE;
  return (
    idle +
    interval * (userTimeout === undefined ? probes : Math.max(1, Math.ceil((userTimeout - idle) / interval)))
  );
}

/**
 * Returns the states of a Go server that pings idle clients.
 * @param keepalive returns the idle time before the kernel's first probe, and the result of `findKeepaliveTimeout`
 */
export function describeKeepaliveConditions<Values>(
  pings: (values: Values) => SystemDetectorModel,
  keepalive: (values: Values) => { readonly idle: Ms; readonly timeout: Ms },
): SystemConditions<Values> {
  const modelUnreachableHost = (values: Values): SystemDetectorModel => {
    const { idle, timeout } = keepalive(values);
    const own = pings(values);
    // An unacknowledged ping stops the kernel's probes.
    if (own.interval < timeout) return own;
    return {
      interval: idle,
      // No probe is retransmitted.
      transport: 'oneshot',
      deadlineFrom: 'arrival',
      waits: 'fixed-delay',
      use: 'fixed',
      with: { timeout },
    };
  };
  const { assumed, others } = describeIdleConditions(pings);
  return {
    assumed: `${assumed}, and the client hangs, but its host responds`,
    others: [
      ...others,
      { when: 'the client’s host is unreachable', isOutage: true, model: modelUnreachableHost },
    ],
  };
}
