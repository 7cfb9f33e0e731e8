/** The worker of program-pipe.ts: sends lines to the program, and writes its answers to shared memory. */
import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { parentPort, workerData } from 'node:worker_threads';
import { MAX_ANSWER_BYTES, SLOT, STATE } from './program-pipe.ts';

const { program, shared } = workerData as { program: string; shared: SharedArrayBuffer };
const slots = new Int32Array(shared, 0, SLOT.count);
const bytes = new Uint8Array(shared, SLOT.count * 4);

/** Whether a question waits for an answer. */
let waiting = false;
/** Why the program no longer answers. */
let ended: string | undefined;
let errorOutput = '';
let incompleteLine = '';

/**
 * Runs the program in a process group of its own, so that it ends together with the processes that it started. They also end when
 * flatline does, even if it was killed: nobody else has the other end of pipe 3.
 */
const GUARDED = '(read _ <&3; kill -9 0) >/dev/null 2>&1 & exec "$0" 3<&-';

const stdio: ['pipe', 'pipe', 'pipe', 'pipe'] = ['pipe', 'pipe', 'pipe', 'pipe'];
const child =
  process.platform === 'win32'
    ? spawn(program, [], { stdio })
    : spawn('sh', ['-c', GUARDED, program], { stdio, detached: true });
child.on('exit', () => (child.stdio[3] as Writable).destroy());
Atomics.store(slots, SLOT.pid, child.pid ?? 0);
child.stderr.on('data', (chunk: Buffer) => {
  errorOutput = `${errorOutput}${chunk.toString()}`.slice(-2000);
});
child.stdout.setEncoding('utf8');
child.stdout.on('data', (chunk: string) => {
  // readline would also split at U+2028
  const lines = `${incompleteLine}${chunk}`.split('\n');
  incompleteLine = lines.pop()!;
  for (const line of lines) receive(line);
});
// writing to a program that has ended fails; the event 'close' reports it
child.stdin.on('error', () => undefined);
child.on('error', (error) => end(`the program failed to start: ${error.message}`));
child.on('close', (code, signal) => {
  // what a shell answers if it cannot run a file
  const started = code !== 126 && code !== 127;
  end(started ? `the program exited (${signal ?? `exit code ${code}`})` : 'the program failed to start');
});

parentPort!.on('message', (line: string) => {
  if (ended !== undefined) answer(ended, STATE.ended);
  else {
    waiting = true;
    child.stdin.write(`${line}\n`);
  }
});

function receive(line: string): void {
  if (!waiting) end(`the program wrote to standard output without a request: ${line.slice(0, 200)}`);
  else if (Buffer.byteLength(line) > MAX_ANSWER_BYTES)
    end(`the program's response is longer than ${MAX_ANSWER_BYTES} bytes`);
  else {
    waiting = false;
    answer(line, STATE.answered);
  }
}

/** Answers this question and all later ones with the reason. */
function end(reason: string): void {
  ended ??= errorOutput.trim() ? `${reason}: ${errorOutput.trim()}` : reason;
  if (waiting) answer(ended, STATE.ended);
  waiting = false;
}

function answer(text: string, state: number): void {
  const encoded = Buffer.from(text).subarray(0, MAX_ANSWER_BYTES);
  bytes.set(encoded);
  slots[SLOT.length] = encoded.length;
  Atomics.store(slots, SLOT.state, state);
  Atomics.notify(slots, SLOT.state);
}
