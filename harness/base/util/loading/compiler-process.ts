/** The entry point of the process that compiles one bundle. It reads a `BundleRequest` from stdin. */
import { createWriteStream } from 'node:fs';
import { json } from 'node:stream/consumers';
import { getErrorMessage } from '../errors.ts';
import {
  type BundleRequest,
  CompileError,
  type CompilerAnswer,
  toWorkerRequest,
  type WorkerBundle,
} from './bundle.ts';

/** Not stdout, where the user's options and the compiler may print. */
const ANSWER_DESCRIPTOR = 3;

async function answerRequest(request: BundleRequest): Promise<CompilerAnswer> {
  try {
    // The import fails if npm has left out the native code for this platform.
    const { compileBundle } = await import('./compile.ts');
    const { bundle, workerFiles } = await compileBundle(request);
    const workers: WorkerBundle[] = [];
    // A live page would otherwise stall while its worker is compiled. It reports any problem when it gets there.
    for (const file of request.target === 'page' ? workerFiles : []) {
      const worker = toWorkerRequest(file, request.file);
      const answer = await answerRequest(worker);
      if (answer.kind === 'compiled') workers.push({ request: worker, bundle: answer.bundle });
    }
    return { kind: 'compiled', bundle, workers };
  } catch (error) {
    const problem = error instanceof CompileError ? error.problem : { message: getErrorMessage(error) };
    return { kind: 'failed', problem };
  }
}

const answer = await answerRequest((await json(process.stdin)) as BundleRequest);
createWriteStream('', { fd: ANSWER_DESCRIPTOR }).end(JSON.stringify(answer), () => process.exit(0));
