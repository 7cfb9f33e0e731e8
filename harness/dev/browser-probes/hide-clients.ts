/**
 * Runs the client of a connection system in hidden tabs of Chromium for eight minutes, once for each of some
 * settings, and prints the calls of `up()` and `down()` in each tab. It runs in a new network namespace.
 */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Ms } from '../../base/model/cluster.ts';
import type { ConnectionFunction, ConnectionSettings } from '../../catalogue/systems/connection/define.ts';
import { ProbeBrowser, prepareNewNamespace } from './chromium.ts';

const HOST = '127.0.0.1';
const PAGE_PORT = 8123;
const FIRST_SERVER_PORT = 8200;
/** A tab must have painted before it is hidden. */
const PAINT_TIME_MS: Ms = 8000;
const HIDDEN_TIME_MS: Ms = 480_000;

const PAGE = `<!doctype html>
<link rel="icon" href="data:,">
<h1>Client</h1>
<script type="module">
  import { client } from '/client.js';
  const note = (what) => events.push([Date.now(), what]);
  window.events = [];
  note('load');
  document.addEventListener('visibilitychange', () => note(document.visibilityState));
  const { port, settings } = JSON.parse(decodeURIComponent(location.hash.slice(1)));
  client({ host: '${HOST}', port, up: () => note('up'), down: () => note('down') }, settings);
</script>`;

async function servePage(file: string): Promise<void> {
  const { outputFiles } = await build({ entryPoints: [file], bundle: true, format: 'esm', write: false });
  createServer(({ url }, response) => {
    const isScript = url === '/client.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(isScript ? outputFiles[0]!.text : PAGE);
  }).listen(PAGE_PORT, HOST);
}

const [file = '', ...variants] = process.argv.slice(2);
await prepareNewNamespace();
await servePage(file);
const system = (await import(pathToFileURL(file).href)) as {
  server: ConnectionFunction;
  settings: ConnectionSettings;
};
const browser = await ProbeBrowser.launch(HOST);
try {
  const tabs: string[] = [];
  for (const [index, variant] of variants.entries()) {
    const settings = { ...system.settings, ...JSON.parse(variant) };
    const port = FIRST_SERVER_PORT + index;
    await system.server({ host: HOST, port, up: () => undefined, down: () => undefined }, settings);
    const options = encodeURIComponent(JSON.stringify({ port, settings }));
    tabs.push(await browser.openTab(`http://tab${index}.test:${PAGE_PORT}/#${options}`));
    await sleep(PAINT_TIME_MS);
  }
  await browser.openTab('about:blank');
  await sleep(HIDDEN_TIME_MS);
  console.log(JSON.stringify(await Promise.all(tabs.map((tab) => browser.readEvents(tab)))));
} finally {
  await browser.close();
}
// The servers have no close().
process.exit();
