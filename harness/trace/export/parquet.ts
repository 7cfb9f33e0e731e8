import { scheduler } from 'node:timers/promises';
import type { ColumnSource } from 'hyparquet-writer';
import type { Link } from '../../base/model/cluster.ts';
import type { Trace } from '../trace.ts';
import {
  type ExportFormat,
  getExportedTrialNumber,
  type HeartbeatRowBlock,
  hasSenderRestarts,
  iterateRowBlocks,
} from './define.ts';

/**
 * Exports a Parquet file with one row group per block of heartbeats. The file's key-value metadata describes
 * the trace.
 */
const parquet: ExportFormat = {
  description: 'for data frames and SQL: columns seq, sent_ms, arrived_ms (null if lost), peer, observer',
  ending: '.parquet',
  async write(trace, path, stop) {
    const { fileWriter, ParquetWriter, schemaFromColumnData } = await import('hyparquet-writer');
    const { about, trials, unfinished } = trace;
    const optional = { incarnations: hasSenderRestarts(trace), trials: trials.length > 1 };
    const file = fileWriter(path);
    const writer = new ParquetWriter({
      writer: file,
      schema: schemaFromColumnData({ columnData: buildColumns(NO_ROWS, NO_LINK, 1, optional) }),
      kvMetadata: [{ key: 'flatline', value: JSON.stringify({ about, unfinished }) }],
      createdBy: 'flatline',
    });
    for (const { link, trial, rows } of iterateTraceBlocks(trace)) {
      await scheduler.yield();
      stop.throwIfAborted();
      await writer.write({
        columnData: buildColumns(rows, link, trial, optional),
        rowGroupSize: rows.count,
      });
    }
    await writer.finish();
  },
};
export default parquet;

const NO_ROWS: HeartbeatRowBlock = {
  count: 0,
  seq: new Uint32Array(),
  sentAt: new Float64Array(),
  at: new Float64Array(),
  incarnation: new Uint32Array(),
};
const NO_LINK = { from: '', to: '' };

function* iterateTraceBlocks(
  trace: Trace,
): Generator<{ link: Link; trial: number; rows: HeartbeatRowBlock }> {
  for (const [i, trial] of trace.trials.entries())
    for (const observation of trial.observations)
      for (const rows of iterateRowBlocks(observation))
        yield { link: observation.link, trial: getExportedTrialNumber(trace, trial, i), rows };
}

function buildColumns(
  { count, seq, sentAt, at, incarnation }: HeartbeatRowBlock,
  { from, to }: Link,
  trial: number,
  optional: { readonly incarnations: boolean; readonly trials: boolean },
): ColumnSource[] {
  const repeat = (text: string): string[] => Array.from({ length: count }, () => text);
  return [
    {
      name: 'seq',
      type: 'INT64',
      nullable: false,
      encoding: 'DELTA_BINARY_PACKED',
      data: BigInt64Array.from(seq, BigInt),
    },
    { name: 'sent_ms', type: 'DOUBLE', nullable: false, data: sentAt },
    { name: 'arrived_ms', type: 'DOUBLE', data: Array.from(at, (ms) => (Number.isNaN(ms) ? null : ms)) },
    { name: 'peer', type: 'STRING', nullable: false, data: repeat(from) },
    { name: 'observer', type: 'STRING', nullable: false, data: repeat(to) },
    ...(optional.trials
      ? [
          {
            name: 'trial',
            type: 'INT64',
            nullable: false,
            data: BigInt64Array.from({ length: count }, () => BigInt(trial)),
          } as const,
        ]
      : []),
    ...(optional.incarnations
      ? [
          {
            name: 'incarnation',
            type: 'INT64',
            nullable: false,
            data: BigInt64Array.from(incarnation, BigInt),
          } as const,
        ]
      : []),
  ];
}
