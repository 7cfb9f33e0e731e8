/**
 * The worker thread behind program-pipe.ts. Sends request lines to the program and writes its responses to
 * shared memory.
 */
import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { parentPort, workerData } from 'node:worker_threads';
import { isWindows } from '../../base/platform/operating-system.ts';
import { GROUP_LEADER_OPTIONS } from '../../base/platform/signals.ts';
import { MAX_PROGRAM_RESPONSE_BYTES, PIPE_REQUEST_STATES, SHARED_HEADER_INDEXES } from './program-pipe.ts';

const { program, slots, text } = workerData as {
  program: string;
  slots: Int32Array;
  text: SharedArrayBuffer;
};
const textBytes = new Uint8Array(text);
const LINE_FEED = 10;

/**
 * A program flushes each line, and waking up for each would cost more than the program itself. So this thread
 * sleeps while many responses are outstanding: for less time than Python needs for them, and than it needs to fill
 * a socket's buffer with lines.
 */
const NAP = { minWaiting: 16, msPerRequest: 0.004, maxMs: 1 };
const napSlot = new Int32Array(new SharedArrayBuffer(4));

/** The number of requests that are waiting for a response. */
let waiting = 0;
/** The length of the complete responses to the current batch. */
let responseBytes = 0;
/** Why the program can no longer respond. Undefined while it is running. */
let endReason: string | undefined;
let errorOutput = '';
let incompleteLine: Buffer = Buffer.alloc(0);

/**
 * A shell script that starts the detector program together with a watchdog. The watchdog kills the program's
 * process group when the pipe on file descriptor 3 closes. Only flatline holds the other end of that pipe, so
 * the program ends even if flatline is killed.
 */
const WATCHDOG_SCRIPT = '(read _ <&3; kill -9 0) >/dev/null 2>&1 & exec "$0" 3<&-';

const stdio: ['pipe', 'pipe', 'pipe', 'pipe'] = ['pipe', 'pipe', 'pipe', 'pipe'];
const child = isWindows()
  ? spawn(program, [], { stdio })
  : spawn('sh', ['-c', WATCHDOG_SCRIPT, program], { stdio, ...GROUP_LEADER_OPTIONS });
child.on('exit', () => (child.stdio[3] as Writable).destroy());
Atomics.store(slots, SHARED_HEADER_INDEXES.pid, child.pid ?? 0);
child.stderr.on('data', (chunk: Buffer) => {
  errorOutput = `${errorOutput}${chunk.toString()}`.slice(-2000);
});
child.stdout.on('data', (chunk: Buffer) => {
  if (endReason === undefined)
    receive(incompleteLine.length > 0 ? Buffer.concat([incompleteLine, chunk]) : chunk);
  if (waiting >= NAP.minWaiting) Atomics.wait(napSlot, 0, 0, Math.min(NAP.maxMs, waiting * NAP.msPerRequest));
});
// Writing to a program that has exited fails. The 'close' event reports that, so the error is ignored here.
child.stdin.on('error', () => undefined);
child.on('error', (error) => end(`the program failed to start: ${error.message}`));
child.on('close', (code, signal) => {
  // A shell exits with 126 or 127 if it cannot execute the file.
  const started = code !== 126 && code !== 127;
  end(started ? `the program exited (${signal ?? `exit code ${code}`})` : 'the program failed to start');
});

// The thread that waits for a response cannot handle signals. Ctrl-C also ends this shell, which is noticed here.
if (!isWindows()) {
  const witness = spawn('sh', ['-c', 'read _'], { stdio: ['pipe', 'ignore', 'ignore'] });
  witness.on('error', (error) => end(`the program failed to start: ${error.message}`));
  witness.on('exit', (_, signal) => {
    if (signal === 'SIGINT') Atomics.store(slots, SHARED_HEADER_INDEXES.interrupted, 1);
  });
  child.on('close', () => witness.stdin.destroy());
}

// A message has the number of requests on its first line. A string is much faster to post than an object.
parentPort!.on('message', (message: string) => {
  const firstRequest = message.indexOf('\n') + 1;
  waiting = Number(message.slice(0, firstRequest));
  responseBytes = 0;
  if (endReason === undefined) child.stdin.write(message.slice(firstRequest));
  else end(endReason);
});

function receive(output: Buffer): void {
  let start = 0;
  let lines = 0;
  let next = output.indexOf(LINE_FEED);
  for (; next >= 0 && lines < waiting && next - start <= MAX_PROGRAM_RESPONSE_BYTES; lines++) {
    start = next + 1;
    next = output.indexOf(LINE_FEED, start);
  }
  if (lines > 0) {
    responseBytes += appendText(output.subarray(0, start));
    Atomics.store(slots, SHARED_HEADER_INDEXES.responseBytes, responseBytes);
  }
  incompleteLine = output.subarray(start);
  if (lines === waiting && next >= 0)
    end(
      `the program wrote to standard output without a request: ${output.toString('utf8', start, next).slice(0, 200)}`,
    );
  else if (next >= 0 || incompleteLine.length > MAX_PROGRAM_RESPONSE_BYTES)
    end(`the program's response is longer than ${MAX_PROGRAM_RESPONSE_BYTES} bytes`);
  else if (lines > 0) {
    waiting -= lines;
    if (waiting === 0) notify(PIPE_REQUEST_STATES.answered);
  }
}

/** Fails the pending requests and all later ones with the given reason. */
function end(reason: string): void {
  endReason ??= errorOutput.trim() ? `${reason}: ${errorOutput.trim()}` : reason;
  if (waiting === 0) return;
  waiting = 0;
  Atomics.store(slots, SHARED_HEADER_INDEXES.reasonBytes, appendText(Buffer.from(endReason)));
  notify(PIPE_REQUEST_STATES.ended);
  // No request follows the answer that the program has ended, so the thread can end too.
  parentPort!.close();
}

/** Writes after the complete responses, and returns the number of bytes. */
function appendText(bytes: Uint8Array): number {
  const length = responseBytes + bytes.length;
  if (length > text.byteLength) text.grow(length);
  textBytes.set(bytes, responseBytes);
  return bytes.length;
}

function notify(state: number): void {
  Atomics.store(slots, SHARED_HEADER_INDEXES.state, state);
  Atomics.notify(slots, SHARED_HEADER_INDEXES.state);
}
