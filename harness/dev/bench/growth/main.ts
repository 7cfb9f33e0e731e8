/**
 * Measures how time and memory of each main job grow when there is ten times as much to do (`npm run bench`). The factor of time leaves out
 * the start, so 10 means that time grows with the work. Processor time counts, because other programs slow down a clock.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { round } from '../../../base/util/units.ts';
import { print, printHead } from '../print.ts';
import { JOBS, type Job } from './jobs.ts';

/** From here on, a job is marked: processor time of the same work differs by a factor of up to two. */
const TOO_MUCH = 20;
/** Less than this many seconds is not worth a factor. */
const NOTICEABLE = 1;
/** At the smaller sizes, where the start takes most of the time. */
const ATTEMPTS = 2;
const BIN = fileURLToPath(new URL('../../../app/cli/bin.ts', import.meta.url));
const USAGE = new URL('./usage.ts', import.meta.url).href;

interface Usage {
  readonly seconds: number;
  readonly megabytes: number;
}

async function measured(args: readonly string[], cwd: string): Promise<Usage> {
  const file = join(cwd, 'usage.json');
  const { exitCode, stderr } = await execaNode(BIN, args, {
    cwd,
    env: { FLATLINE_USAGE: file },
    nodeOptions: ['--conditions=flatline-source', `--import=${USAGE}`],
    reject: false,
  });
  // 1 to 3 are verdicts
  if (exitCode === undefined || exitCode > 3)
    throw new Error(`flatline ${args.join(' ').slice(0, 200)}: ${stderr}`);
  return JSON.parse(readFileSync(file, 'utf8')) as Usage;
}

/** The least of several attempts, because interference only adds to it. */
async function least(job: Job, size: number, folder: string, attempts: number): Promise<Usage> {
  const all: Usage[] = [];
  const { makes } = job;
  const args = [...job.command(size, folder), ...(makes ? ['--name', makes] : [])];
  for (let i = 0; i < attempts; i++) {
    if (makes) rmSync(join(folder, '.flatline', 'runs', makes), { recursive: true, force: true });
    all.push(await measured(args, folder));
  }
  return {
    seconds: Math.min(...all.map(({ seconds }) => seconds)),
    megabytes: Math.min(...all.map(({ megabytes }) => megabytes)),
  };
}

async function growth(job: Job): Promise<string[]> {
  const { name, of, sizes } = job;
  const [start, one, ten] = sizes;
  const nothing = await least(job, start, folders.start, ATTEMPTS);
  const usual = await least(job, one, folders.one, ATTEMPTS);
  const much = await least(job, ten, folders.ten, 1);
  const each = (usage: Usage, size: number): number => (usage.seconds - nothing.seconds) / (size - start);
  const factor = (10 * each(much, ten)) / each(usual, one);
  const grows = much.seconds - nothing.seconds > NOTICEABLE;
  return [
    name.padEnd(16),
    `${one} → ${ten} ${of}`.padEnd(34),
    `${round(usual.seconds)} → ${round(much.seconds)} s`.padEnd(15),
    (grows ? `× ${round(factor)}` : 'hardly').padEnd(8),
    `${round(usual.megabytes)} → ${round(much.megabytes)} MB`.padEnd(16),
    `× ${round(much.megabytes / usual.megabytes)}`.padEnd(7),
    grows && (factor < 0 || factor > TOO_MUCH) ? 'time grows faster than the work' : '',
  ];
}

printHead('CPU time and memory of each job');
const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
const folders = { start: join(folder, 'start'), one: join(folder, 'one'), ten: join(folder, 'ten') };
for (const one of Object.values(folders)) mkdirSync(one);
try {
  for (const job of JOBS) print((await growth(job)).join('   ').trimEnd());
} finally {
  rmSync(folder, { recursive: true });
}
