/**
 * Turns the present process, real or virtual, into a page of a browser. All virtual pages share one instance of
 * the modules in this folder, so the state of a page must not be kept in a module.
 */

import type { PageAction } from '../../../../base/event-log.ts';
import { PageActivity } from './activity.ts';
import type { PageContext, PageServer } from './context.ts';
import { createWindow, exposeWindow, lendTimersToWindow, reflectPageState } from './dom.ts';
import { evaluateDomLibrary } from './dom-library.ts';
import { interceptDomRequests } from './dom-requests.ts';
import { catchPageErrors } from './errors.ts';
import { EventDispatcher } from './event-dispatcher.ts';
import { installEventSource } from './event-source.ts';
import { createFetchInstaller } from './fetch.ts';
import { installFileReader } from './file-reader.ts';
import { definePageGlobal } from './globals.ts';
import { PageHttpClient } from './http-client.ts';
import { MessagePorts } from './message-ports.ts';
import { createChannelInstaller, installWindowMessages } from './messaging.ts';
import { fireLoadEventsAfter, ignoreNavigation } from './navigation.ts';
import { installPerformance } from './performance.ts';
import { GlobalScope } from './scope.ts';
import { PageState } from './state.ts';
import { installTimers } from './timers.ts';
import { installWebSocket } from './websocket.ts';
import { installWorker } from './worker.ts';
import { installXmlHttpRequest } from './xml-http-request.ts';

interface PageOptions {
  /** The file of the connection system, from which the relative URL of a Worker starts. */
  readonly file: string;
  /** Where every WebSocket leads. Undefined while the file's exports are only read. */
  readonly server: PageServer | undefined;
  /** Whether the server may also answer HTTP requests. */
  readonly servesHttp?: boolean;
  /** Resolves when the file has been imported. The events of loading fire after that. */
  readonly imported?: Promise<unknown>;
  /** Called if the page tries to reload or to leave, which has no effect. */
  onNavigation?(url: URL): void;
  onLocalAnswer?(method: string, url: URL): void;
  /** Called with each uncaught error or rejection. The page goes on. */
  onUncaughtError?(thrown: unknown): void;
  onAction?(action: PageAction): void;
}

export async function openPage(options: PageOptions): Promise<PageContext> {
  const { file, server, servesHttp = false, onLocalAnswer = ignore, onUncaughtError = ignore } = options;
  const library = evaluateDomLibrary();
  const events = new EventDispatcher(library, createWindow);
  const { window } = events;
  events.setGlobalObject(window, globalThis);
  exposeWindow(window);
  const state = new PageState();
  const activity = new PageActivity(options.onAction ?? ignore);
  const scope = new GlobalScope(state, events, {
    globalObjects: [globalThis, window],
    defineGlobal: definePageGlobal,
    reportError: catchPageErrors(window, library, (thrown) => {
      activity.recordError(thrown);
      onUncaughtError(thrown);
    }),
  });
  const page: PageContext = {
    window,
    state,
    activity,
    scope,
    server,
    socketHosts: new Set(),
    servedHosts: new Set(),
  };
  const httpOptions = { servesHttp, onLocalAnswer };
  const httpClient = new PageHttpClient(page, httpOptions);
  const ports = new MessagePorts(window);
  const installFetch = createFetchInstaller(page, httpClient);
  const installChannels = createChannelInstaller(window, ports);

  function installScopedApis(context: PageContext): void {
    const client = new PageHttpClient(context, httpOptions);
    installWebSocket(context);
    installFetch(context.scope, client);
    installXmlHttpRequest(context);
    installEventSource(context, client);
    installFileReader(context);
    installChannels(context.scope);
    installTimers(context, context === page ? 'page' : 'worker');
    installWorker(context, { file, events, ports, installScopedApis });
  }

  ignoreNavigation(window, options.onNavigation ?? ignore);
  fireLoadEventsAfter(options.imported ?? Promise.resolve(), window, library);
  reflectPageState(page);
  interceptDomRequests(page, httpClient);
  installPerformance();
  installWindowMessages(page, ports);
  installScopedApis(page);
  lendTimersToWindow(window);
  return page;
}

function ignore(): void {
  // The reader of a file's exports has nobody to tell.
}
