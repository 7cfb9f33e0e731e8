/**
 * A hook that the growth benchmark preloads with `--import`. When the process exits, the hook writes its CPU
 * time and peak memory to the file that `FLATLINE_USAGE` names.
 */
import { writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  process.on('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const usage = { seconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 };
    writeFileSync(process.env['FLATLINE_USAGE']!, JSON.stringify(usage));
  });
}
