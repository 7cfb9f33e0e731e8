import { FlatlineError } from '../../base/util/errors.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { forEachLogLine, formatMicros, type LineFieldParser } from './lines.ts';
import { DEFAULT_SENDER_NAME } from './rows.ts';
import { QuantileSampler } from './sample.ts';
import { assertWithinHeartbeatLimit } from './schedule.ts';
import { DiskBackedNumberList } from './scratch.ts';

const DEFAULT_INTERVAL_MS = 100;
/**
 * This quantile of the round trips is the minimum delay of a heartbeat with `--conversion time-faithful`. The
 * value is a judgement call.
 */
const MIN_DELAY_QUANTILE = 0.05;
const ONE_PER_HEARTBEAT_CAVEAT =
  'every outage becomes a single late heartbeat, so false positives are underestimated';

const rtt: ImportFormat = {
  description:
    'one round-trip time per line (set the unit with --unit), from a client that waited for each response before sending the next request',
  options: ['unit', 'conversion'],
  recognize: () => false,
  async read(job) {
    const interval = job.interval ?? DEFAULT_INTERVAL_MS;
    const perHeartbeat = job.options.conversion === 'one-per-heartbeat';
    if (perHeartbeat) job.warn(`one-per-heartbeat: ${ONE_PER_HEARTBEAT_CAVEAT}`);
    const convert = perHeartbeat ? convertOnePerHeartbeat : convertTimeFaithful;
    return {
      interval,
      assumesInterval: true,
      sendTimes: 'scheduled',
      clock: 'the client’s clock; delays are round trips',
      method: await convert(job, 1000 * interval),
    };
  },
};
export default rtt;

/**
 * Delivers each scheduled heartbeat with the next response. This preserves the length of outages, but
 * compresses ordinary jitter.
 * @param interval The heartbeat interval in microseconds.
 */
async function convertTimeFaithful(job: ImportJob, interval: number): Promise<string> {
  const times = new DiskBackedNumberList(job.scratch);
  const sample = new QuantileSampler();
  let total = 0;
  await eachRoundTrip(job, (time, fields) => {
    times.push(time);
    sample.push(time);
    total += time;
    assertWithinHeartbeatLimit(fields, total, interval);
  });
  const floor = sample.quantile(MIN_DELAY_QUANTILE);
  const peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  let slot = 0;
  let answered = 0;
  for await (const block of times.forwards()) {
    for (const time of block) {
      answered += time;
      for (; slot * interval < answered; slot++) {
        const sent = Math.round(slot * interval);
        job.rows.heard(peer, slot, sent, Math.max(sent + floor, answered));
      }
    }
  }
  return `time-faithful: a heartbeat is sent every ${formatMicros(interval)} and arrives with the next response, after at least ${formatMicros(floor)} (the 5th percentile)`;
}

/**
 * Uses each round trip as the delay of one heartbeat. This preserves the distribution of delays, but shortens
 * outages.
 * @param interval The heartbeat interval in microseconds.
 */
async function convertOnePerHeartbeat(job: ImportJob, interval: number): Promise<string> {
  const peer = job.rows.peerIndex(job.peer ?? DEFAULT_SENDER_NAME);
  let slot = 0;
  await eachRoundTrip(job, (time) => {
    const sent = Math.round(slot * interval);
    job.rows.heard(peer, slot++, sent, sent + time);
  });
  return `one-per-heartbeat: each time is the delay of one heartbeat, sent every ${formatMicros(interval)}; ${ONE_PER_HEARTBEAT_CAVEAT}`;
}

/** Calls `each` with every round-trip time in the log, in microseconds. */
async function eachRoundTrip(
  { log, options }: ImportJob,
  each: (time: number, fields: LineFieldParser) => void,
): Promise<void> {
  let empty = true;
  await forEachLogLine(log, (text, fields) => {
    const time = fields.time(text.trim(), options.unit ?? 'ms');
    if (time < 0) throw fields.error(`a round trip cannot take ${formatMicros(time)}`);
    empty = false;
    each(time, fields);
  });
  if (empty) throw new FlatlineError('not-enough-data', 'the log has no round trips', { where: log.file });
}
