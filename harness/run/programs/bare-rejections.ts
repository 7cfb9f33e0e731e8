/**
 * Recovers the reason of a *bare rejection*: an unhandled one that is no `Error`. Node.js replaces it with an error
 * whose long message ends in `#<Object>`.
 */
import { getErrorMessage } from '../../base/util/errors.ts';

export interface BareRejection {
  readonly reason: unknown;
}

let latest: BareRejection | undefined;

/** Takes the reason of the event `unhandledRejection`, which directly precedes the uncaught error. */
export function noteRejection(reason: unknown): void {
  latest = { reason };
}

/** Returns the rejection that an uncaught error stands for, if it is such a replacement. */
export function findBareRejection(thrown: unknown): BareRejection | undefined {
  return Object(thrown).code === 'ERR_UNHANDLED_REJECTION' ? latest : undefined;
}

export function describeBareRejection({ reason }: BareRejection): string {
  return `unhandled rejection: ${getErrorMessage(reason)}`;
}

/** Notes the rejections of a real process. A listener would count as handling them. */
export function watchRejections(): void {
  const emit = process.emit as (name: string, ...args: unknown[]) => boolean;
  Reflect.set(process, 'emit', (name: string, ...args: unknown[]) => {
    if (name === 'unhandledRejection') noteRejection(args[0]);
    return emit.call(process, name, ...args);
  });
}
