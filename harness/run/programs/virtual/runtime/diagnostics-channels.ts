/** Attaches a process's subscribers and stores to the channels of `diagnostics_channel` only for its turns. */
import { channel } from 'node:diagnostics_channel';
import { addContextSwitch, getCurrentProcess, ProcessLocal } from './current.ts';
import { type NativeMethod, replaceMember } from './sockets/replace-member.ts';

const METHOD_PAIRS = [
  { attach: 'subscribe', detach: 'unsubscribe' },
  { attach: 'bindStore', detach: 'unbindStore' },
] as const;

/** The channels on which flatline itself watches the sockets and requests of a program. */
const WATCHED_CHANNELS = [
  'net.client.socket',
  'net.server.socket',
  'http.client.request.start',
  'undici:client:sendHeaders',
].map((name) => channel(name));

type MethodPair = (typeof METHOD_PAIRS)[number];
type AnyChannel = Record<MethodPair[keyof MethodPair], (...args: unknown[]) => unknown>;
type ChannelMethod = NativeMethod<AnyChannel, unknown[]>;

interface Attachment {
  readonly target: AnyChannel;
  readonly methods: MethodPair;
  /** The subscriber, or the store and its transform. */
  readonly args: unknown[];
}

const attachments = new ProcessLocal<Attachment[]>(() => []);

/** A channel has another prototype while it has subscribers, and every attachment goes through that one. */
function findActivePrototype(): object {
  const sample = channel(Symbol('sample'));
  const subscriber = (): void => undefined;
  sample.subscribe(subscriber);
  const prototype: object = Object.getPrototypeOf(sample);
  sample.unsubscribe(subscriber);
  return prototype;
}

function recordAttachments(prototype: object, methods: MethodPair): void {
  replaceMember<ChannelMethod>(
    prototype,
    methods.attach,
    (attach): ChannelMethod =>
      function (...args) {
        attach.apply(this, args);
        const owner = getCurrentProcess();
        if (owner) attachments.get(owner).push({ target: this, methods, args });
      },
  );
  replaceMember<ChannelMethod>(
    prototype,
    methods.detach,
    (detach): ChannelMethod =>
      function (attached) {
        const owner = getCurrentProcess();
        const own = owner ? attachments.get(owner) : [];
        const index = own.findIndex(({ target, args }) => target === this && args[0] === attached);
        if (index >= 0) own.splice(index, 1);
        return detach.call(this, attached);
      },
  );
}

export function installDiagnosticsChannels(): void {
  // A channel that lost its last subscriber after each turn would change its prototype twice, which is slow.
  for (const watched of WATCHED_CHANNELS) watched.subscribe(() => undefined);
  const prototype = findActivePrototype();
  for (const methods of METHOD_PAIRS) recordAttachments(prototype, methods);
  addContextSwitch({
    enter(owner) {
      for (const { target, methods, args } of attachments.get(owner)) target[methods.attach](...args);
    },
    leave(owner) {
      for (const { target, methods, args } of attachments.get(owner)) target[methods.detach](args[0]);
    },
  });
}
