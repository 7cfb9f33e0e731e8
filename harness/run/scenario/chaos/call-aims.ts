/**
 * Says what each trial of a search does that aims the application's own calls, or the events of its page, at
 * the steps of a client.
 */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { Callee } from '../../../base/model/fault.ts';
import type { AimTarget } from '../../../base/model/scenario.ts';
import type { ChaosFault, TrialPlan } from '../../../base/model/trial-plan.ts';
import { getOutageLength, getSettlingTime } from '../../../base/programs/aim-times.ts';
import { NO_OFFER } from '../../../base/programs/connection-setup.ts';
import { getPromise, requireConnectionSystem } from '../../../base/subject.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { roundToMicroseconds } from '../../../base/util/units.ts';
import { noticesSilence } from '../../../base/watching.ts';
import { formatLength } from '../../../judge/scoring/programs/trial-wording.ts';
import { buildCallFault, buildLinkFault, type Exchange, getAimWindow, type TimerRival } from './aims.ts';

// The following numbers are judgement calls.
/** The later steps of an outage repeat these, and those of a reconnect. */
const MAX_OUTAGE_STEPS = 6;
/** An outage ends this long before a call, so that a client with a limit on attempts can come back. */
const HEAL_LEAD_MS: Ms = 0.002;
/** A call that follows close() at once still finds the old socket closing. */
const PROMPT_CALL_DELAY_MS: Ms = 0.002;
/** By then a client has finished closing, and `stays-closed` counts its attempts. */
const LATE_CALL_DELAY_MS: Ms = 2000;
/** The times of the scenario `deployment`. */
const DEPLOYMENT = { promises: 2, gracePromises: 0.25 };
const INSTANT_MS: Ms = 1;
/** The time between two control events, which is no simple share of an interval. */
const CONTROL_GAP_PROMISES = 0.07;
/** A connected page is away so briefly that it loses no request. */
const FLICKER_MS: Ms = 0.002;
/** More than the send buffer of a simulated socket takes. */
const BACKLOG = { bytes: 1000, burst: 300 };
/** No message is acknowledged in so short a time. */
const BACKLOG_LEAD_MS: Ms = 0.002;

export type CallTarget = Extract<AimTarget, 'call' | 'give-up' | 'event'>;

/** What makes a client ask for a connection. */
export type Prompt =
  | { readonly kind: 'call'; readonly callee: Callee }
  /** The page is hidden and shown, or goes offline and online, because browsers fire these events in pairs. */
  | { readonly kind: 'hide' | 'offline' };

export const PAGE_PROMPTS: readonly Prompt[] = [{ kind: 'hide' }, { kind: 'offline' }];

/** What the client is doing when it is prompted. */
interface Situation {
  readonly fault?: 'reset' | 'drop' | 'refuse';
  readonly closesFirst?: true;
}

const SITUATIONS: Readonly<Record<CallTarget, readonly Situation[]>> = {
  call: [
    { fault: 'reset' },
    {},
    { fault: 'refuse' },
    { fault: 'drop' },
    { closesFirst: true },
    { fault: 'reset', closesFirst: true },
  ],
  'give-up': [{ fault: 'refuse' }],
  // Every page runs these, so they are few.
  event: [{ fault: 'reset' }, { closesFirst: true }, {}],
};

/** An offered function, and the time from the end of the warm-up at which it was first offered. */
export interface Offer {
  readonly name: string;
  readonly at: Ms;
}

export function isCallTarget(target: AimTarget | undefined): target is CallTarget {
  return target === 'call' || target === 'give-up' || target === 'event';
}

/** Returns the time by which every prompt has come. */
export function getCallWindow(target: CallTarget, promise: Ms): Ms {
  if (target !== 'give-up') return getAimWindow(promise);
  return getSettlingTime(promise) + getOutageLength(target, promise) + LATE_CALL_DELAY_MS;
}

/** Successive trials take the situations in turn. Times count from the end of the warm-up. */
export class CallAim implements Exchange {
  readonly client: NodeId;
  readonly from: Ms;
  readonly reconnects: boolean;
  readonly rival: TimerRival;
  readonly racesDeadlines: boolean;
  readonly #target: CallTarget;
  readonly #situation: Situation;
  readonly #promise: Ms;
  readonly #actions: readonly string[];

  constructor(target: CallTarget, { pattern, nodes, trialIndex, repetition = trialIndex }: TrialPlan) {
    const system = requireConnectionSystem(pattern);
    this.#target = target;
    const situation = SITUATIONS[target][repetition % SITUATIONS[target].length]!;
    this.#situation = situation.fault === 'drop' && !noticesSilence(system) ? { fault: 'refuse' } : situation;
    this.#promise = getPromise(system);
    this.#actions = system.actions?.names ?? [];
    this.client = nodes.find(({ id }) => id !== 'server')!.id;
    this.reconnects = this.#situation.fault !== undefined;
    this.from = getSettlingTime(this.#promise) * (this.#isConnectedPage ? 2 : 1);
    this.rival = target === 'event' ? 'application' : 'none';
    this.racesDeadlines = target === 'event';
  }

  get prelude(): ChaosFault[] {
    return this.#buildPrelude(Infinity);
  }

  listRivals(at: Ms): ChaosFault[][] {
    return PAGE_PROMPTS.map((prompt) => [this.#buildPrompt(prompt, at)]);
  }

  /** Whether the prompts come within an exchange too, and not only after it. */
  get hasSteps(): boolean {
    return this.#target === 'call' || (this.#target === 'event' && !this.#situation.closesFirst);
  }

  /** The faults of the trial from which the steps come. Its first prompt comes after the exchange. */
  get unaimedFaults(): ChaosFault[] {
    return this.#buildLateFaults(this.#target === 'event' ? PAGE_PROMPTS[0]! : { kind: 'call', callee: 1 });
  }

  /** Returns the same faults as `unaimedFaults`, with the name of the function in place of its position. */
  nameUnaimedFaults({ name }: Offer): ChaosFault[] {
    return this.#buildLateFaults({ kind: 'call', callee: name });
  }

  /** Returns why the scenario does not apply, or undefined if the client has offered a function in time. */
  explainIfNothingOffered([first]: readonly Offer[]): string | undefined {
    if (this.#target === 'event') return undefined;
    if (!first) return NO_OFFER;
    const lastCallAt = getCallWindow(this.#target, this.#promise);
    if (first.at < lastCallAt) return undefined;
    return `the client calls offer() too late: only after ${formatLength(first.at)}, and the last call comes after ${formatLength(lastCallAt)}`;
  }

  /**
   * Returns the faults of every other trial: each prompt at each step, and after the exchange.
   * @param retryDelay the step in the longest pause of the exchange, which is never left out
   */
  listVariants(steps: readonly Ms[], retryDelay: Ms | undefined, offers: readonly Offer[]): ChaosFault[][] {
    const listPrompts = (time: Ms): readonly Prompt[] =>
      this.#target === 'event'
        ? PAGE_PROMPTS
        : offers.filter(({ at }) => at < time).map(({ name }) => ({ kind: 'call', callee: name }));
    const { fault } = this.#situation;
    const kept = fault === 'drop' || fault === 'refuse' ? steps.slice(0, MAX_OUTAGE_STEPS) : steps;
    const times = new Set(retryDelay === undefined ? kept : [retryDelay, ...kept]);
    return [
      ...[...times].flatMap((at) =>
        listPrompts(at).map((prompt) => this.#buildFaults(prompt, at, PROMPT_CALL_DELAY_MS)),
      ),
      ...listPrompts(Infinity)
        .slice(1)
        .map((prompt) => this.#buildLateFaults(prompt)),
      ...(this.#meetsBacklog ? listPrompts(Infinity).map((prompt) => this.#buildBacklogFaults(prompt)) : []),
      ...(this.#target === 'give-up' ? this.#listCallsAfterDeployment(offers) : []),
    ];
  }

  get #isConnectedPage(): boolean {
    return this.#target === 'event' && !this.reconnects && !this.#situation.closesFirst;
  }

  get #meetsBacklog(): boolean {
    return this.#target === 'call' && !this.reconnects && !this.#situation.closesFirst;
  }

  /** The prompt comes while sends wait. An earlier message shows `send-settles` that their promises can settle. */
  #buildBacklogFaults(prompt: Prompt): ChaosFault[] {
    const at = getCallWindow(this.#target, this.#promise);
    const traffic = { fault: 'traffic', node: this.client, for: INSTANT_MS };
    return [
      { ...traffic, at: this.from, burst: 1 },
      { ...traffic, at: roundToMicroseconds(at - BACKLOG_LEAD_MS), ...BACKLOG },
      buildPromptFault(this.client, prompt, at),
    ];
  }

  /** A client that outlasts refusals may still give up at a clean close or a 502, as an `EventSource` does. */
  #listCallsAfterDeployment(offers: readonly Offer[]): ChaosFault[][] {
    const { client, from } = this;
    const length = DEPLOYMENT.promises * this.#promise;
    const grace = formatDurationExact(DEPLOYMENT.gracePromises * this.#promise);
    const deployment = [
      buildLinkFault(client, 'bad-gateway', from, length),
      { fault: 'shutdown', node: 'server', by: 'close-or-signal', exact: true, grace, at: from, for: length },
    ];
    const callAt = getCallWindow(this.#target, this.#promise);
    return offers
      .filter(({ name }) => !this.#actions.includes(name))
      .map(({ name }) => [...deployment, buildCallFault(client, name, callAt)]);
  }

  #buildLateFaults(prompt: Prompt): ChaosFault[] {
    const window = getCallWindow(this.#target, this.#promise);
    const at = this.#situation.closesFirst ? window - LATE_CALL_DELAY_MS : window;
    return this.#buildFaults(prompt, at, LATE_CALL_DELAY_MS);
  }

  #buildFaults(prompt: Prompt, at: Ms, delayAfterClose: Ms): ChaosFault[] {
    const { client } = this;
    const prelude = this.#buildPrelude(at);
    if (!this.#situation.closesFirst) return [...prelude, this.#buildPrompt(prompt, at)];
    const promptAt = roundToMicroseconds(at + delayAfterClose);
    return [...prelude, buildClosingCall(client, at), buildPromptFault(client, prompt, promptAt)];
  }

  #buildPrompt(prompt: Prompt, at: Ms): ChaosFault {
    return buildPromptFault(this.client, prompt, at, this.#isConnectedPage ? FLICKER_MS : INSTANT_MS);
  }

  /** Each event first comes at a quiet moment, which shows whether the page replaces its connection on purpose. */
  #buildControlEvents(): ChaosFault[] {
    const first = getSettlingTime(this.#promise);
    return PAGE_PROMPTS.map((prompt, i) =>
      this.#buildPrompt(prompt, Math.round(first + i * CONTROL_GAP_PROMISES * this.#promise)),
    );
  }

  #buildPrelude(promptAt: Ms): ChaosFault[] {
    if (this.#isConnectedPage) return this.#buildControlEvents();
    const { client, from } = this;
    const { fault } = this.#situation;
    if (fault === undefined) return [];
    if (fault === 'reset') return [buildLinkFault(client, 'reset', from)];
    const untilPrompt = roundToMicroseconds(promptAt - HEAL_LEAD_MS - from);
    const length = Math.min(getOutageLength(this.#target, this.#promise), untilPrompt);
    return [{ ...buildLinkFault(client, 'partition', from, length), kind: fault }];
  }
}

export function buildPromptFault(client: NodeId, prompt: Prompt, at: Ms, length = INSTANT_MS): ChaosFault {
  return prompt.kind === 'call'
    ? buildCallFault(client, prompt.callee, at)
    : { fault: prompt.kind, node: client, at, for: length };
}

/** Unlike a shutdown, this keeps the process, so that a prompt can follow. */
export function buildClosingCall(client: NodeId, at: Ms): ChaosFault {
  return buildCallFault(client, 'close', at);
}
