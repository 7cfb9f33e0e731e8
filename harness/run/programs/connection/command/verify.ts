/** Proves, before time 0, that the faults of a trial will reach the ends that are commands. */
import { setTimeout as sleep } from 'node:timers/promises';
import { getSendingNode, getWallClockStep } from '../../../../base/effects.ts';
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { formatDuration } from '../../../../base/util/format-time.ts';
import { HostInterferenceError } from '../../../cluster/host-interference.ts';
import type { ConnectionEnd } from '../end.ts';
import type { ConnectionNetwork } from '../network.ts';
import { getTestedSystem } from '../tested-system.ts';
import type { TrialWallClock } from './wall-clock-fallback.ts';

// The following numbers are judgement calls.
/** Far more than a heartbeat, and little enough for any send queue. */
const PROBE_TRAFFIC = { bytes: 1000, burst: 16 } as const;
/** Compression takes at most a third off random letters and digits. */
const MIN_FORWARDED_BYTES = (PROBE_TRAFFIC.bytes * PROBE_TRAFFIC.burst) / 2;
const MAX_FORWARDING_TIME_MS: Ms = 5000;
const POLL_PERIOD_MS: Ms = 10;

export function stepsWallClockOf(node: NodeId, { faultEvents }: TrialPlan): boolean {
  return faultEvents.some(({ effect }) => getWallClockStep(effect)?.node === node);
}

/** Returns why the scenario cannot apply, if it cannot. Throws if a command does not forward its input. */
export async function verifyCommands(
  ends: readonly ConnectionEnd[],
  plan: TrialPlan,
  network: ConnectionNetwork,
  wallClock: TrialWallClock | undefined,
): Promise<string | undefined> {
  const commands = ends.filter(({ isCommand }) => isCommand);
  const stepped =
    wallClock?.kind === 'incompatible' ? [] : commands.filter(({ node }) => stepsWallClockOf(node, plan));
  for (const { recorder, process } of stepped) {
    const reason =
      wallClock?.kind === 'unavailable'
        ? `${wallClock.reason}; ${wallClock.fix}`
        : await process.checkWallClock();
    if (reason !== undefined) return `flatline cannot step the wall clock of the ${recorder.role}: ${reason}`;
  }
  for (const end of commands) {
    const sends = plan.faultEvents.some(({ effect }) => getSendingNode(effect) === end.node);
    if (sends && end.recorder.canSend) await verifyForwarding(end, plan, network);
  }
  // The library is to blame only if everything else has worked without it.
  if (wallClock?.kind !== 'incompatible') return undefined;
  return `flatline cannot step the wall clock of a command that starts only without the preloaded library, as with another C library or a sanitizer (${wallClock.startupError})`;
}

async function verifyForwarding(
  end: ConnectionEnd,
  plan: TrialPlan,
  network: ConnectionNetwork,
): Promise<void> {
  const readSentBytes = async (): Promise<number> => (await network.readTraffic(end.node)).payloadBytes;
  const before = await readSentBytes();
  const start = performance.now();
  const { drops } = end.recorder;
  await end.process.startTraffic(PROBE_TRAFFIC);
  let sent = 0;
  while (sent < MIN_FORWARDED_BYTES && performance.now() - start < MAX_FORWARDING_TIME_MS) {
    await sleep(POLL_PERIOD_MS);
    sent = (await readSentBytes()) - before;
  }
  if (sent >= MIN_FORWARDED_BYTES && !(await sendsAsMuchAlone(readSentBytes, performance.now() - start)))
    return;
  const { role } = end.recorder;
  if (end.recorder.drops > drops)
    throw new HostInterferenceError(
      `the ${role} lost its connection before the first message had crossed it`,
    );
  const { bytes, burst } = PROBE_TRAFFIC;
  const seen =
    sent < MIN_FORWARDED_BYTES ? `only ${sent} bytes crossed the link` : 'its traffic did not change';
  throw new FlatlineError(
    'detector-failed',
    `the ${role} does not forward its standard input: it got ${burst} lines of ${bytes} bytes, and ${seen} within ${formatDuration(MAX_FORWARDING_TIME_MS)}`,
    {
      where: getTestedSystem(plan).file,
      fix: `send each line on the connection at once, or remove \`send\` from the ${role} to skip the scenarios with traffic`,
    },
  );
}

/**
 * Whether a program keeps sending at the same rate when its input must have been used up, so that the bytes
 * were its own.
 * @param took the time in which it sent half as much as its input
 */
async function sendsAsMuchAlone(readSentBytes: () => Promise<number>, took: Ms): Promise<boolean> {
  await sleep(2 * took);
  const before = await readSentBytes();
  await sleep(took);
  return (await readSentBytes()) - before >= 0.75 * MIN_FORWARDED_BYTES;
}
