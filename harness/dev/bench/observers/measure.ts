/** Prints the CPU microseconds of one further heartbeat or probe. Arguments: the driver, the design and the peers. */
import { fileURLToPath } from 'node:url';
import { install } from '@sinonjs/fake-timers';
import { Rng } from '../../../base/stats/random.ts';
import { getProcessCpuTime } from '../../../judge/bench/cpu-time.ts';
import { scoreSimulatedScenario } from '../../testing/score-simulated.ts';
import { printLine } from '../print.ts';
import { DESIGNS, type Design } from './subjects.ts';

const INTERVAL_MS = 1000;
const LOSS = 0.01;
/** The difference between the last two leaves out all fixed costs. The first warms up. */
const HEARTBEATS = [100_000, 100_000, 500_000] as const;

const [driver, design, peerCount] = process.argv.slice(2) as ['flatline' | 'fake-timers', Design, string];
const peers = Array.from({ length: Number(peerCount) }, (_, i) => `n${i + 1}`);

/** Also records each trial, and scores it. */
async function driveWithFlatline(intervals: number): Promise<void> {
  await scoreSimulatedScenario({
    heartbeat: { interval: `${INTERVAL_MS}ms` },
    topology: { shape: 'star', senders: peers.length },
    background: [{ fault: 'loss', rate: `${100 * LOSS}%` }],
    trials: 1,
    duration: `${intervals * INTERVAL_MS}ms`,
    detectors: [{ use: fileURLToPath(new URL('./subjects.ts', import.meta.url)), with: { design } }],
  });
}

/** What a user would write instead: a timer for each sender, and one for each message on its way. */
async function driveWithFakeTimers(intervals: number): Promise<void> {
  const clock = install({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval'],
    loopLimit: Number.MAX_VALUE,
  });
  const random = new Rng(1, 'bench');
  const send = (arrive: () => void): void => void (random.float() >= LOSS && setTimeout(arrive, 1));
  const ignore = (): void => undefined;
  const ping = (): Promise<void> => new Promise((resolve) => send(resolve));
  const context = { peers, interval: INTERVAL_MS, suspect: ignore, trust: ignore, ping, store: new Map() };
  const { heartbeat } = DESIGNS[design](context);
  for (const peer of heartbeat ? peers : [])
    setTimeout(() => setInterval(send, INTERVAL_MS, () => heartbeat!(peer)), random.float() * INTERVAL_MS);
  await clock.tickAsync(intervals * INTERVAL_MS);
  clock.uninstall();
}

const drive = driver === 'flatline' ? driveWithFlatline : driveWithFakeTimers;
const times: number[] = [];
for (const heartbeats of HEARTBEATS) {
  const start = getProcessCpuTime();
  await drive(heartbeats / peers.length);
  times.push(getProcessCpuTime() - start);
}
printLine(String((1000 * (times[2]! - times[1]!)) / (HEARTBEATS[2] - HEARTBEATS[1])));
