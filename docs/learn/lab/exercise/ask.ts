/** Has an answer checked in a worker of its own: whatever the reader's code does there, the page goes on. */
import { type Feedback, mishap, type Question, type Reply } from './messages.ts';
import { linesIn, scriptOf } from './script.ts';

/** For one step, such as a rule of the contract. A slow phone needs a few seconds. */
const PATIENCE = 20_000;
const STUCK =
  'Look for a loop that never ends, or for a list that grows with every heartbeat and is read each time.';

/**
 * @param checker the code of checker.ts. A page that was opened from a file can start a worker only from text.
 * @param code the reader's file; empty if the answer is a value
 */
export function ask(checker: string, code: string, question: Question, stop: AbortSignal): Promise<Feedback> {
  const script = new Blob([scriptOf(code), checker], { type: 'text/javascript' });
  const address = URL.createObjectURL(script);
  const worker = new Worker(address);
  let timer: ReturnType<typeof setTimeout> | undefined;
  return new Promise<Feedback>((resolve) => {
    const wait = (): void => {
      clearTimeout(timer);
      const late = mishap(
        `Your code did not respond for ${PATIENCE / 1000} seconds, so it was stopped.`,
        STUCK,
      );
      timer = setTimeout(resolve, PATIENCE, late);
    };
    worker.addEventListener('message', ({ data }: MessageEvent<Reply>) =>
      data === 'working' ? wait() : resolve(data),
    );
    worker.addEventListener('error', (event) => {
      event.preventDefault();
      resolve(unreadable(event, linesIn(code)));
    });
    stop.addEventListener('abort', () => resolve(mishap('Stopped.', STUCK)));
    wait();
    worker.postMessage(question);
  }).finally(() => {
    clearTimeout(timer);
    worker.terminate();
    URL.revokeObjectURL(address);
  });
}

function unreadable({ message = '', lineno }: ErrorEvent, lines: number): Feedback {
  const why = message.replace(/^Uncaught /, '');
  if (!why.startsWith('SyntaxError')) return mishap('The check could not run in this browser.', why);
  if (lineno > lines)
    return mishap('The code has unbalanced brackets.', 'Check that every (, [ and { is closed exactly once.');
  return mishap(
    `Line ${lineno} has a syntax error: ${why.replace('SyntaxError: ', '')}.`,
    'Look at this line, and at the end of the one before. The page runs JavaScript: leave out types, and import only defineDetector.',
  );
}
