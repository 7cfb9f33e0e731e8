/**
 * Tries a fault at each step of an exchange, and races its timers. A simulation repeats exactly until the first
 * fault that differs, so the times can come from the event log of a trial without that fault.
 */
import type { EventLog } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ChaosPlanner, PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { AimTarget } from '../../../base/model/scenario.ts';
import type { ChaosFault, TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { listDeclaredGiveUps } from '../../../judge/scoring/programs/give-ups.ts';
import { formatLength } from '../../../judge/scoring/programs/trial-wording.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { FailingVariantSearch } from '../../cluster/trials.ts';
import type { StepCauseFinder } from '../../failures/known-step-causes.ts';
import {
  type Aim,
  type ClientStartupAim,
  type Exchange,
  getAim,
  getAimWindow,
} from '../../scenario/chaos/aims.ts';
import { CallAim, isCallTarget, type Offer } from '../../scenario/chaos/call-aims.ts';
import { createViolationFinder, type KnownRuleTest } from '../violations.ts';
import { AFTERMATH_MS, type ExchangeSteps, findSteps, listExchange, NO_STEPS } from './exchange.ts';
import { RetryCalls } from './retry-calls.ts';
import { StepFindings } from './step-findings.ts';
import { generateTimerRaces } from './timer-races.ts';

const NOT_REPLAYED = {
  message: 'no step was judged, because the trial could not be replayed',
  advice: 'keep the program from depending on anything outside the simulation, such as a file',
};

const TOO_MANY_TIMERS: ResultWarning = {
  id: 'unreached-steps',
  message: 'only the first timers of an exchange were raced, because it has too many',
  advice: 'start only the code of the connection in the test',
};

type TriedVariant =
  | { readonly kind: 'ends-search'; readonly variant: TrialPlan }
  | { readonly kind: 'goes-on'; readonly struck: RecordedTrial };

/**
 * Returns a search that keeps the first step at which a fault makes the trial fail anew, and notes the causes of
 * all others, so that accepting one uncovers no further one. Each step gets the whole trial:
 * a program that has recovered may still hold a stale deadline, with or without a timer.
 */
export async function createStepSearch(
  planned: PlannedScenario,
  planner: ChaosPlanner,
  target: AimTarget,
  isKnown: KnownRuleTest,
  findCauses: StepCauseFinder,
): Promise<FailingVariantSearch> {
  const findUnlistedViolations = await createViolationFinder(planned, isKnown);
  const findViolations = await createViolationFinder(planned);
  return async (trial, simulator) => {
    const { plan } = trial;
    const findings = new StepFindings(plan);
    const retryCalls = new RetryCalls();
    let hasLastStepFailed = false;
    const judge = async (
      triedPlan: TrialPlan,
      tried: RecordedTrial,
      log?: EventLog,
    ): Promise<'ends-search' | 'goes-on'> => {
      if (tried.end.how === 'failed') return 'ends-search';
      const violations = findViolations(tried);
      const unlisted = violations.length > 0 ? findUnlistedViolations(tried) : [];
      hasLastStepFailed = unlisted.length > 0;
      const { accepted, failing } = await findCauses({ ...tried, plan: triedPlan }, unlisted, simulator, log);
      const acceptedByName = violations
        .filter(({ rule }) => !unlisted.some((violation) => violation.rule === rule))
        .map(({ candidate, rule }) => ({ row: candidate.label, rule, causes: [] }));
      findings.addTrial(triedPlan, tried, [...accepted, ...acceptedByName], failing);
      return failing.length > 0 && hasRunAway(tried) ? 'ends-search' : 'goes-on';
    };

    const tryVariant = async (variant: TrialPlan): Promise<TriedVariant> => {
      // After a failed step, record the event log at once: the next step often fails too, and its diagnosis
      // then needs no replay.
      const logged = hasLastStepFailed
        ? await simulator.simulateWithEventLog(variant).catch(() => undefined)
        : undefined;
      // An error recurs when the caller records the trial, and is reported there.
      const struck = logged?.trial ?? (await simulator.simulateTrial(variant).catch(() => undefined));
      const endsSearch = !struck || (await judge(variant, struck, logged?.log)) === 'ends-search';
      return endsSearch ? { kind: 'ends-search', variant } : { kind: 'goes-on', struck };
    };
    /** If the client has given up in a trial, calls each function that must connect. Returns what ends the search. */
    const tryRetries = async (triedPlan: TrialPlan, tried: RecordedTrial): Promise<TrialPlan | undefined> => {
      if (target === 'close') return undefined;
      for (const faults of retryCalls.listAfter(triedPlan, tried)) {
        const retried = await tryVariant(planner.planWith(plan.trialIndex, faults));
        if (retried.kind === 'ends-search') return retried.variant;
      }
      return undefined;
    };
    const tryFaults = async (faults: readonly ChaosFault[]): Promise<TriedVariant> => {
      const variant = planner.planWith(plan.trialIndex, faults);
      const tried = await tryVariant(variant);
      const last = tried.kind === 'goes-on' && (await tryRetries(variant, tried.struck));
      return last ? { kind: 'ends-search', variant: last } : tried;
    };
    const logExchange = async (
      exchange: Exchange,
      unaimed: RecordedTrial = trial,
    ): Promise<EventLog | undefined> => {
      const logged = await simulator.replayWithEventLog(
        cutPlan(unaimed.plan, findEndOfExchange(exchange, unaimed)),
        false,
      );
      return logged?.log;
    };
    const raceTimers = async (
      exchange: Exchange,
      log: EventLog,
      steps: readonly Ms[],
    ): Promise<TrialPlan | undefined> => {
      const logWith = async (hold: ChaosFault): Promise<EventLog | undefined> => {
        const held = planner.planWith(plan.trialIndex, [...exchange.prelude, hold]);
        return (await simulator.replayWithEventLog(cutPlan(held, hold.at + hold.for!), false))?.log;
      };
      const events = listExchange(exchange, log, plan);
      const races = generateTimerRaces({
        exchange,
        promise: getPromise(requireConnectionSystem(plan.pattern)),
        log,
        events,
        steps,
        logWith,
        onLimit: () => findings.addWarning(TOO_MANY_TIMERS),
      });
      for await (const { at, delaying } of races) {
        for (const rival of exchange.listRivals(at)) {
          const tried = await tryFaults([...exchange.prelude, ...delaying, ...rival]);
          if (tried.kind === 'ends-search') return tried.variant;
        }
      }
      return undefined;
    };
    const readSteps = (exchange: Exchange, log: EventLog | undefined): ExchangeSteps =>
      log ? findSteps(listExchange(exchange, log, plan), log) : NO_STEPS;
    const searchStart = async (
      start: ClientStartupAim,
      lateStrike: ChaosFault,
    ): Promise<TrialPlan | undefined> => {
      const unaimed = await tryFaults([...start.prelude, lateStrike]);
      if (unaimed.kind === 'ends-search') return unaimed.variant;
      const { pauses } = readSteps(start, await logExchange(start, unaimed.struck));
      const laterSteps = pauses.filter((at) => at > start.earlySteps.at(-1)!);
      for (const fault of [...start.earlySteps, ...laterSteps].flatMap(start.listStrikes)) {
        const tried = await tryFaults([...start.prelude, fault]);
        if (tried.kind === 'ends-search') return tried.variant;
      }
      return undefined;
    };

    if (isCallTarget(target)) {
      const callAim = new CallAim(target, plan);
      const offers = listOffers(callAim, trial);
      const skipReason = callAim.explainIfNothingOffered(offers);
      if (skipReason !== undefined) return { variant: undefined, skipReason };
      // The plan was made before the names of the functions were known.
      const named =
        target === 'event' ? plan : planner.planWith(plan.trialIndex, callAim.nameUnaimedFaults(offers[0]!));
      if ((await judge(named, trial)) === 'ends-search') return findings.conclude(named);
      const lastRetry = await tryRetries(named, trial);
      if (lastRetry) return findings.conclude(lastRetry);
      // Only a function that must connect shows that the client recovers.
      const { actions } = requireConnectionSystem(plan.pattern);
      const asking = offers.find(({ name }) => !actions?.names.includes(name));
      if (target !== 'event' && asking && asking !== offers[0])
        findings.keepIfAllPass(planner.planWith(plan.trialIndex, callAim.nameUnaimedFaults(asking)));
      const exchangeLog = callAim.hasSteps ? await logExchange(callAim) : undefined;
      if (callAim.hasSteps && !exchangeLog) findings.addWarning({ id: 'unreached-steps', ...NOT_REPLAYED });
      const { pauses, longestPause } = readSteps(callAim, exchangeLog);
      for (const faults of callAim.listVariants(pauses, longestPause, offers)) {
        const tried = await tryFaults(faults);
        if (tried.kind === 'ends-search') return findings.conclude(tried.variant);
      }
      return findings.conclude(exchangeLog && (await raceTimers(callAim, exchangeLog, pauses)));
    }
    if ((await judge(plan, trial)) === 'ends-search') return findings.conclude(plan);
    const lastRetry = await tryRetries(plan, trial);
    if (lastRetry) return findings.conclude(lastRetry);
    const aim = getAim(target, plan);
    const log = await logExchange(aim);
    const steps = readSteps(aim, log);
    const faults = listAimedFaults(aim, steps);
    const gap = describeUnreachedSteps(target, aim, log, plan);
    const isExplained = findViolations(trial).length > 0 || listDeclaredGiveUps(trial, aim.client).length > 0;
    if (gap && !isExplained) findings.addWarning({ id: 'unreached-steps', ...gap });
    for (const fault of faults) {
      const tried = await tryFaults([...aim.prelude, fault]);
      if (tried.kind === 'ends-search') return findings.conclude(tried.variant);
      // Some bugs need the attempt after a reset to fail too, as it does when the server restarts.
      if (fault.fault === 'reset' && retriesDuring(fault, aim.client, tried.struck))
        faults.push({ ...fault, fault: 'partition', kind: 'refuse' });
    }
    const raced = log && (await raceTimers(aim, log, steps.pauses));
    if (raced || !aim.start) return findings.conclude(raced);
    const lateStrike = aim.strike(getAimWindow(getPromise(requireConnectionSystem(plan.pattern))));
    return findings.conclude(await searchStart(aim.start, lateStrike));
  };
}

/** A program that has reached a limit of the simulation would take as long at every further step. */
function hasRunAway({ end: { early } }: RecordedTrial): boolean {
  return early !== undefined && (early.kind !== 'crash' || early.limit !== undefined);
}

/** Returns undefined if the log shows the whole exchange. */
function describeUnreachedSteps(
  target: AimTarget,
  aim: Aim,
  log: EventLog | undefined,
  plan: TrialPlan,
): Pick<ResultWarning, 'message' | 'advice'> | undefined {
  if (!log) return NOT_REPLAYED;
  const events = listExchange(aim, log, plan);
  // A client may replace its socket without calling down(), and then calls no up() either.
  const lastReport = log.events.findLast(
    (event) =>
      (event.kind === 'up' || event.kind === 'down' || event.kind === 'started') && event.node === aim.client,
  );
  const isConnected =
    lastReport?.kind === 'up' || events.some((event) => event.kind === 'up' && event.node === aim.client);
  if (aim.reconnects && events.length > 0 && !isConnected)
    return {
      message: `the last steps of a reconnect were not judged: the client was still not connected ${formatLength(getAimWindow(getPromise(requireConnectionSystem(plan.pattern))) - aim.from)} after the fault began`,
      advice: 'give the client a shorter backoff in the test, so that a fault can strike its next attempt',
    };
  // Without an exchange, a call of close() has no step to disturb.
  if (events.length > 0 || target === 'close') return undefined;
  return aim.reconnects
    ? {
        message: 'no step of a reconnect was judged, because the client did not lose its connection in time',
        advice: 'check that the settings interval and timeout are those of the client',
      }
    : {
        message: 'no step of a heartbeat was judged, because neither end sent anything',
        advice: 'if there is a heartbeat, check that the setting interval is its own',
      };
}

/** Recording the whole event log is slow, so its trial ends with the exchange. Counts from the warm-up. */
function findEndOfExchange(
  { client, from, reconnects, racesDeadlines }: Exchange,
  { plan, product }: RecordedTrial,
): Ms {
  const { warmup } = plan.scenario;
  const promise = getPromise(requireConnectionSystem(plan.pattern));
  const up = product?.events?.find(
    (event) => event.kind === 'up' && event.node === client && event.at > warmup + from,
  );
  const aftermath = 2 * (racesDeadlines ? promise : AFTERMATH_MS);
  const end = reconnects ? (up?.at ?? Infinity) - warmup + aftermath : from + 2 * promise;
  return Math.min(end, getAimWindow(promise));
}

/** @param end counts from the end of the warm-up */
function cutPlan(plan: TrialPlan, end: Ms): TrialPlan {
  return { ...plan, end: Math.min(plan.end, plan.scenario.warmup + Math.ceil(end)) };
}

function retriesDuring(fault: ChaosFault, client: NodeId, { plan, product }: RecordedTrial): boolean {
  const from = roundToMicroseconds(plan.scenario.warmup + fault.at);
  const until = from + (fault.for ?? 0);
  return (product?.events ?? []).some(
    (event) => event.kind === 'connect' && event.node === client && event.at >= from && event.at < until,
  );
}

/**
 * Lists the offered functions that a search calls. Leaves out the functions that stop the client, which are
 * tested as ways to close it.
 */
function listOffers({ client }: CallAim, { plan, product }: RecordedTrial): Offer[] {
  const { stops } = requireConnectionSystem(plan.pattern);
  return (product?.events ?? []).flatMap((event) =>
    event.kind === 'offered' && event.node === client && !stops?.names.includes(event.name)
      ? { name: event.name, at: event.at - plan.scenario.warmup }
      : [],
  );
}

/** Returns one fault between each two events of the exchange, and one inside each of its first messages. */
function listAimedFaults(aim: Aim, { pauses, messages }: ExchangeSteps): ChaosFault[] {
  return [
    ...(aim.startsAtEnd ? pauses.toReversed() : pauses).flatMap(aim.listStrikes),
    ...messages.flatMap((at) => aim.strikeInMessage(at) ?? []),
  ];
}
