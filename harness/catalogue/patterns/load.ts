/** Loads a built-in or user-defined protocol, and adds the parameters that every protocol accepts. */

import { basename, extname } from 'node:path';
import type { PatternConfiguration } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { loadUserCode } from '../../base/side-effects/contain.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { importLatestModule } from '../../base/util/modules.ts';
import { formatFrame, parseStackFrames } from '../../base/util/stack-frames.ts';
import { JOURNAL_OPINION_STATES } from '../../trace/journal.ts';
import { type Handlers, isPattern, type NodeNumber, type Pattern } from './define.ts';
import { patterns } from './index.ts';
import { withNodeOverrides, withTrafficParams } from './savings.ts';

export async function loadPattern({
  name,
  file,
}: Pick<PatternConfiguration, 'name' | 'file'>): Promise<Pattern> {
  if (file === undefined) return withTrafficParams(patterns[name]!);
  const { default: pattern } = (await loadUserCode(file, () => importLatestModule(file))) as {
    default: Pattern;
  };
  if (!isPattern(pattern)) return pattern;
  return {
    ...withTrafficParams(withArgumentChecks(pattern, file)),
    name: pattern.name || basename(file, extname(file)),
  };
}

/** Wraps a user-defined protocol so that an invalid call to the node API throws at the call site. */
function withArgumentChecks(pattern: Pattern, file: string): Pattern {
  return {
    ...pattern,
    create(params, node) {
      let handlers: Handlers | undefined;
      const checkNode = (peer: NodeNumber, call: string): void => {
        if (!Number.isInteger(peer) || peer < 0 || peer >= node.size)
          throw new RangeError(
            `${call}() was called with node ${peer}, but nodes are numbered 0 to ${node.size - 1}`,
          );
      };
      const checkDelay = (delay: Ms, call: string): void => {
        if (!(Number.isFinite(delay) && delay >= 0))
          throw new RangeError(`${call}() needs a time of 0 or more milliseconds, not ${delay}`);
      };
      handlers = pattern.create(
        params,
        withNodeOverrides(node, {
          after(delay, call) {
            checkDelay(delay, 'after');
            return node.after(delay, call);
          },
          timer(call) {
            const timer = node.timer(call);
            const set = (delay: Ms): void => {
              checkDelay(delay, 'timer().set');
              timer.set(delay);
            };
            return { set, stop: () => timer.stop() };
          },
          every(interval, call) {
            if (!(Number.isFinite(interval) && interval > 0))
              throw new RangeError(`every() needs a positive time in milliseconds, not ${interval}`);
            node.every(interval, call);
          },
          send(to, kind, payload, bytes = 0) {
            checkNode(to, 'send');
            if (!(bytes >= 0))
              throw new RangeError(`send() needs the size of the payload in bytes, not ${bytes}`);
            if (handlers && !Object.hasOwn(handlers, kind)) {
              const handledKinds = Object.keys(handlers).join(', ') || 'none';
              throw new TypeError(
                `no handler for messages of kind "${kind}"; create() returns handlers for: ${handledKinds}`,
              );
            }
            node.send(to, kind, payload, bytes);
          },
          heard(peer, beat) {
            checkNode(peer, 'heard');
            node.heard(peer, beat);
          },
          think(peer, state) {
            checkNode(peer, 'think');
            if (pattern.counts === undefined)
              throw new TypeError("think() has no effect without `counts: 'suspect'` or `'dead'`");
            if (!JOURNAL_OPINION_STATES.includes(state))
              throw new TypeError(`think() takes ${JOURNAL_OPINION_STATES.join(', ')}, not "${state}"`);
            node.think(peer, state);
          },
        }),
      );
      if (typeof handlers !== 'object')
        throw new FlatlineError(
          'pattern-failed',
          'create() must return a handler for each kind of message, such as { heartbeat: (from) => node.heard(from) }',
          { where: file },
        );
      return handlers;
    },
  };
}

/**
 * Converts an error into a `FlatlineError` that points to the line in the user's protocol file. Returns
 * undefined if the error's stack trace does not include that file.
 */
export function patternError(
  { file }: Pick<PatternConfiguration, 'file'>,
  error: unknown,
): FlatlineError | undefined {
  if (file === undefined || !(error instanceof Error)) return undefined;
  const frame = parseStackFrames(error.stack ?? '').find((candidate) => candidate.file.endsWith(file));
  if (!frame) return undefined;
  const message = `the protocol threw an error: ${getErrorMessage(error)}`;
  return new FlatlineError('pattern-failed', message, {
    where: formatFrame(frame),
    fix: 'fix this line of your protocol',
    cause: error,
  });
}
