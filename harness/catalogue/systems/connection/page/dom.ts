/** Makes the window of happy-dom the global object of a page. */
import type { GlobalWindow } from 'happy-dom';
import type { PageContext } from './context.ts';
import type { DomLibrary } from './dom-library.ts';
import { definePageAccessor, definePageGlobal, PROTECTED_GLOBALS } from './globals.ts';

/** The domain is reserved for examples, so it belongs to nobody. */
const PAGE_URL = 'https://app.example/';
const USER_AGENT =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/156.0.0.0 Safari/537.36';
const WINDOW_ALIASES = ['window', 'self', 'top', 'parent', 'frames'];
/** The globals that some version of Node.js has too, but that must fit the DOM. Node.js keeps all others. */
const REPLACED_GLOBALS = new Set([
  'CloseEvent',
  'CustomEvent',
  'ErrorEvent',
  'Event',
  'EventTarget',
  'MessageEvent',
  'Navigator',
  'Storage',
  'localStorage',
  'navigator',
  'sessionStorage',
]);
/** The functions with which happy-dom schedules its own work, such as the callback of an observer. */
const TIMER_FUNCTIONS = [
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'requestAnimationFrame',
  'cancelAnimationFrame',
] as const;

export function createWindow({ GlobalWindow }: DomLibrary): GlobalWindow {
  const window = new GlobalWindow({
    url: PAGE_URL,
    console,
    settings: {
      navigator: { userAgent: USER_AGENT },
      disableJavaScriptFileLoading: true,
      handleDisabledFileLoadingAsSuccess: true,
      navigation: {
        disableMainFrameNavigation: true,
        disableChildFrameNavigation: true,
        disableChildPageNavigation: true,
      },
    },
  });
  Object.defineProperty(window.document, 'defaultView', { configurable: true, value: globalThis });
  Object.defineProperty(window.navigator, 'webdriver', { configurable: true, value: false });
  // happy-dom has these with the value null, which passes a test such as `'locks' in navigator`.
  for (const name of ['credentials', 'geolocation', 'locks'])
    Reflect.deleteProperty(window.Navigator.prototype, name);
  return window;
}

export function exposeWindow(window: GlobalWindow): void {
  for (const name of Object.getOwnPropertyNames(window)) {
    if (name === 'happyDOM' || (name in globalThis && !REPLACED_GLOBALS.has(name))) continue;
    const { get, value } = Object.getOwnPropertyDescriptor(window, name)!;
    if (get && !REPLACED_GLOBALS.has(name)) forwardProperty(window, name);
    else definePageGlobal(name, get ? Reflect.get(window, name) : value);
  }
  for (const name of WINDOW_ALIASES) definePageGlobal(name, globalThis);
  for (const name of PROTECTED_GLOBALS) ignoreAssignments(name);
  definePageGlobal('origin', window.location.origin);
  definePageGlobal('isSecureContext', true);
  // Nobody sits at this browser, so each dialog is accepted at once.
  definePageGlobal('alert', () => undefined);
  definePageGlobal('confirm', () => true);
  definePageGlobal('prompt', () => '');
}

function ignoreAssignments(name: string): void {
  const value: unknown = Reflect.get(globalThis, name);
  definePageAccessor(
    name,
    () => value,
    () => undefined,
  );
}

function forwardProperty(window: GlobalWindow, name: string): void {
  definePageAccessor(
    name,
    () => Reflect.get(window, name),
    (value) => Reflect.set(window, name, value),
  );
}

/** Call this once the page has its timers, so that happy-dom sets no timers of its own. */
export function lendTimersToWindow(window: GlobalWindow): void {
  for (const name of TIMER_FUNCTIONS) Reflect.set(window, name, Reflect.get(globalThis, name));
}

/** Shows the conditions of the page in its properties and events. */
export function reflectPageState({ window, state, activity, scope }: PageContext): void {
  const { document, navigator, Event } = window;
  Object.defineProperties(document, {
    hidden: { configurable: true, get: () => state.is('hidden') },
    visibilityState: { configurable: true, get: () => (state.is('hidden') ? 'hidden' : 'visible') },
    hasFocus: { configurable: true, writable: true, value: () => !state.is('hidden') },
  });
  Object.defineProperty(navigator, 'onLine', { configurable: true, get: () => !state.is('offline') });

  let wasOffline = false;
  const announceNetwork = (): void => {
    if (state.is('frozen') || state.is('offline') === wasOffline) return;
    wasOffline = !wasOffline;
    activity.beginCallback(wasOffline ? 'offline' : 'other');
    scope.fire(window, new Event(wasOffline ? 'offline' : 'online'));
  };
  state.onChange((condition, holds) => {
    if (condition === 'frozen') scope.fire(document, new Event(holds ? 'freeze' : 'resume'));
    if (condition === 'hidden') {
      if (holds) scope.fire(window, new Event('blur'));
      scope.fire(document, new Event('visibilitychange', { bubbles: true }));
      if (!holds) scope.fire(window, new Event('focus'));
    }
    announceNetwork();
  });
}
