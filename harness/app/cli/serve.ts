/** `flatline report --serve`: serves a report of the finished trials while a run is still in progress. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { constants, setPriority } from 'node:os';
import { extname } from 'node:path';
import { loadReporters } from '../../../reports/index.ts';
import { buildRunReport } from '../../../reports/sections/run.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { isLoopbackHost } from '../../base/util/host.ts';
import { readStoredOverhead } from '../../judge/stored/overhead.ts';
import { readStoredResult } from '../../judge/stored/result.ts';
import { recoverRun } from '../../run/recover.ts';
import { findResultFile } from '../../trace/run-folder.ts';
import { fingerprintRunProgress } from '../../trace/run-traces.ts';
import { checkRunLiveness } from '../../trace/unfinished-runs.ts';

/**
 * The outer page, which polls for updates and shows the report in an iframe. The report cannot poll by
 * itself, because its Content-Security-Policy forbids requests.
 */
const POLLING_PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>flatline</title>
<link rel="icon" href="data:,">
<style>
  :root { color-scheme: light dark }
  body { margin: 0; height: 100vh; display: flex; flex-direction: column; font: 14px system-ui }
  p { margin: 0; padding: 8px 16px }
  p:empty { display: none }
  iframe { border: 0; flex: 1 }
</style>
<p role="status"></p>
<iframe title="Report"></iframe>
<script>
  const [status] = document.getElementsByTagName('p');
  const [frame] = document.getElementsByTagName('iframe');
  let shown;
  async function update() {
    try {
      const { version, note } = await (await fetch('state')).json();
      status.textContent = note;
      if (version === shown) return;
      shown = version;
      const { scrollY = 0, location } = frame.contentWindow;
      frame.onload = () => frame.contentWindow.scrollTo(0, scrollY);
      // with the version, because the browser would not load the same address again
      location.replace('report.html?' + version + location.hash);
    } catch {
      status.textContent = 'flatline report --serve has stopped.';
    }
  }
  update();
  setInterval(update, 2000);
</script>
`;

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.csv': 'text/csv; charset=utf-8',
  '.json': 'application/json',
};

interface ReportState {
  /** A counter that increases whenever the report is rendered again. */
  readonly version: number;
  /** The status line that says why the report is not final. Empty once the run has ended. */
  readonly note: string;
}

/**
 * Serves the report on a free loopback port. The report is rendered again only when the browser polls and
 * there are new results, so the server is idle while no page is open.
 * @param folder The directory of the run.
 */
export async function serveReport(folder: string): Promise<{ url: string; close: () => Promise<void> }> {
  let files: Readonly<Record<string, string>> = {};
  let state: ReportState = {
    version: 0,
    note: 'No trial has finished yet. This page updates automatically.',
  };
  let renderedProgress: string | undefined;
  const update = async (): Promise<ReportState> => {
    const ended = findResultFile(folder, '.') !== undefined;
    const running = !ended && checkRunLiveness(folder) !== 'dead';
    const progress = `${running} ${ended ? 'all' : fingerprintRunProgress(folder)}`;
    if (progress === renderedProgress) return state;
    const stored = ended ? readStoredResult(folder, '.') : await recoverRun(folder, '.', running);
    // There is nothing to recover if the run has just ended. The next poll reads its final result.
    if (!stored) return state;
    // The HTML report links to the CSV and JSON files, so all three are rendered.
    const reporters = await loadReporters(['html', 'csv', 'json']);
    const options = { color: false, width: Number.POSITIVE_INFINITY };
    const report = buildRunReport(stored.result, readStoredOverhead(stored.result, folder));
    const rendered = await Promise.all(reporters.map(async (reporter) => reporter.render(report, options)));
    files = Object.assign({}, ...rendered) as typeof files;
    renderedProgress = progress;
    const note = running ? 'Results so far, from finished trials. This page updates automatically.' : '';
    state = { version: state.version + 1, note };
    return state;
  };
  // Updates run one at a time. An update can fail if the run moves a trial's data while it is being read. The
  // next update then tries again.
  let lastUpdate = Promise.resolve(state);
  const queueUpdate = (): Promise<ReportState> => {
    lastUpdate = lastUpdate.then(update).catch((error: unknown) => {
      if (error instanceof FlatlineError && error.code === 'not-enough-data') return state;
      return { ...state, note: `Cannot read the run yet: ${(error as Error).message}` };
    });
    return lastUpdate;
  };

  const respond = async (path: string | undefined, response: ServerResponse): Promise<void> => {
    if (path === '/') response.setHeader('content-type', 'text/html').end(POLLING_PAGE);
    else if (path === '/state') response.end(JSON.stringify(await queueUpdate()));
    else {
      const [name = ''] = path?.slice(1).split('?') ?? [];
      const content = Object.hasOwn(files, name) ? files[name] : undefined;
      if (content === undefined) response.writeHead(404).end();
      else response.setHeader('content-type', CONTENT_TYPES[extname(name)]!).end(content);
    }
  };
  const server = createServer((request, response) => {
    // Checking the Host header prevents DNS rebinding, by which another site could read the results.
    if (isLoopbackHost(request.headers.host)) void respond(request.url, response);
    else response.writeHead(403).end('open this page as http://127.0.0.1 or http://localhost');
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject).listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/**
 * Lowers the priority of this process, so that scoring does not take CPU time from the nodes of a live run.
 */
export function lowerProcessPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_LOW);
  } catch {
    // The priority cannot be changed on this machine, so the results may be slightly noisier.
  }
}
