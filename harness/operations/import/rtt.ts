import { type ImportFormat, type ImportJob, SIMULATED_SENDER } from './define.ts';
import { forEachLogLine, formatMicros, type LineFieldParser } from './lines.ts';
import { requireProbeCountWithinLimit } from './probes/collector.ts';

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
    const interval = job.interval ?? SIMULATED_SENDER.defaultInterval;
    const perHeartbeat = job.options.conversion === 'one-per-heartbeat';
    if (perHeartbeat) job.warn(`one-per-heartbeat: ${ONE_PER_HEARTBEAT_CAVEAT}`);
    const convert = perHeartbeat ? convertOnePerHeartbeat : convertTimeFaithful;
    return {
      ...SIMULATED_SENDER,
      keepsOrigin: true,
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
  const times: number[] = [];
  let total = 0;
  await eachRoundTrip(job, (time, fields) => {
    times.push(time);
    total += time;
    requireProbeCountWithinLimit(total / interval, fields.where);
  });
  const floor = Float64Array.from(times).sort()[Math.ceil(MIN_DELAY_QUANTILE * times.length - 1e-9) - 1] ?? 0;
  const series = job.probes.of();
  let seq = 0;
  let answered = 0;
  for (const time of times) {
    answered += time;
    for (; seq * interval < answered; seq++) {
      const sent = Math.round(seq * interval);
      series.add({ isLost: false, seq, time: sent, latency: Math.max(floor, answered - sent) });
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
  const series = job.probes.of();
  await eachRoundTrip(job, (latency) => {
    series.add({ isLost: false, seq: series.count, time: Math.round(series.count * interval), latency });
  });
  return `one-per-heartbeat: each time is the delay of one heartbeat, sent every ${formatMicros(interval)}; ${ONE_PER_HEARTBEAT_CAVEAT}`;
}

/** Calls `each` with every round-trip time in the log, in microseconds. */
async function eachRoundTrip(
  { log, options }: ImportJob,
  each: (time: number, fields: LineFieldParser) => void,
): Promise<void> {
  await forEachLogLine(log, (text, fields) => {
    const time = fields.time(text.trim(), options.unit ?? 'ms');
    if (time < 0) throw fields.error(`a round trip cannot take ${formatMicros(time)}`);
    each(time, fields);
  });
}
