import { createWriteStream } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { stringify } from 'csv-stringify/sync';
import { escapeCsvFormula, escapeForTextFile } from '../../base/util/escape.ts';
import { listObservations, type Trace } from '../trace.ts';
import { type ExportFormat, getExportedTrialNumber, hasSenderRestarts, iterateRowBlocks } from './define.ts';

/** The CSV export format, which `flatline trace import` can read back. */
const csv: ExportFormat = {
  description: 'one heartbeat per line: seq,sent_ms,arrived_ms (empty if lost),peer',
  ending: '.csv',
  write: (trace, path, signal) =>
    pipeline(Readable.from(generateCsvChunks(trace)), createWriteStream(path), { signal }),
};
export default csv;

/**
 * Yields the CSV text in chunks. Only names go through the CSV library: numbers never need quoting, and there
 * are millions of them.
 */
function* generateCsvChunks(trace: Trace): Generator<string> {
  const hasObservers = new Set(listObservations(trace).map(({ link }) => link.to)).size > 1;
  const hasTrials = trace.trials.length > 1;
  const hasIncarnations = hasSenderRestarts(trace);
  const formatNameCells = (peer: string, observer: string, trial: string): string =>
    stringify([[peer, ...(hasObservers ? [observer] : []), ...(hasTrials ? [trial] : [])]]);
  yield `seq,sent_ms,arrived_ms,${hasIncarnations ? 'incarnation,' : ''}${formatNameCells('peer', 'observer', 'trial')}`;
  const observations = trace.trials.flatMap((trial, i) =>
    trial.observations.map((observation) => ({
      trial: String(getExportedTrialNumber(trace, trial, i)),
      observation,
    })),
  );
  for (const { trial, observation } of observations) {
    const nameCells = formatNameCells(
      escapeCsvFormula(escapeForTextFile(observation.link.from)),
      escapeCsvFormula(escapeForTextFile(observation.link.to)),
      trial,
    );
    for (const { count, seq, sentAt, at, incarnation } of iterateRowBlocks(observation)) {
      let text = '';
      for (let i = 0; i < count; i++) {
        const arrived = Number.isNaN(at[i]!) ? '' : at[i]!;
        text += `${seq[i]!},${sentAt[i]!},${arrived},${hasIncarnations ? `${incarnation[i]!},` : ''}${nameCells}`;
      }
      yield text;
    }
  }
}
