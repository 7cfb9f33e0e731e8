/**
 * Lets an HTTP/2 session see a write complete at once, as it does on a real socket. While a write is pending,
 * a session holds its next frames back, and `destroy()` discards them.
 */
import { internalBinding } from '../internals.ts';
import { type NativeMethod, replaceMember } from './replace-member.ts';
import type { UvStatus } from './status.ts';

/**
 * `JSStream` takes the status 0 to mean that a write is pending, and any other that it is over. A session
 * ignores the status of a write that is over, and no error of libuv is positive.
 */
export const HTTP2_WRITE_COMPLETE: UvStatus = 1;

type Consume = NativeMethod<unknown, [handle: object]>;

const sessionHandles = new WeakSet<object>();

/** Whether an HTTP/2 session writes to the handle directly, without TLS between them. */
export function carriesHttp2Session(handle: object): boolean {
  return sessionHandles.has(handle);
}

export function installHttp2Writes(): void {
  const { Http2Session } = internalBinding<{ Http2Session: { prototype: object } }>('http2');
  replaceMember<Consume>(
    Http2Session.prototype,
    'consume',
    (consume): Consume =>
      function (handle) {
        sessionHandles.add(handle);
        return consume.call(this, handle);
      },
  );
}
