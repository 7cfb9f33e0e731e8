/** Imports the output of ping: one run, or the runs that cron or a shell loop appended to a file. */
import { FlatlineError } from '../../../base/util/errors.ts';
import type { ImportFormat, ImportJob } from '../define.ts';
import { forEachLogLine } from '../lines.ts';
import { isUnmistakablePingLine, parsePingTargetHost, parseUnixPingLine } from './lines.ts';
import { addPingRuns, DEFAULT_PING_INTERVAL_MS } from './probes.ts';
import { PingRunCollector } from './runs.ts';
import { UnixPingReader } from './unix.ts';
import { isWindowsPingLog, WINDOWS_TIMED_OUT_REQUEST_MS, WindowsPingReader } from './windows.ts';

/** A log is recognized by this many lines, which leaves room for a script's own lines and for an outage. */
const MAX_RECOGNITION_LINES = 50;

const ping: ImportFormat = {
  description:
    'output of ping on any system and in any language: one run, or repeated runs for any number of hosts, with times on their lines or between them',
  options: [],
  recognize(head) {
    const isPingLine = (line: string): boolean =>
      isUnmistakablePingLine(line) || parseUnixPingLine(line).kind === 'header';
    return (
      parsePingTargetHost(head[0] ?? '') !== undefined ||
      head.slice(0, MAX_RECOGNITION_LINES).some(isPingLine) ||
      isWindowsPingLog(head)
    );
  },
  async read(job) {
    const runs = new PingRunCollector(job);
    job.unused.describeFix = () => 'keep only the lines of ping and their times, for example with grep';
    if (!isWindowsPingLog(job.log.head)) {
      await readUnixPing(job, runs);
      return addPingRuns(job, runs);
    }
    const reader = new WindowsPingReader(job, runs, job.interval ?? DEFAULT_PING_INTERVAL_MS);
    // Windows writes its messages in the local code page.
    await forEachLogLine(job.log, reader.addLine.bind(reader), { decoding: 'lenient' });
    runs.end();
    requireReplies(job, runs);
    const description = addPingRuns(job, runs);
    if (!reader.countsWaits) return description;
    const wait = `one that timed out takes ${WINDOWS_TIMED_OUT_REQUEST_MS} ms, as is usual on Windows`;
    return { ...description, method: `${description.method}; ${wait}` };
  },
};
export default ping;

async function readUnixPing(job: ImportJob, runs: PingRunCollector): Promise<void> {
  const reader = new UnixPingReader(job, runs);
  await forEachLogLine(job.log, reader.addLine.bind(reader));
  runs.end();
  const { untimed } = reader;
  requireReplies(job, runs, untimed > 0 ? 'run ping without -s, or with at least -s 16' : undefined);
  if (untimed > 0)
    job.warn(`${untimed} replies have no round-trip time, so each uses the time of the previous reply`);
}

/** The summary of a single run says nothing about gaps, but the summaries of repeated runs do. */
function requireReplies({ log }: ImportJob, { runs }: PingRunCollector, fix?: string): void {
  const hasSummaries = runs.length > 1 && runs.some(({ summary }) => (summary?.received ?? 0) > 0);
  if (hasSummaries || runs.some(({ replies }) => replies > 0)) return;
  throw new FlatlineError('not-enough-data', 'the log has no replies with a round-trip time', {
    where: log.file,
    fix,
  });
}
