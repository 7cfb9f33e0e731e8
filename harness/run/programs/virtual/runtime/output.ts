/** Reads what programs write to stdout and stderr, through the streams or directly to the file descriptors. */
import { Readable, Writable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { defineLocalProperty, getCurrentProcess, ProcessLocal } from './current.ts';
import { type FileRequest, fsBinding } from './internals.ts';
import { queueThreadPoolCallback } from './loop-phases.ts';
import type { OutputName } from './process.ts';

const DESCRIPTORS = { stdout: 1, stderr: 2 } as const;

/** A character may be split between two writes. */
const decoders = new ProcessLocal(() => ({ stdout: new StringDecoder(), stderr: new StringDecoder() }));

function writeOutput(output: OutputName, data: Uint8Array): void {
  const owner = getCurrentProcess();
  owner?.write(output, decoders.get(owner)[output].write(data));
}

/** The stream writes for the current process, because `import { stdout }` is one binding for all of them. */
function createOutputStream(output: OutputName): Writable {
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      writeOutput(output, chunk);
      done();
    },
  });
  return Object.assign(stream, { fd: DESCRIPTORS[output], _isStdio: true });
}

function viewBytes(view: unknown): Buffer {
  const { buffer, byteOffset, byteLength } = view as ArrayBufferView;
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** The functions below `node:fs` that write to a descriptor, and the bytes that their other arguments mean. */
const WRITERS: Record<string, (args: unknown[]) => Buffer> = {
  writeBuffer: ([view, offset, length]) =>
    viewBytes(view)
      .subarray((offset as number | null) ?? 0)
      .subarray(0, (length as number | null) ?? undefined),
  writeBuffers: ([views]) => Buffer.concat((views as unknown[]).map(viewBytes)),
  writeString: ([text, , encoding]) =>
    Buffer.from(
      text as string,
      Buffer.isEncoding(encoding as string) ? (encoding as BufferEncoding) : 'utf8',
    ),
  writeFileUtf8: ([text]) => Buffer.from(text as string),
};

function isFileRequest(value: unknown): value is FileRequest {
  return typeof (value as Partial<FileRequest> | null | undefined)?.oncomplete === 'function';
}

function interceptDescriptors(): void {
  for (const [name, readBytes] of Object.entries(WRITERS)) {
    const original = fsBinding[name]!;
    fsBinding[name] = (descriptor, ...args) => {
      const isOutput = descriptor === DESCRIPTORS.stdout || descriptor === DESCRIPTORS.stderr;
      if (!isOutput || !getCurrentProcess()) return original.call(fsBinding, descriptor, ...args);
      const data = readBytes(args);
      writeOutput(descriptor === DESCRIPTORS.stdout ? 'stdout' : 'stderr', data);
      const request = args.find(isFileRequest);
      if (request) queueThreadPoolCallback(() => request.oncomplete(null, data.length));
      return data.length;
    };
  }
}

export function installOutput(): void {
  for (const output of ['stdout', 'stderr'] as const) {
    defineLocalProperty(process, output, () => createOutputStream(output));
    // The global console would keep the first stream that it has seen.
    Object.defineProperty(console, `_${output}`, { configurable: true, get: () => process[output] });
  }
  interceptDescriptors();
  // As in a live run, a program has no input.
  defineLocalProperty(process, 'stdin', () => Object.assign(Readable.from([]), { fd: 0 }));
}
