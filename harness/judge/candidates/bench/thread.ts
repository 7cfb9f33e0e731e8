import { parentPort, workerData } from 'node:worker_threads';
import { benchmarkDetector, type DetectorBenchmarkOptions } from './measure.ts';

parentPort!.postMessage(await benchmarkDetector(workerData as DetectorBenchmarkOptions));
