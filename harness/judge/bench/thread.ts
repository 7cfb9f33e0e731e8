import { parentPort, workerData } from 'node:worker_threads';
import { containTask } from '../../base/side-effects/contain.ts';
import { benchmarkDetector, type DetectorBenchmarkOptions } from './measure.ts';

parentPort!.postMessage(await containTask(() => benchmarkDetector(workerData as DetectorBenchmarkOptions)));
