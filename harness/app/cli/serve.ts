/** `flatline report --serve`: a page that shows the finished trials of a run while it goes on. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { constants, setPriority } from 'node:os';
import { extname } from 'node:path';
import { findReporters } from '../../../reports/index.ts';
import { runReport } from '../../../reports/sections/run.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { isLocal, isRunning } from '../../base/util/host.ts';
import { readOverhead } from '../../judge/stored/overhead.ts';
import { readResult } from '../../judge/stored/result.ts';
import { recoverRun } from '../../run/recover.ts';
import { findResult, readManifest } from '../../trace/run-folder.ts';
import { recordedSoFar } from '../../trace/run-traces.ts';

/** The report as a page of its own, because its Content-Security-Policy allows no requests. */
const PAGE = `<!doctype html>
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

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.csv': 'text/csv; charset=utf-8',
  '.json': 'application/json',
};

interface State {
  /** Changes with the report. */
  readonly version: number;
  /** Why the report is not final. */
  readonly note: string;
}

/**
 * Serves the report on a free port of the loopback interface. It is written again when the browser asks and there is more to show, so
 * nothing happens while nobody looks.
 * @param folder of the run
 */
export async function serveReport(folder: string): Promise<{ url: string; close: () => Promise<void> }> {
  let files: Readonly<Record<string, string>> = {};
  let state: State = { version: 0, note: 'No trial has finished yet. This page updates automatically.' };
  let seen: string | undefined;
  const update = async (): Promise<State> => {
    const ended = findResult(folder, '.') !== undefined;
    const running = !ended && isRunning(readManifest(folder).pid);
    const recorded = `${running} ${ended ? 'all' : recordedSoFar(folder)}`;
    if (recorded === seen) return state;
    const found = ended ? readResult(folder, '.') : await recoverRun(folder, '.', running);
    // the run has ended in the meantime
    if (!found) return state;
    // the report links to the others
    const reporters = await findReporters(['html', 'csv', 'json']);
    const options = { color: false, width: Number.POSITIVE_INFINITY };
    const report = runReport(found.result, readOverhead(found.result, folder));
    const written = await Promise.all(reporters.map(async (reporter) => reporter.render(report, options)));
    files = Object.assign({}, ...written) as typeof files;
    seen = recorded;
    const note = running ? 'Results so far, from finished trials. This page updates automatically.' : '';
    state = { version: state.version + 1, note };
    return state;
  };
  // one at a time; a trial that moves into the trace while it is read is there the next time
  let last = Promise.resolve(state);
  const next = (): Promise<State> => {
    last = last.then(update).catch((error: unknown) => {
      if (error instanceof FlatlineError && error.code === 'not-enough-data') return state;
      return { ...state, note: `Cannot read the run yet: ${(error as Error).message}` };
    });
    return last;
  };

  const answer = async (path: string | undefined, response: ServerResponse): Promise<void> => {
    if (path === '/') response.setHeader('content-type', 'text/html').end(PAGE);
    else if (path === '/state') response.end(JSON.stringify(await next()));
    else {
      const [name = ''] = path?.slice(1).split('?') ?? [];
      const content = Object.hasOwn(files, name) ? files[name] : undefined;
      if (content === undefined) response.writeHead(404).end();
      else response.setHeader('content-type', TYPES[extname(name)]!).end(content);
    }
  };
  const server = createServer((request, response) => {
    // a page of another site could lead its own name to this machine, and read the results
    if (isLocal(request.headers.host)) void answer(request.url, response);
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

/** Scoring must not take processor time from the nodes of a live run. */
export function yieldToRuns(): void {
  try {
    setPriority(constants.priority.PRIORITY_LOW);
  } catch {
    // not allowed here; results may be a little noisier
  }
}
