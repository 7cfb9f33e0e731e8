/**
 * Checks an exercise answer in a separate web worker, so that the reader's code cannot freeze or break the
 * page.
 */
import {
  buildErrorFeedback,
  type ExerciseCheckRequest,
  type ExerciseFeedback,
  type ExerciseWorkerReply,
} from './messages.ts';
import { countSourceLines, wrapReaderFileForWorker } from './script.ts';

/**
 * The time limit for one step of checking an answer, such as one rule of the detector contract. A slow phone
 * needs a few seconds for a step.
 */
const STEP_TIMEOUT_MS = 20_000;
const STUCK_HINT =
  'Look for a loop that never ends, or for a list that grows with every heartbeat and is read each time.';

/**
 * Runs the checker on an answer in a new worker, and resolves with its feedback.
 * @param checker the bundled source of checker.ts, because a page opened from a file can only start a worker
 * from text
 * @param code the reader's detector file, or an empty string if the answer is a parameter value
 */
export function checkAnswerInWorker(
  checker: string,
  code: string,
  question: ExerciseCheckRequest,
  stop: AbortSignal,
): Promise<ExerciseFeedback> {
  const script = new Blob([wrapReaderFileForWorker(code), checker], { type: 'text/javascript' });
  const address = URL.createObjectURL(script);
  const worker = new Worker(address);
  let timer: ReturnType<typeof setTimeout> | undefined;
  return new Promise<ExerciseFeedback>((resolve) => {
    const restartTimeout = (): void => {
      clearTimeout(timer);
      const timeoutFeedback = buildErrorFeedback(
        `Your code did not respond for ${STEP_TIMEOUT_MS / 1000} seconds, so it was stopped.`,
        STUCK_HINT,
      );
      timer = setTimeout(resolve, STEP_TIMEOUT_MS, timeoutFeedback);
    };
    worker.addEventListener('message', ({ data }: MessageEvent<ExerciseWorkerReply>) =>
      data === 'working' ? restartTimeout() : resolve(data),
    );
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      resolve(describeWorkerError(event, countSourceLines(code)));
    });
    stop.addEventListener('abort', () => resolve(buildErrorFeedback('Stopped.', STUCK_HINT)));
    restartTimeout();
    worker.postMessage(question);
  }).finally(() => {
    clearTimeout(timer);
    worker.terminate();
    URL.revokeObjectURL(address);
  });
}

function describeWorkerError({ message = '', lineno }: ErrorEvent, lines: number): ExerciseFeedback {
  const reason = message.replace(/^Uncaught /, '');
  if (!reason.startsWith('SyntaxError'))
    return buildErrorFeedback('The check could not run in this browser.', reason);
  if (lineno > lines)
    return buildErrorFeedback(
      'The code has unbalanced brackets.',
      'Check that every (, [ and { is closed exactly once.',
    );
  return buildErrorFeedback(
    `Line ${lineno} has a syntax error: ${reason.replace('SyntaxError: ', '')}.`,
    'Look at this line, and at the end of the one before. The page runs JavaScript: leave out types, and import only defineDetector.',
  );
}
