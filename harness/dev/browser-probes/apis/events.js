// Probes of the dispatch of events, and of the `this` of global functions.
import { nameError, nextEvent } from './tools.js';

export const EVENT_PROBES = {
  'subclass-with-own-handler'() {
    const calls = [];
    class Link extends EventTarget {
      onopen = () => calls.push('onopen');
      dispatchEvent(event) {
        calls.push('dispatchEvent');
        return super.dispatchEvent(event);
      }
    }
    new Link().dispatchEvent(new Event('open'));
    return calls;
  },

  'listeners-change-during-dispatch'() {
    const target = new EventTarget();
    const calls = [];
    const removed = () => calls.push('removed');
    target.addEventListener('beat', () => {
      target.removeEventListener('beat', removed);
      target.addEventListener('beat', () => calls.push('added'));
    });
    target.addEventListener('beat', removed);
    target.addEventListener('beat', () => calls.push('kept'));
    target.dispatchEvent(new Event('beat'));
    return calls;
  },

  'listener-options'() {
    const target = new EventTarget();
    const calls = [];
    const capturing = () => calls.push('capturing');
    const dispatchAgain = () => calls.push('once') < 5 && target.dispatchEvent(new Event('beat'));
    target.addEventListener('beat', () => calls.push('aborted'), { signal: AbortSignal.abort() });
    target.addEventListener('beat', dispatchAgain, { once: true });
    target.addEventListener('beat', capturing, true);
    target.removeEventListener('beat', capturing);
    target.dispatchEvent(new Event('beat'));
    return calls;
  },

  'path-to-window'() {
    const calls = [];
    for (const [name, target] of Object.entries({ window, document, body: document.body })) {
      for (const capture of [false, true]) {
        const listener = function ({ eventPhase, currentTarget }) {
          calls.push(`${name} ${eventPhase} ${this === target && currentTarget === target}`);
        };
        target.addEventListener('path', listener, { capture, once: true });
      }
    }
    document.body.dispatchEvent(new Event('path', { bubbles: true }));
    return calls;
  },

  'click-on-label'() {
    const label = document.body.appendChild(document.createElement('label'));
    label.innerHTML = '<input type="checkbox">';
    label.click();
    return label.firstChild.checked;
  },

  async 'promises-between-listeners'({ ws }) {
    const socket = new WebSocket(ws);
    const calls = [];
    socket.onopen = () => calls.push('unset');
    socket.addEventListener('open', () => void Promise.resolve().then(() => calls.push('promise')));
    socket.onopen = null;
    socket.onopen = (event) => calls.push(nameError(() => new EventTarget().dispatchEvent(event)));
    await nextEvent(socket, 'open');
    socket.close();
    return calls;
  },

  'timer-receiver'() {
    const clock = { setTimeout, clearTimeout, setInterval, clearInterval, requestAnimationFrame };
    const illegal = Object.keys(clock).map((name) => nameError(() => clock[name](() => undefined)));
    const legal = [window, null, undefined].map((receiver) =>
      nameError(() => clearTimeout.call(receiver, 0)),
    );
    return [illegal, legal];
  },

  'fetch-receiver'({ http }) {
    const api = { fetch };
    return api.fetch(`${http}/accept`).catch((error) => error.name);
  },
};
