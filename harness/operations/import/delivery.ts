import { type ImportFormat, SIMULATED_SENDER } from './define.ts';
import { forEachLogLine } from './lines.ts';

/**
 * Imports the packet delivery opportunities that the mahimahi emulator replays (Winstein, Sivaraman and
 * Balakrishnan, NSDI 2013).
 */
const delivery: ImportFormat = {
  description:
    'a trace for the mahimahi network emulator: each line is a time, in ms, at which the link can deliver a packet',
  options: [],
  recognize: () => false,
  async read(job) {
    const interval = job.interval ?? SIMULATED_SENDER.defaultInterval;
    const series = job.probes.of();
    let slot = 0;
    let last = Number.NEGATIVE_INFINITY;
    await forEachLogLine(job.log, (text, fields) => {
      const at = fields.time(text.trim(), 'ms');
      if (at < last) throw fields.outOfOrder(last, at, 'sort the lines with sort -n');
      last = at;
      // Each opportunity delivers the oldest queued heartbeat, and is wasted if none is queued.
      const sent = Math.round(1000 * slot * interval);
      if (sent <= at) series.add({ isLost: false, seq: slot++, time: sent, latency: at - sent });
    });
    return {
      ...SIMULATED_SENDER,
      keepsOrigin: true,
      clock: 'shared by sender and observer',
      method: `a heartbeat is sent every ${interval} ms and takes the first free delivery, with no other traffic on the link`,
    };
  },
};
export default delivery;
