/** The status codes that libuv gives to Node's modules: 0 for success, and a negative number for an error. */
import { internalBinding } from '../internals.ts';

export type UvStatus = number;

const uv = internalBinding<Record<string, UvStatus>>('uv');
const { getErrorMap } = internalBinding<{ getErrorMap(): Map<UvStatus, [code: string, message: string]> }>(
  'uv',
);

/** @param code the name of an error, such as `ECONNRESET`, or undefined for success */
export function toUvStatus(code: string | undefined): UvStatus {
  return code === undefined ? 0 : uv[`UV_${code}`]!;
}

/** Returns the fields that a native method fills in for a `SystemError`. */
export function describeUvError(code: string, syscall: string): object {
  const errno = toUvStatus(code);
  return { errno, code, message: getErrorMap().get(errno)?.[1], syscall };
}
