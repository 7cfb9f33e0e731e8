/** An observer in Rapid probes at a fixed rate, and looks at its failures before each probe (PingPongFailureDetector.java). */
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';

const FAILURE_THRESHOLD = 10;
const PROBE_TIMEOUT_MS = 1000;

export default [
  {
    models: ['rapid'],
    start(world, values) {
      const { observer, suspect } = world;
      let failures = 0;
      observer.every(values['failureDetectorIntervalInMs']!, () => {
        if (failures >= FAILURE_THRESHOLD) return suspect();
        // The deadline starts just after the tick, so it also ends just after one.
        const deadline = observer.after(PROBE_TIMEOUT_MS + 1, () => failures++);
        sendPing(world, deadline.cancel);
      });
    },
  },
] satisfies SystemTimers[];
