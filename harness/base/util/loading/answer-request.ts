/** Compiles a bundle, and the workers of a page, in the present process. */
import { getErrorMessage } from '../errors.ts';
import {
  type BundleRequest,
  CompileError,
  type CompilerAnswer,
  toWorkerRequest,
  type WorkerBundle,
} from './bundle.ts';

export async function answerRequest(request: BundleRequest): Promise<CompilerAnswer> {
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
