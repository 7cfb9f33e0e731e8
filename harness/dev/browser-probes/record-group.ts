/**
 * Records one group of probes, and prints the recording. It runs in a new network namespace with Chromium. The
 * server has a second one, so that the cable between them can be pulled.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { ProbeNamespace } from '../kernel-probes/namespace.ts';
import { ProbeBrowser, prepareNewNamespace } from './chromium.ts';
import type { BrowserProbeGroup, BrowserRecording } from './recording.ts';

const SERVER_ADDRESS = '10.77.0.1';
const SERVER_PORT = 8123;
const FIRST_ADDRESS = '10.77.0.2/24';
const SECOND_ADDRESS = '10.77.0.3/24';

type TabIds = Readonly<Record<string, string>>;

function wait(seconds: number): Promise<void> {
  return sleep(1000 * seconds);
}

async function ip(command: string): Promise<void> {
  await execa('ip', command.split(' '));
}

/** Each tab has a site of its own, and so a process of its own. It has time to paint before it is hidden. */
async function openProbeTab(browser: ProbeBrowser, name: string, probes: string): Promise<string> {
  const tab = await browser.openTab(`http://${name}.test:${SERVER_PORT}/?${probes}`);
  await wait(8);
  return tab;
}

async function recordTimers(browser: ProbeBrowser): Promise<TabIds> {
  const frozen = await openProbeTab(browser, 'frozen', 'all');
  const alone = await openProbeTab(browser, 'alone', 'interval');
  const hidden = await openProbeTab(browser, 'hidden', 'all');
  await browser.openTab('about:blank');
  await wait(15);
  await browser.setLifecycle(frozen, 'frozen');
  await wait(120);
  await browser.setLifecycle(frozen, 'active');
  await wait(345);
  await browser.showTab(hidden);
  await wait(30);
  return { frozen, alone, hidden };
}

async function recordNetwork(browser: ProbeBrowser): Promise<TabIds> {
  const offline = await openProbeTab(browser, 'offline', 'network');
  await wait(20);
  await ip('link set near down');
  await wait(30);
  await ip('link set near up');
  await wait(35);
  await ip(`address del ${FIRST_ADDRESS} dev near`);
  await ip(`address add ${SECOND_ADDRESS} dev near`);
  await wait(60);
  return { offline };
}

async function recordStalls(browser: ProbeBrowser): Promise<TabIds> {
  const stalled = await openProbeTab(browser, 'stalled', 'stalls');
  await wait(62);
  return { stalled };
}

async function recordApis(browser: ProbeBrowser): Promise<TabIds> {
  return { apis: await openProbeTab(browser, 'apis', 'all') };
}

async function connectNamespaces(far: ProbeNamespace): Promise<void> {
  await ip(`link add near type veth peer name far netns ${far.pid}`);
  // An address of IPv6 would keep Chromium online.
  await ip('link set near addrgenmode none');
  await ip(`address add ${FIRST_ADDRESS} dev near`);
  await ip('link set near up');
  await far.run(['ip', 'address', 'add', `${SERVER_ADDRESS}/24`, 'dev', 'far']);
  await far.run(['ip', 'link', 'set', 'far', 'up']);
}

await prepareNewNamespace();
const far = await ProbeNamespace.create();
await connectNamespaces(far);
const group = process.argv[2] as BrowserProbeGroup;
const serverFile = group === 'apis' ? 'apis/server.js' : 'server.js';
const serverSource = `import { serveProbes } from '${new URL(serverFile, import.meta.url).href}';
  await serveProbes('${SERVER_ADDRESS}', ${SERVER_PORT});`;
const server = far.start([process.execPath, '--input-type=module', '--eval', serverSource], {});
const browser = await ProbeBrowser.launch(SERVER_ADDRESS);
try {
  await wait(5);
  const record = { timers: recordTimers, network: recordNetwork, stalls: recordStalls, apis: recordApis }[
    group
  ];
  const tabs: Record<string, string[]> = {};
  for (const [name, id] of Object.entries(await record(browser))) tabs[name] = await browser.readEvents(id);
  console.log(JSON.stringify({ browser: browser.version, tabs } satisfies BrowserRecording));
} finally {
  await browser.close();
  server.kill('SIGTERM');
  far.close();
}
