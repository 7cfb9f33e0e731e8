/** Shows what the user's code threw during a calibration, which leaves no report to look it up in. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { formatFrame, parseStackFrames } from '../../../../base/util/stack-frames.ts';
import { nameNode } from '../../../../judge/scoring/programs/trial-wording.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import { UNCAUGHT_ERROR_NOTICE_ID } from '../../../programs/connection/role-errors.ts';

/** Enough for a different error with each guessed answer. */
const MAX_LISTED_ERRORS = 3;

interface ProgramCrash {
  readonly node: NodeId;
  readonly reason: string;
  /** Such as `src/feed.ts:3:7`. */
  readonly line: string | undefined;
}

export interface ProgramErrors {
  readonly crash: ProgramCrash | undefined;
  /** The errors after which a page went on, each with its line. */
  readonly uncaught: readonly string[];
}

export function readProgramErrors({ end: { early }, product }: RecordedTrial): ProgramErrors {
  const uncaught = (product?.notices ?? [])
    .filter(({ id }) => id === UNCAUGHT_ERROR_NOTICE_ID)
    .flatMap(({ subject }) => subject ?? []);
  if (early?.kind !== 'crash') return { crash: undefined, uncaught };
  return { crash: { node: early.node, reason: early.reason, line: findThrowingLine(early.stack) }, uncaught };
}

/** Prefers the user's own code to a library. */
function findThrowingLine(stack: readonly string[]): string | undefined {
  const frames = stack
    .flatMap((text) => parseStackFrames(`    ${text}`))
    .filter(({ file }) => !file.startsWith('node:'));
  const frame = frames.find(({ file }) => !file.includes('node_modules')) ?? frames[0];
  return frame && formatFrame(frame);
}

/**
 * Puts the program's errors before the advice on its protocol. That advice stays, because a wrong guess of the
 * built-in peer can make correct code throw.
 * @param guesses the errors with each guess, the likeliest guess first
 */
export function addProgramErrors(error: FlatlineError, guesses: readonly ProgramErrors[]): FlatlineError {
  const thrown = new Set(
    guesses.flatMap(({ crash, uncaught }) => (crash ? [formatCrash(crash), ...uncaught] : uncaught)),
  );
  if (thrown.size === 0) return error;
  const { details } = error;
  const { crash } = guesses[0]!;
  if (crash) thrown.delete(formatCrash(crash));
  const headline = crash ? `${nameNode(crash.node)} crashed: ${crash.reason}` : details.message;
  const heading = crash ? 'it also threw:' : 'your code threw:';
  const listed = thrown.size > 0 ? [heading, ...[...thrown].slice(0, MAX_LISTED_ERRORS)] : [];
  return FlatlineError.from({
    ...details,
    ...(crash?.line !== undefined && { where: crash.line }),
    message: [headline, ...listed].join('\n    '),
    fix: `correct the code that threw, unless it only lacks the right answer or message. In that case, ${details.fix}`,
  });
}

function formatCrash({ reason, line }: ProgramCrash): string {
  return line === undefined ? reason : `${line}: ${reason}`;
}
