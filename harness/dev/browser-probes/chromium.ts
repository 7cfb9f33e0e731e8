/**
 * Drives a Chromium whose tabs behave as a user's do. Playwright's own pages are never hidden, and its default
 * flags turn throttling off, so this uses only its connection to the browser.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { type Browser, type CDPSession, chromium } from 'playwright-core';

export const CHROMIUM_PATH = '/usr/bin/chromium';

const FLAGS = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-background-networking',
  '--disable-component-update',
  '--no-first-run',
  '--no-proxy-server',
  '--remote-debugging-pipe',
];

/** What a page has noted: the value of `Date.now()`, and some words. */
type PageEvent = readonly [number, ...unknown[]];

/** Runs a script of Node.js in a network namespace of its own, and returns what it prints as JSON. */
export async function runInNewNamespace<Output>(script: string, ...args: string[]): Promise<Output> {
  const { stdout } = await execa('unshare', ['--map-root-user', '--net', process.execPath, script, ...args]);
  return JSON.parse(stdout);
}

/** Brings loopback up. Throws unless the namespace is new, so that no page and no `ip` can reach the host's network. */
export async function prepareNewNamespace(): Promise<void> {
  if (Object.keys(networkInterfaces()).length > 0) throw new Error('run this with runInNewNamespace()');
  await execa('ip', ['link', 'set', 'lo', 'up']);
}

export class ProbeBrowser {
  readonly #browser: Browser;
  readonly #session: CDPSession;
  readonly #profile: string;
  #lastId = 0;

  constructor(browser: Browser, session: CDPSession, profile: string) {
    this.#browser = browser;
    this.#session = session;
    this.#profile = profile;
  }

  /** @param address the address to which every host name leads */
  static async launch(address: string): Promise<ProbeBrowser> {
    const profile = mkdtempSync(join(tmpdir(), 'flatline-chromium-'));
    const browser = await chromium.launch({
      executablePath: CHROMIUM_PATH,
      ignoreDefaultArgs: true,
      args: [...FLAGS, `--user-data-dir=${profile}`, `--host-resolver-rules=MAP *.test ${address}`],
    });
    return new ProbeBrowser(browser, await browser.newBrowserCDPSession(), profile);
  }

  get version(): string {
    return `Chromium ${this.#browser.version()}`;
  }

  /** Opens a tab, which hides the one before it. Returns its ID. */
  async openTab(url: string): Promise<string> {
    const { targetId } = await this.#session.send('Target.createTarget', { url });
    return targetId;
  }

  async showTab(targetId: string): Promise<void> {
    await this.#session.send('Target.activateTarget', { targetId });
  }

  async setLifecycle(targetId: string, state: 'frozen' | 'active'): Promise<void> {
    await this.#sendToTab(targetId, 'Page.setWebLifecycleState', { state });
  }

  /** Awaits the page's global `events`, and adds the seconds since the first, as in `26.003 interval-25s`. */
  async readEvents(targetId: string): Promise<string[]> {
    const params = { expression: 'events', returnByValue: true, awaitPromise: true };
    const answer = await this.#sendToTab(targetId, 'Runtime.evaluate', params);
    const events = (answer as { result: { value: readonly PageEvent[] } }).result.value;
    return events.map(([at, ...words]) => [(at - events[0]![0]) / 1000, ...words].join(' '));
  }

  async close(): Promise<void> {
    await this.#browser.close();
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }

  async #sendToTab(targetId: string, method: string, params: object): Promise<unknown> {
    const { sessionId } = await this.#session.send('Target.attachToTarget', { targetId, flatten: false });
    const id = ++this.#lastId;
    const answered = new Promise((resolve, reject) => {
      this.#session.on('Target.receivedMessageFromTarget', ({ message }) => {
        const answer = JSON.parse(message) as { id?: number; result?: unknown; error?: { message: string } };
        if (answer.id !== id) return;
        if (answer.error) reject(new Error(`${method}: ${answer.error.message}`));
        else resolve(answer.result);
      });
    });
    const message = JSON.stringify({ id, method, params });
    await this.#session.send('Target.sendMessageToTarget', { sessionId, message });
    return answered;
  }
}
