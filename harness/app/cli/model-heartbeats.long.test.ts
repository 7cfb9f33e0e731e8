/** Tests that a run of a real system keeps the trials and heartbeats of its model apart from the system's. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { writeClusterDefinition } from '../../dev/testing/virtual-cluster/define.ts';
import { run } from '../../index.ts';

const NOTICE = 'These heartbeats were simulated for the model of healthy.';

async function runTwoTrials(system: string[]): Promise<string> {
  const { folder } = await run({
    system,
    simulate: true,
    keepLogs: true,
    out: createTestFolder(),
    reporters: ['html'],
    jobs: 1,
    scenario: {
      warmup: '1s',
      stretch: false,
      trials: 2,
      duration: '4s',
      faults: [{ fault: 'pause', node: 'n2', at: '1s', for: '800ms' }],
    },
  });
  return folder!;
}

const listLogFolders = (folder: string): string[] =>
  readdirSync(join(folder, 'traces'))
    .filter((name) => !name.endsWith('.fltrace'))
    .sort();

test('no command presents the heartbeats of the model as recorded, or counts its trials', async () => {
  const folder = await runTwoTrials([writeClusterDefinition({ transport: 'udp' })]);
  const cwd = createTestFolder();
  const print = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await flatline(args, { cwd });
    return `${stdout}${stderr}`.replace(/\s+/g, ' ');
  };
  expect(listLogFolders(folder)).toEqual(['scenario.1', 'scenario.2']);
  const page = readFileSync(join(folder, 'report.html'), 'utf8');
  expect(page).toContain('× 2 of 2');
  expect(page).not.toMatch(/trial [34]/);

  const info = await print('trace', 'info', folder);
  expect(info).toContain('origin simulated by flatline for the model of healthy');
  expect(info).toContain('time 2 trials of');

  expect(await print('trace', 'export', folder, '--to', 'csv', '-o', 'all.csv')).toContain(NOTICE);
  const rows = readFileSync(join(cwd, 'all.csv'), 'utf8').trim().split('\n');
  expect([...new Set(rows.map((row) => row.split(',').at(-1)))]).toEqual(['trial', '1', '2']);

  expect(await print('tune', folder, '-d', 'fixed', '--points', '2', '--jobs', '1')).toContain(NOTICE);

  const ofSystem = await print('explain', folder, '-d', 'healthy');
  expect(ofSystem).toMatch(/ s in trial 2, /);
  expect(ofSystem).not.toContain(NOTICE);
  expect(await print('explain', folder, '-d', 'healthy', '--trial', '2')).toMatch(/^Timeline of .* trial 2 /);
  const ofModel = await print('explain', folder, '-d', 'system:healthy');
  expect(ofModel).toContain(NOTICE);
  expect(ofModel).toContain('in simulated trial 2');
});

test('each of several systems has its own log directories', async () => {
  const folder = await runTwoTrials([
    writeClusterDefinition({ transport: 'udp' }),
    writeClusterDefinition({ transport: 'udp', bug: 'any-sender' }),
  ]);
  expect(listLogFolders(folder)).toEqual([
    'scenario.1@any-sender',
    'scenario.1@healthy',
    'scenario.2@any-sender',
    'scenario.2@healthy',
  ]);
});

test.each([
  [{ fault: 'bandwidth', kilobytesPerSecond: 1 }, false],
  [{ fault: 'latency', delay: '10ms' }, true],
] as const)('under %j, a model without a stream runs beside its system: %s', async (fault, hasModel) => {
  const lines: string[] = [];
  const { json } = await run({
    system: [writeClusterDefinition({ transport: 'udp' })],
    simulate: true,
    jobs: 1,
    log: (line) => lines.push(line),
    scenario: { warmup: '1s', stretch: false, duration: '4s', faults: [fault] },
  });
  const models = json.scenarios[0]!.rows.map(({ modelOf }) => modelOf);
  expect(models).toEqual(hasModel ? [undefined, 'healthy'] : [undefined]);
  expect(lines.some((line) => line.includes('runs without the model of healthy'))).toBe(!hasModel);
});
