/** Finds out how many heartbeats the scouts of a monitor need, on a link that is bad enough to show it. */
import { collectDeadlines } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { UNREAD } from '../../base/upcoming-heartbeats.ts';
import { MonitorDetector, type MonitorTraits } from './detector.ts';
import type { MonitorSource } from './instance.ts';
import { DetectorRefusal } from './refusal.ts';

/** These heartbeats have heavy jitter and loss. All numbers of the probe are judgement calls. */
const DISTURBED_HEARTBEATS = 256;
const LOSS_PROBABILITY = 0.3;
/** The heartbeats that are lost before some of them. The longest outage outlasts any usual timeout. */
const OUTAGES = new Map([
  [40, 3],
  [80, 8],
  [120, 150],
  [180, 20],
]);
/** The audits come after this many heartbeats: soon after each outage, and in between. */
const DISTURBED_AUDITS = [
  20, 41, 42, 60, 81, 83, 100, 121, 122, 125, 136, 150, 170, 181, 184, 200, 220, 240, 256,
];
/** If the disturbance matters, a calm follows, in which these audits show for how long. */
const CALM_AUDITS = [4, 16, 48, 96, 192, 384, 768, 1536].map((calm) => DISTURBED_HEARTBEATS + calm);
/** A sweep rounds a deadline, so a scout can be right by chance with too short a lead-in. */
const LEAD_IN_SAFETY_FACTOR = 2;

/** @param memory what the monitor declares as its `memory` */
export function probeMonitor(source: MonitorSource, memory: number): MonitorTraits {
  const heartbeats = drawProbeHeartbeats(source.interval);
  const detector = new MonitorDetector(source, {
    leadIn: 1,
    restoresTrustByTimer: false,
    timeOfDay: 0,
    auditSpacing: 1,
  });
  const { scouts } = detector;
  const audit = (to: number): void =>
    void collectDeadlines(detector, { ...heartbeats, from: scouts.heard, to, horizonOf: () => UNREAD });
  try {
    DISTURBED_AUDITS.forEach(audit);
    if (scouts.leadIn > 1) CALM_AUDITS.forEach(audit);
  } catch (error) {
    // An error of the monitor's own is reported where real input causes it.
    if (error instanceof DetectorRefusal) throw error;
  }
  const leadIn = scouts.leadIn > 1 ? Math.max(LEAD_IN_SAFETY_FACTOR * scouts.leadIn, memory + 1) : 1;
  return { leadIn, restoresTrustByTimer: detector.restoresTrustByTimer };
}

function drawProbeHeartbeats(interval: Ms): Record<'at' | 'seq' | 'sentAt', number[]> {
  const random = new Rng(1, 'monitor probe');
  const heartbeats = { at: [0], seq: [0], sentAt: [0] };
  for (let row = 1; row < CALM_AUDITS.at(-1)!; row++) {
    const isDisturbed = row < DISTURBED_HEARTBEATS;
    const lost = OUTAGES.get(row) ?? Number(isDisturbed && random.float() < LOSS_PROBABILITY);
    const seq = heartbeats.seq[row - 1]! + 1 + lost;
    heartbeats.seq.push(seq);
    heartbeats.sentAt.push(seq * interval);
    heartbeats.at.push((seq + (isDisturbed ? 0.9 : 0.01) * random.float()) * interval);
  }
  return heartbeats;
}
