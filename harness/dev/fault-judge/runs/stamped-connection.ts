/** Runs the connection system of stamps.js, and judges the messages in its logs. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { findMax, findMin } from '../../../base/stats/arrays.ts';
import { isInVirtualTime, isOnKernelNetwork } from '../../../base/subject.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import type { TracedLink, TrialEvidence } from '../evidence.ts';
import { judgeFaultDelivery } from '../judge-trial.ts';
import type { FaultJudgement } from '../judgement.ts';
import type { ScenarioText } from '../written-scenario.ts';
import { type CommandTrial, runScenarioTexts } from './command.ts';
import { readTrialEvidence } from './trace-evidence.ts';

interface StampLog {
  readonly node: NodeId;
  readonly lines: readonly StampLogLine[];
  /** The offset to the trial's clock at each call of `up()`, whose time is in both the trace and the log. */
  readonly offsets: readonly { readonly min: Ms; readonly max: Ms }[];
}

interface StampLogLine {
  readonly event: string;
  readonly time: Ms;
  /** The stamp, or for `up`, the time after the call. */
  readonly value: string;
  /** For `sent`: when the node reported the connection as up. */
  readonly connectedAt: Ms;
}

/** The settings and the message size of stamps.js. */
const STAMPS = { interval: 100, timeout: 400, bytes: 100 };
/** A live trial is repeated if the host is late by a fraction of `timeout`, which stamps.js does not use. */
const LIVE_TIMEOUT_MS: Ms = 30_000;

export function runStampedConnection(
  cwd: string,
  scenarios: Readonly<Record<string, ScenarioText>>,
  flags: readonly string[],
): Promise<CommandTrial[]> {
  copyFileSync(new URL('stamps.js', import.meta.url), join(cwd, 'stamps.mjs'));
  const system = flags.includes('--simulate') ? './stamps.mjs' : `./stamps.mjs:timeout=${LIVE_TIMEOUT_MS}ms`;
  return runScenarioTexts(cwd, scenarios, ['--system', system, '--keep-logs', ...flags]);
}

export function judgeStampedConnection(run: CommandTrial, judgement: FaultJudgement): FaultJudgement {
  const evidence = readStampedEvidence(run);
  const system = evidence.isLive ? { ...STAMPS, timeout: LIVE_TIMEOUT_MS } : STAMPS;
  return judgeFaultDelivery(run.text, evidence, { judgement, system });
}

export function readStampedEvidence(run: CommandTrial): TrialEvidence {
  const isLive = !isInVirtualTime(run.trial.plan.pattern);
  const logs = ['client', 'server'].map((node) => readLog(run, node));
  // Live processes share one clock, and each simulated process has its own.
  const offsets = logs.flatMap((log) => log.offsets);
  const minOffset = findMax(offsets.map(({ min }) => min));
  const maxOffset = findMin(offsets.map(({ max }) => max));
  const shifted = new Map(
    logs.map((log) => [log.node, shiftToTrialClock(log, isLive ? maxOffset : undefined, run.trial.plan.end)]),
  );
  return {
    ...readTrialEvidence(run.trial),
    isLive,
    sender: 'program',
    isProxied: isLive && !isOnKernelNetwork(run.trial.plan.pattern),
    links: [readLink(shifted, 'client', 'server'), readLink(shifted, 'server', 'client')],
    clockError: isLive ? Math.abs(maxOffset - minOffset) : 0,
  };
}

function readLog({ trial, logFolder }: CommandTrial, node: NodeId): StampLog {
  const text = readFileSync(join(logFolder, `${node}.log`), 'utf8');
  const matches = [...text.matchAll(/^(up|sent|read) (\S+) (\S+) ?(\S*)$/gm)];
  const lines = matches.map(([, event, time, value, connectedAt]) => ({
    event: event!,
    time: Number(time),
    value: value!,
    connectedAt: Number(connectedAt),
  }));
  const ups = lines.filter(({ event }) => event === 'up');
  const offsets = trial
    .product!.events!.filter((event) => event.kind === 'up' && event.node === node)
    .map(({ at }, i) => ({ min: at - Number(ups[i]!.value), max: at - ups[i]!.time }));
  return { node, lines, offsets };
}

function shiftToTrialClock(
  { lines, offsets }: StampLog,
  sharedOffset: Ms | undefined,
  end: Ms,
): StampLogLine[] {
  let lastUp = -1;
  return lines.flatMap((line) => {
    if (line.event === 'up') lastUp++;
    // The trace has no `up()` from after the end of the trial.
    const offset = sharedOffset ?? offsets[lastUp]?.max ?? Infinity;
    const time = line.time + offset;
    return time < end ? { ...line, time, connectedAt: roundToMicroseconds(line.connectedAt + offset) } : [];
  });
}

function readLink(logs: ReadonlyMap<NodeId, readonly StampLogLine[]>, from: NodeId, to: NodeId): TracedLink {
  const reads = logs.get(to)!.filter(({ event }) => event === 'read');
  const readsByStamp = Map.groupBy(reads, ({ value }) => value);
  const messages = logs
    .get(from)!
    .filter(({ event }) => event === 'sent')
    .map(({ time, value: stamp, connectedAt }) => ({
      sentAt: time,
      arrivals: (readsByStamp.get(stamp) ?? []).map((read) => read.time),
      connectedAt,
    }));
  return { link: { from, to }, messages };
}
