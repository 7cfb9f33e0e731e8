import { FlatlineError } from '../../base/util/errors.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { forEachLogLine } from './lines.ts';
import { DEFAULT_SENDER_NAME, SHIFTED_CLOCK_DESCRIPTION } from './rows.ts';
import { inferNominalInterval, LostHeartbeatFiller } from './schedule.ts';
import { ExternalRowSorter } from './sort.ts';
import { TimestampConsistencyChecker } from './timestamps.ts';

const COLUMNS = ['seq', 'sent', 'arrived', 'peer', '-'];
/**
 * The column layout of the ten-node PlanetLab heartbeat logs: `<site> <numseq> <timestamp send> <timestamp
 * receive> <hops>`.
 */
const DEFAULT_LAYOUT = ['peer', 'seq', 'sent', 'arrived', '-'];
const DEFAULT_LAYOUT_LINE = /^\d+ \d+ \d{12,} \d{12,} \d+\s*$/;

const planetlab: ImportFormat = {
  description:
    'PlanetLab heartbeat logs, with the columns site, sequence number, send time, arrival time and hops. Times are in ns. For other layouts, set --columns and --unit',
  options: ['columns', 'unit', 'clocks'],
  recognize: (head) => head.length > 0 && head.every((line) => DEFAULT_LAYOUT_LINE.test(line)),
  async read(job) {
    const { log, rows, options, scratch } = job;
    const layout = options.columns ?? DEFAULT_LAYOUT;
    checkLayout(layout, job);
    const unit = options.unit ?? 'ns';
    const unrelatedClocks = options.clocks !== 'shared';
    const seqAt = layout.indexOf('seq');
    const sentAt = layout.indexOf('sent');
    const arrivedAt = layout.indexOf('arrived');
    const peerAt = layout.indexOf('peer');
    const timestamps = new TimestampConsistencyChecker({
      sent: 'sent',
      arrived: 'arrived',
      unrelated: unrelatedClocks,
    });
    const bySeq = new ExternalRowSorter(scratch);
    const defaultPeer = job.peer ?? DEFAULT_SENDER_NAME;
    await forEachLogLine(log, (text, fields) => {
      const record = text.trim().split(/\s+/);
      if (record.length !== layout.length) {
        throw fields.error(`expected ${layout.length} columns (${layout.join(', ')}), not ${record.length}`, {
          fix: 'list the columns of the file with --columns; use - for columns to ignore',
        });
      }
      const seq = fields.seq(record[seqAt]!, 'seq');
      const sent = fields.time(record[sentAt]!, unit, 'sent');
      const at = fields.time(record[arrivedAt]!, unit, 'arrived');
      const peer = rows.peerIndex(peerAt < 0 ? defaultPeer : record[peerAt]!);
      timestamps.heard(fields, peer, seq, sent, at);
      bySeq.push(peer, seq, sent, at);
    });
    // A heartbeat may arrive out of order, so losses are known only after the whole log is read.
    const filler = new LostHeartbeatFiller(job);
    for await (const block of bySeq.blocks())
      for (let i = 0; i < block.length; i += 4)
        filler.heard(block[i]!, block[i + 1]!, block[i + 2]!, block[i + 3]!);
    return {
      interval: inferNominalInterval(job),
      sendTimes: 'stamped',
      startAtZero: true,
      unrelatedClocks,
      clock: unrelatedClocks ? SHIFTED_CLOCK_DESCRIPTION : 'shared by senders and observer',
      method: `columns ${layout.join(' ')} in ${unit}; missing sequence numbers are lost heartbeats, evenly spaced`,
    };
  },
};
export default planetlab;

function checkLayout(layout: readonly string[], { peer }: ImportJob): void {
  const where = 'flag --columns';
  for (const name of layout) {
    if (!COLUMNS.includes(name))
      throw new FlatlineError('unknown-name', `unknown column "${name}"${didYouMean(name, COLUMNS)}`, {
        where,
        fix: `use ${COLUMNS.join(', ')}`,
      });
    if (name !== '-' && layout.indexOf(name) !== layout.lastIndexOf(name))
      throw new FlatlineError('invalid-value', `duplicate column "${name}"`, { where });
  }
  for (const name of ['seq', 'sent', 'arrived'])
    if (!layout.includes(name))
      throw new FlatlineError('missing-value', `missing column "${name}"`, {
        where,
        fix: 'for example --columns "seq,sent,arrived"',
      });
  if (peer !== undefined && layout.includes('peer'))
    throw new FlatlineError('unsupported', 'the log already names its senders', {
      where: 'flag --peer',
      fix: 'remove --peer, or replace peer with - in --columns',
    });
}
