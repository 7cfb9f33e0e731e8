/** Checks the effect of faults against the recorded heartbeats. These hold however late the processes of a trial were. */
import { expect } from 'vitest';
import type { Ms } from '../../base/model.ts';
import { sentOn } from '../../trace/sent.ts';
import { type Span, touches } from '../../trace/timeline.ts';
import type { FaultRecord, Observation, RecordedTrial } from '../../trace/trace.ts';

/** Traces store whole microseconds. */
const ROUNDING: Ms = 0.002;
/** A crash counts if its time is known to within 5 % of the heartbeat interval. */
const PRECISION = 0.05;

/** For real systems, which take seconds to notice a crash. */
const PRODUCT_PRECISION: Ms = 50;

/** When the first fault was certainly in force. */
export function faultWindow({ faultRecords, plan }: RecordedTrial): Span {
  const [{ began, faultEvent }] = faultRecords as [FaultRecord];
  return { from: began[1], until: plan.faultEvents[faultEvent]!.until };
}

/**
 * A node did nothing during the first fault.
 * @param times when it sent or received heartbeats
 * @param underway how many it may finish while a signal reaches it
 */
export function expectStandstill(trial: RecordedTrial, times: Iterable<Ms>, underway: number): void {
  const { from, until } = faultWindow(trial);
  expect([...times].filter((time) => time > from && time < until).length).toBeLessThanOrEqual(underway);
}

/** When lost heartbeats were sent, without the last ones, which a late process may still have held when the trial ended. */
export function droppedAt({ heard, lost }: Observation): Ms[] {
  const lastHeard = Math.max(...heard.sentAt);
  return [...lost.sentAt].filter((sentAt) => sentAt < lastHeard);
}

/** Whether a pause of the observer, which it records separately, explains each suspicion that came too late. */
export function isLateByHiccups({ observations, plan }: RecordedTrial): boolean {
  const limit = plan.scenario.lateness * plan.scenario.heartbeat.interval;
  return observations.every(({ opinions, stalls }) =>
    opinions.flat().every(({ late, exact }) => late <= limit || touches(stalls, exact, exact + late)),
  );
}

/** No heartbeat passed during a burst, and each lost one met a burst. */
export function expectBurstLoss({ observations, faultRecords, plan }: RecordedTrial): void {
  for (const observation of observations) {
    const { link, heard } = observation;
    const bursts = faultRecords.filter(({ faultEvent }) => {
      const { effect } = plan.faultEvents[faultEvent]!;
      return effect.kind === 'impairment' && effect.links.some(({ from }) => from === link.from);
    });
    const passed = heard.sentAt.filter((sentAt, row) =>
      bursts.some(({ began, ended }) => sentAt > began[1] && heard.at[row]! < ended[0]),
    );
    expect([...passed]).toEqual([]);
    const unexplained = droppedAt(observation).filter((sentAt) => {
      // by the next arrival, the proxy has handled this heartbeat
      const handled = heard.at.find((_, row) => heard.sentAt[row]! > sentAt)!;
      return !bursts.some(({ began, ended }) => sentAt <= ended[1] && handled >= began[0]);
    });
    expect(unexplained).toEqual([]);
  }
  expect(observations.flatMap(droppedAt)).not.toEqual([]);
}

/** The median times to suspect and to trust again follow from the arrivals around the first fault, a partition. */
export function expectPartitionTimes(
  trial: RecordedTrial,
  timeout: Ms,
  medians: { readonly unreachable: Ms; readonly retrust: Ms },
): void {
  const [{ began, ended }] = trial.faultRecords as [FaultRecord];
  const deadlines = trial.observations.map(
    ({ heard }) => heard.at.findLast((at) => at < ended[0])! + timeout,
  );
  const late = worstLateness([trial]);
  // a suspicion that began before the partition counts from its start
  const earliest = trial.observations.map(
    ({ heard }) => heard.at.findLast((at) => at <= began[0])! + timeout,
  );
  expect(medians.unreachable).toBeGreaterThanOrEqual(Math.min(...earliest) - began[0] - ROUNDING);
  expect(medians.unreachable).toBeLessThanOrEqual(
    Math.max(began[0], ...deadlines) - began[0] + late + ROUNDING,
  );
  const returns = trial.observations.map(({ heard }) => heard.at.find((at) => at >= ended[0])! - ended[0]);
  expectWithin(medians.retrust, returns, 0);
}

/** Exactly the crashes whose time was recorded imprecisely are discarded. */
export function expectCrashesCounted(
  trials: readonly RecordedTrial[],
  counted: number,
  discarded: number,
): void {
  const crashes = observedCrashes(trials);
  const precise = crashes.filter(({ isPrecise }) => isPrecise).length;
  expect({ counted, discarded }).toEqual({ counted: precise, discarded: crashes.length - precise });
}

/** The number of crashes of a real system that must count. On a busy machine, the time of others is too uncertain. */
export function preciseCrashes(trials: readonly RecordedTrial[]): number {
  const lives = trials.flatMap(({ nodes }) => nodes.flatMap((node) => node.lives));
  return lives.filter(({ crashed, bracket }) => crashed && bracket <= PRODUCT_PRECISION).length;
}

/** A fixed timeout detects a crash one timeout after the last arrival. */
export function expectDetectionTime(trials: readonly RecordedTrial[], timeout: Ms, median: Ms | null): void {
  const times = observedCrashes(trials)
    .filter(({ isPrecise }) => isPrecise)
    .map(({ at, lastArrival }) => Math.max(0, lastArrival + timeout - at));
  if (times.length === 0) expect(median).toBeNull();
  else expectWithin(median!, times, worstLateness(trials));
}

/** A crashed node sends nothing more, and its restart is a new incarnation. */
export function expectSilenceAfterCrashes(trial: RecordedTrial): void {
  for (const { id, lives } of trial.nodes.filter(({ id: node }) => node !== 'observer')) {
    expect(lives[0]).toMatchObject({ incarnation: 0, crashed: true });
    expect(lives.length).toBeGreaterThan(1);
    const { at, incarnation } = sentOn(trial, { from: id, to: 'observer' });
    at.forEach((time, i) => {
      const life = lives.find((one) => one.incarnation === incarnation[i])!;
      // the last life continues for a moment after the end of the trial
      if (life.crashed) expect(time).toBeLessThanOrEqual(life.until);
    });
  }
}

interface ObservedCrash {
  readonly at: Ms;
  readonly lastArrival: Ms;
  readonly isPrecise: boolean;
}

/** Without crashes of nodes that had no time to send a heartbeat. */
function observedCrashes(trials: readonly RecordedTrial[]): ObservedCrash[] {
  return trials.flatMap(({ observations, nodes, plan }) =>
    observations.flatMap(({ link, heard }) =>
      nodes
        .find(({ id }) => id === link.from)!
        .lives.flatMap(({ crashed, incarnation, until, bracket }) => {
          const lastArrival = heard.at.findLast((_, row) => (heard.incarnation?.[row] ?? 0) === incarnation);
          if (!crashed || lastArrival === undefined) return [];
          return {
            at: until,
            lastArrival,
            isPrecise: bracket <= PRECISION * plan.scenario.heartbeat.interval,
          };
        }),
    ),
  );
}

/** The longest delay between a deadline and the suspicion. */
function worstLateness(trials: readonly RecordedTrial[]): Ms {
  const changes = trials.flatMap(({ observations }) =>
    observations.flatMap(({ opinions }) => opinions.flat()),
  );
  return Math.max(0, ...changes.map(({ late }) => late));
}

/** A median lies between the smallest and the largest value. */
function expectWithin(median: Ms, values: readonly Ms[], lateness: Ms): void {
  expect(median).toBeGreaterThanOrEqual(Math.min(...values) - ROUNDING);
  expect(median).toBeLessThanOrEqual(Math.max(...values) + lateness + ROUNDING);
}
