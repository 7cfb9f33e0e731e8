/** Adds to the `XMLHttpRequest` of happy-dom what heartbeats depend on: a timeout, and standard handlers. */
import type { Event } from 'happy-dom';
import { setBrowserTimer } from './browser-timer.ts';
import type { PageContext } from './context.ts';
import { defineEventHandlers } from './event-handlers.ts';

const EVENT_TYPES = [
  'readystatechange',
  'loadstart',
  'progress',
  'abort',
  'error',
  'load',
  'timeout',
  'loadend',
];

export function installXmlHttpRequest({ window, scope }: PageContext): void {
  const Original = window.XMLHttpRequest;

  class XMLHttpRequest extends Original {
    timeout = 0;
    #hasTimedOut = false;

    override get readyState(): InstanceType<typeof Original>['readyState'] {
      return this.#hasTimedOut ? Original.DONE : super.readyState;
    }

    override send(body?: Parameters<InstanceType<typeof Original>['send']>[0]): void {
      if (scope.hasEnded) return;
      this.#hasTimedOut = false;
      this.addEventListener(
        'loadend',
        scope.onEnd(() => this.abort()),
        { once: true },
      );
      if (this.timeout > 0) {
        const cancel = setBrowserTimer(() => scope.tasks.add(() => this.#timeOut()), this.timeout);
        this.addEventListener('loadend', cancel, { once: true });
      }
      super.send(body);
    }

    override dispatchEvent(event: Event): boolean {
      if (scope.hasEnded) return true;
      const isOfTimeout = this.#hasTimedOut && event.type === 'abort';
      return super.dispatchEvent(isOfTimeout ? new window.ProgressEvent('timeout') : event);
    }

    #timeOut(): void {
      if (this.readyState === Original.DONE) return;
      this.#hasTimedOut = true;
      this.abort();
    }
  }

  defineEventHandlers(XMLHttpRequest.prototype, EVENT_TYPES);
  const { UNSENT, OPENED, HEADERS_RECEIVED, LOADING, DONE } = Original;
  Object.assign(XMLHttpRequest.prototype, { UNSENT, OPENED, HEADERS_RECEIVED, LOADING, DONE });
  scope.define('XMLHttpRequest', XMLHttpRequest);
}
