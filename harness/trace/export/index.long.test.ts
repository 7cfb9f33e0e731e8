import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { execa } from 'execa';
import { asyncBufferFromFile, parquetMetadataAsync, parquetReadObjects } from 'hyparquet';
import { describe, expect, test } from 'vitest';
import { importLogText } from '../../dev/testing/logs.ts';
import { AWKWARD_TEST_NAMES } from '../../dev/testing/names.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { planTestTrials } from '../../dev/testing/scenarios.ts';
import { writeSimulatedScenarioTrace } from '../../dev/testing/simulated.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  TEST_TRACE_METADATA,
} from '../../dev/testing/traces.ts';
import { readTrace } from '../read.ts';
import { scenarioTracePath } from '../run-traces.ts';
import { listObservations, type Trace } from '../trace.ts';
import {
  type ExportFormatName,
  exportFormats,
  exportTrace,
  filterTraceToLink,
  filterTraceToTrial,
} from './index.ts';
import { buildNpyHeader } from './npy.ts';

const defaults = { force: false, stop: new AbortController().signal };

const save = (trace: Trace, format: ExportFormatName, path: string, options = defaults): Promise<void> =>
  exportTrace(trace, exportFormats[format], path, options);

const simple = buildTestTrace([
  buildTestObservation([
    { seq: 0, sentAt: 0, at: 1.5 },
    { seq: 1, sentAt: 100.001 },
    { seq: 2, sentAt: 200, at: 201.25 },
  ]),
  buildTestObservation([{ seq: 7, sentAt: 10, at: 12 }], { link: { from: 'a "b",\nc', to: 'observer' } }),
]);
/** A trace with two observers, and a sender that restarts. */
const complex = buildTestTrace([
  ...listObservations(simple),
  buildTestObservation(
    [
      { seq: 5, sentAt: 0, at: 1 },
      { seq: 0, sentAt: 900, at: 901, incarnation: 1 },
    ],
    { link: { from: 'n1', to: 'other' } },
  ),
]);

describe('csv', () => {
  test('writes a line per heartbeat, and quotes names if necessary', async () => {
    const path = join(createTestFolder(), 'x.csv');
    await save(simple, 'csv', path);
    expect(readFileSync(path, 'utf8')).toBe(
      'seq,sent_ms,arrived_ms,peer\n0,0,1.5,n1\n1,100.001,,n1\n2,200,201.25,n1\n7,10,12,"a ""b"",\nc"\n',
    );
  });

  test('adds columns for observers and incarnations if there are several', async () => {
    const path = join(createTestFolder(), 'x.csv');
    await save(complex, 'csv', path);
    const lines = parse(readFileSync(path, 'utf8'), { columns: true });
    expect(lines.slice(-3)).toEqual([
      {
        seq: '7',
        sent_ms: '10',
        arrived_ms: '12',
        incarnation: '0',
        peer: 'a "b",\nc',
        observer: 'observer',
      },
      { seq: '5', sent_ms: '0', arrived_ms: '1', incarnation: '0', peer: 'n1', observer: 'other' },
      { seq: '0', sent_ms: '900', arrived_ms: '901', incarnation: '1', peer: 'n1', observer: 'other' },
    ]);
  });

  test('a spreadsheet calculates no name, and the import gives each one back', async () => {
    const names = [...AWKWARD_TEST_NAMES, "'=1+1", '+cmd', '-x', '@sum', "it's"];
    const links = names.map((from) => ({ from, to: '=observer' }));
    const trace = buildTestTrace(
      links.map((link) => buildTestObservation(buildSteadyHeartbeats(3, 100), { link })),
    );
    const path = join(createTestFolder(), 'x.csv');
    await save(trace, 'csv', path);
    const text = readFileSync(path, 'utf8');
    const peers = parse<{ peer: string }>(text, { columns: true }).map(({ peer }) => peer);
    expect(peers.filter((peer) => /^[=+\-@]/.test(peer))).toEqual([]);
    const { trial } = await importLogText(text);
    expect(trial.observations.map(({ link }) => link.from)).toEqual(names);
  });

  test('keeps the microseconds of a long trace', async () => {
    const path = join(createTestFolder(), 'x.csv');
    const observation = buildTestObservation(
      buildSteadyHeartbeats(70_000, 100_000.001, (seq) => (seq % 9 === 0 ? null : (seq % 1000) / 1000)),
    );
    await save(buildTestTrace([observation]), 'csv', path);
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n').slice(1);
    expect(lines.length).toBe(70_000);
    const arrived = lines.map((line) => line.split(',')[2]!).filter((ms) => ms !== '');
    expect(arrived.every((ms, i) => Number(ms) === observation.heard.at[i])).toBe(true);
  });
});

describe('parquet', () => {
  test('writes all heartbeats, with null for lost ones', async () => {
    const path = join(createTestFolder(), 'x.parquet');
    await save(simple, 'parquet', path);
    const file = await asyncBufferFromFile(path);
    expect(await parquetReadObjects({ file })).toEqual([
      { seq: 0n, sent_ms: 0, arrived_ms: 1.5, peer: 'n1', observer: 'observer' },
      { seq: 1n, sent_ms: 100.001, arrived_ms: null, peer: 'n1', observer: 'observer' },
      { seq: 2n, sent_ms: 200, arrived_ms: 201.25, peer: 'n1', observer: 'observer' },
      { seq: 7n, sent_ms: 10, arrived_ms: 12, peer: 'a "b",\nc', observer: 'observer' },
    ]);
    const { key_value_metadata: kept } = await parquetMetadataAsync(file);
    expect(JSON.parse(kept![0]!.value!)).toEqual({ about: TEST_TRACE_METADATA, unfinished: false });
  });

  test('adds a column for incarnations if a sender restarted', async () => {
    const path = join(createTestFolder(), 'x.parquet');
    await save(complex, 'parquet', path);
    const rows = await parquetReadObjects({ file: await asyncBufferFromFile(path) });
    expect(rows.map(({ incarnation, observer }) => [incarnation, observer]).slice(-3)).toEqual([
      [0n, 'observer'],
      [0n, 'other'],
      [1n, 'other'],
    ]);
  });

  test('writes several row groups, and the highest sequence number', async () => {
    const path = join(createTestFolder(), 'x.parquet');
    const beats = buildSteadyHeartbeats(70_000, 100, (seq) => (seq % 9 === 0 ? null : 1));
    const observation = buildTestObservation([...beats, { seq: 2 ** 32 - 1, sentAt: 1e9, at: 1e9 + 1 }]);
    await save(buildTestTrace([observation]), 'parquet', path);
    const file = await asyncBufferFromFile(path);
    expect((await parquetMetadataAsync(file)).row_groups.length).toBe(2);
    const rows = await parquetReadObjects({ file });
    expect(rows.length).toBe(70_001);
    expect(
      rows.every(
        ({ seq, arrived_ms: at }, i) =>
          i === 70_000 || (seq === BigInt(i) && (at === null) === (i % 9 === 0)),
      ),
    ).toBe(true);
    expect(rows.at(-1)!['seq']).toBe(4_294_967_295n);
  });

  test('writes an empty table for a trace without heartbeats', async () => {
    const path = join(createTestFolder(), 'x.parquet');
    await save(buildTestTrace([]), 'parquet', path);
    expect(await parquetReadObjects({ file: await asyncBufferFromFile(path) })).toEqual([]);
  });
});

const numpy = await execa('python3', ['-c', 'import numpy'], { reject: false });

describe('npy', () => {
  test('the header describes the data and aligns them', () => {
    for (const count of [0, 3, 12_345_678_901]) {
      const header = buildNpyHeader('<f8', count);
      expect(header.length % 64).toBe(0);
      expect(header.readUInt16LE(8)).toBe(header.length - 10);
      expect(header.toString('latin1', 0, 8)).toBe('\x93NUMPY\x01\x00');
      expect(header.toString('latin1')).toMatch(/\} *\n$/);
      expect(header.toString('latin1')).toContain(
        `{'descr': '<f8', 'fortran_order': False, 'shape': (${count},), }`,
      );
    }
  });

  test('writes a folder per link with a file per column, and about.json', async () => {
    const path = join(createTestFolder(), 'x-npy');
    await save(simple, 'npy', path);
    const data = (name: string): Buffer => {
      const bytes = readFileSync(join(path, 'n1-observer', name));
      return bytes.subarray(10 + bytes.readUInt16LE(8));
    };
    const floats = (bytes: Buffer): number[] =>
      Array.from({ length: bytes.length / 8 }, (_, i) => bytes.readDoubleLE(8 * i));
    expect(floats(data('sent_ms.npy'))).toEqual([0, 100.001, 200]);
    expect(floats(data('arrived_ms.npy'))).toEqual([1.5, Number.NaN, 201.25]);
    expect([0, 4, 8].map((at) => data('seq.npy').readUInt32LE(at))).toEqual([0, 1, 2]);
    const { about, trials } = JSON.parse(readFileSync(join(path, 'about.json'), 'utf8')) as {
      about: unknown;
      trials: { trial: number; observations: { folder: string; rows: number }[] }[];
    };
    expect(about).toEqual(TEST_TRACE_METADATA);
    expect(trials.map(({ trial }) => trial)).toEqual([1]);
    expect(trials[0]!.observations.map(({ folder, rows }) => [folder, rows])).toEqual([
      ['n1-observer', 3],
      ['a%20%22b%22%2C%0Ac-observer', 1],
    ]);
  });

  test('link names never lead out of the folder, and similar names get separate folders', async () => {
    const links = [
      { from: '..', to: '/etc' },
      { from: 'N', to: 'o' },
      { from: 'n', to: 'o' },
      { from: 'n', to: 'o' },
    ];
    const path = join(createTestFolder(), 'x-npy');
    await save(
      buildTestTrace(links.map((link) => buildTestObservation(buildSteadyHeartbeats(2, 100), { link }))),
      'npy',
      path,
    );
    expect(readdirSync(path).sort()).toEqual(['%2e.-%2Fetc', 'N-o', 'about.json', 'n-o~2', 'n-o~3']);
  });

  test('folders keep letters of all scripts, and long names fit the file system', async () => {
    const names = ['测试', 'परीक्षण', 'ж'.repeat(300), `${'ж'.repeat(300)}2`, 'w'.repeat(300), '\ud800'];
    const links = names.map((from) => ({ from, to: 'o' }));
    const path = join(createTestFolder(), 'x-npy');
    await save(
      buildTestTrace(links.map((link) => buildTestObservation(buildSteadyHeartbeats(2, 100), { link }))),
      'npy',
      path,
    );
    const folders = readdirSync(path);
    expect(folders).toHaveLength(names.length + 1);
    expect(folders).toEqual(expect.arrayContaining(['测试-o', 'परीक्षण-o', `${'ж'.repeat(120)}~2`]));
  });

  test.skipIf(numpy.failed)('NumPy loads it', async () => {
    const path = join(createTestFolder(), 'x-npy');
    await save(complex, 'npy', path);
    const script = `import numpy as n, sys
for name in ('seq', 'sent_ms', 'arrived_ms', 'incarnation'):
  column = n.load(sys.argv[1] + '/n1-observer/' + name + '.npy'); print(name, column.dtype, column.tolist())`;
    const { stdout } = await execa('python3', ['-c', script, path]);
    expect(stdout.split('\n')).toEqual([
      'seq uint32 [0, 1, 2]',
      'sent_ms float64 [0.0, 100.001, 200.0]',
      'arrived_ms float64 [1.5, nan, 201.25]',
      'incarnation uint32 [0, 0, 0]',
    ]);
  });
});

describe.each(Object.keys(exportFormats) as ExportFormatName[])('%s', (format) => {
  test('replaces an existing export only with force', async () => {
    const folder = createTestFolder();
    const path = join(folder, 'x');
    await save(simple, format, path);
    await expect(save(complex, format, path)).rejects.toMatchObject({ code: 'file-exists' });
    await save(complex, format, path, { ...defaults, force: true });
    expect(readdirSync(folder)).toEqual(['x']);
  });

  test('never replaces a folder with other files', async () => {
    const folder = createTestFolder();
    mkdirSync(join(folder, 'thesis'));
    writeFileSync(join(folder, 'thesis', 'about.json'), '{}');
    writeFileSync(join(folder, 'thesis', 'thesis.tex'), '');
    const path = join(folder, 'thesis');
    await expect(save(simple, format, path, { ...defaults, force: true })).rejects.toMatchObject({
      code: 'file-exists',
    });
    expect(existsSync(join(path, 'thesis.tex'))).toBe(true);
  });

  test('reports a path that cannot be written, and leaves no files', async () => {
    const folder = createTestFolder();
    writeFileSync(join(folder, 'file'), '');
    await expect(save(simple, format, join(folder, 'file', 'x'))).rejects.toMatchObject({
      code: 'write-failed',
    });
    expect(readdirSync(folder)).toEqual(['file']);
  });

  test('leaves no files if it is aborted', async () => {
    const folder = createTestFolder();
    const stop = AbortSignal.abort();
    await expect(save(simple, format, join(folder, 'x'), { ...defaults, stop })).rejects.toMatchObject({
      name: 'AbortError',
    });
    expect(readdirSync(folder)).toEqual([]);
  });
});

test('filterTraceToTrial keeps one trial, and rejects unknown numbers', async () => {
  const { plans } = planTestTrials({ trials: 3, phases: [{ name: 'a', for: '1s' }] });
  const run = createTestFolder();
  mkdirSync(join(run, 'traces'));
  await writeSimulatedScenarioTrace(run, 'test', plans);
  const trace = readTrace(scenarioTracePath(run, 'test'));
  expect(filterTraceToTrial(trace, 2).trials).toEqual([trace.trials[1]]);
  expect(() => filterTraceToTrial(trace, 4)).toThrow(
    expect.objectContaining({ code: 'unknown-name', fix: expect.stringContaining('from 1 to 3') }),
  );
});

test('filterTraceToLink keeps one link, and rejects unknown names', () => {
  const only = filterTraceToLink(complex, 'n1-other');
  expect(listObservations(only).map(({ link }) => link.to)).toEqual(['other']);
  expect(() => filterTraceToLink(complex, 'n1-othr')).toThrow(
    expect.objectContaining({
      code: 'unknown-name',
      message: expect.stringContaining('did you mean "n1-other"?'),
    }),
  );
});
