/** Reads from an event log when the timers of each line fire, and which answers keep them from firing. */
import type { EventLog, EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { listTimerLines } from '../../../base/programs/scheduler-frames.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';

/** These tell the firings of one line apart, as when a tick sends a ping and a later one gives up. */
const EFFECT_KINDS: ReadonlySet<TrialEvent['kind']> = new Set([
  'write',
  'connect-called',
  'end-called',
  'destroy-called',
  'down',
]);

export interface TimerFiring {
  readonly node: NodeId;
  readonly at: Ms;
  readonly delay: Ms;
  /**
   * Equal for timers that were set by the same line and callers, and had the same effects when they fired.
   */
  readonly kind: string;
}

interface ProgramTimer {
  /** The line that set the timer, with its callers, which tell apart the timers of a shared helper. */
  readonly line: string;
  readonly delay: Ms;
}

/** Leaves out the timers without a line, such as those of a built-in peer. */
export function listTimerFirings(log: EventLog): TimerFiring[] {
  const timers = new Map<string, ProgramTimer | undefined>();
  const latestEffects = new Map<string, Set<string>>();
  const firings: (ProgramTimer & { node: NodeId; at: Ms; effects: Set<string> })[] = [];
  for (const event of log.events) {
    if (event.kind === 'timer-set') timers.set(nameTimer(event), describeTimer(event, log));
    else if (event.kind === 'timer-fired') {
      const timer = timers.get(nameTimer(event));
      const effects = new Set<string>();
      latestEffects.set(nameTimer(event), effects);
      if (timer) firings.push({ ...timer, node: event.node, at: event.at, effects });
    } else if (EFFECT_KINDS.has(event.kind) && 'trigger' in event && event.trigger?.kind === 'timer')
      latestEffects.get(nameTimer({ node: event.node, timer: event.trigger.timer }))?.add(event.kind);
  }
  return firings.map(({ line, effects, ...firing }) => ({ ...firing, kind: [line, ...effects].join() }));
}

/** Returns when the packets were sent after which a timer of each line was first cleared within a span. */
export function listAwaitedAnswers(log: EventLog, { from, until }: TimeSpan): Ms[] {
  const timers = new Map<string, ProgramTimer | undefined>();
  const lastSentTo = new Map<NodeId, Ms>();
  const answerByLine = new Map<string, Ms>();
  for (const event of log.events) {
    if (event.at < from || event.at > until) continue;
    if (event.kind === 'timer-set') timers.set(nameTimer(event), describeTimer(event, log));
    else if (event.kind === 'sent') lastSentTo.set(event.peer, event.at);
    // The log has no event for the answer to a SYN, so the attempt stands for it.
    else if (event.kind === 'connect') lastSentTo.set(event.node, event.at);
    else if (event.kind === 'timer-cleared' || event.kind === 'timer-refreshed') {
      const line = timers.get(nameTimer(event))?.line;
      const sentAt = lastSentTo.get(event.node);
      if (line && sentAt !== undefined && !answerByLine.has(line)) answerByLine.set(line, sentAt);
    }
  }
  return [...new Set(answerByLine.values())];
}

function nameTimer({ node, timer }: { readonly node: NodeId; readonly timer: number }): string {
  return `${node} ${timer}`;
}

function describeTimer(
  { node, site, delay }: EventOfKind<'timer-set'>,
  log: EventLog,
): ProgramTimer | undefined {
  const frames = site === undefined ? [] : log.sites[site]!.frames;
  return frames.length > 0 ? { line: [node, ...listTimerLines(frames)].join(' '), delay } : undefined;
}
