/** The Mesos master counts a timeout if its last ping is unanswered when the next is due (master.cpp, SlaveObserver). */
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';

export default [
  {
    models: ['mesos'],
    start(world, values) {
      const { observer, suspect } = world;
      let awaitsPong = false;
      let timeouts = 0;
      observer.every(values['agent_ping_timeout']!, () => {
        if (awaitsPong) timeouts++;
        if (timeouts >= values['max_agent_ping_timeouts']!) suspect();
        awaitsPong = true;
        sendPing(world, () => {
          awaitsPong = false;
          timeouts = 0;
        });
      });
    },
  },
] satisfies SystemTimers[];
