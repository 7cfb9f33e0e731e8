import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportFormat } from './define.ts';
import { forEachLogLine } from './lines.ts';
import { DEFAULT_SENDER_NAME } from './rows.ts';

const DEFAULT_INTERVAL_MS = 100;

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
    const { log, rows } = job;
    const interval = job.interval ?? DEFAULT_INTERVAL_MS;
    const peer = rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
    let slot = 0;
    let last = Number.NEGATIVE_INFINITY;
    await forEachLogLine(log, (text, fields) => {
      const at = fields.time(text.trim(), 'ms');
      if (at < last) throw fields.outOfOrder(last, at, 'sort the lines with sort -n');
      last = at;
      // Each opportunity delivers the oldest queued heartbeat, and is wasted if none is queued.
      const sent = Math.round(1000 * slot * interval);
      if (sent <= at) rows.heard(peer, slot++, sent, at);
    });
    if (slot === 0)
      throw new FlatlineError('not-enough-data', 'the log has no deliveries', { where: log.file });
    return {
      interval,
      assumesInterval: true,
      sendTimes: 'scheduled',
      clock: 'shared by sender and observer',
      method: `a heartbeat is sent every ${interval} ms and takes the first free delivery, with no other traffic on the link`,
    };
  },
};
export default delivery;
