/** Measures a few seeded runs of each kind of subject, whose figures each release pins in its kit. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import type { SubjectKind } from '../../base/result/revision.ts';
import type { Result } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';

export const PINNED_FIGURES_FILE = 'pinned-figures.json';

/** The values of the metrics, and the row's own `revision` if it has one, by scenario and configuration. */
export type PinnedFigures = Record<string, Record<string, number>>;

const SUBJECTS_FOLDER = join(packageRoot(), 'harness/dev/testdata/pinned');

/** The arguments of `flatline run --simulate`. The subjects' files never change. */
const RUNS: Readonly<Record<SubjectKind, readonly string[]>> = {
  detector: [
    'crash lossy-link gc-pause wan-spikes partition-drop -d fixed:300ms phi chen',
    '--fault loss:2% pause:for=2s,every=5m partition:for=4s,every=10m --transport stream -d fixed:3s akka --trials 2',
    '--fault loss:5% latency:20ms -d system:etcd system:nats system:kubernetes --trials 2',
    '--fault loss:5% latency:100ms,jitter=20ms -d all --trials 1',
    '--fault loss:5% latency:100ms,jitter=20ms -d systems --trials 1',
    '--fault loss:5% latency:20ms -d ./prober.mjs --trials 2',
  ],
  protocol: ['crash lossy-link -p swim ring ping --trials 2'],
  connection: ['idle silent server-restart --system ./heartbeat.mjs'],
  cluster: ['crash short-isolation --system ./cluster.ts'],
};

const METRICS = [
  'detection_time_mean',
  'detection_time_p50',
  'detection_time_p99',
  'unreachable_time_p50',
  'false_positives',
  'observed_time',
  'query_accuracy',
  'tolerated_pause',
  'messages_sent',
  'wire_bytes_sent',
];

/** Versions of Node.js may differ in the last digits of a logarithm. */
const SIGNIFICANT_DIGITS = 9;

export async function measurePinnedFigures(subject: SubjectKind): Promise<PinnedFigures> {
  const figures: PinnedFigures = {};
  for (const [index, args] of RUNS[subject].entries()) {
    const { scenarios } = await simulate(args.split(' '));
    for (const { name, rows } of scenarios) {
      for (const { label, metrics, revision } of rows) {
        const values = METRICS.flatMap((id) => {
          const value = metrics[id]?.value;
          return typeof value === 'number' ? [[id, Number(value.toPrecision(SIGNIFICANT_DIGITS))]] : [];
        });
        figures[`run ${index + 1}, ${name}, ${label}`] = {
          ...Object.fromEntries(values),
          ...(revision && { revision }),
        };
      }
    }
  }
  return figures;
}

async function simulate(args: readonly string[]): Promise<Result> {
  const out = mkdtempSync(join(tmpdir(), 'flatline-pinned-'));
  const flags = ['--simulate', '--no-config', '--jobs', '1', '--reporter', 'json', '--json', '--out', out];
  try {
    // A failed check does not matter here.
    const { stdout, stderr } = await execaNode(
      join(packageRoot(), 'harness/app/cli/bin.ts'),
      ['run', ...args, ...flags],
      { cwd: SUBJECTS_FOLDER, nodeOptions: ['--conditions=flatline-source'], reject: false },
    );
    if (stdout === '') throw new Error(stderr);
    return JSON.parse(stdout) as Result;
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}
