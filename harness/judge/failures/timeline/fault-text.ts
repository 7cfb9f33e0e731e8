/** Describes the start and the end of a fault in a timeline. */
import { targetsLinks, targetsNode } from '../../../base/effects.ts';
import type { EventLog, LoggedFault } from '../../../base/event-log.ts';
import type { Link, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect, LinkImpairment, MiddleboxAction, PageFault } from '../../../base/model/fault.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';

export interface FaultText {
  readonly start: string;
  /** Undefined for a fault that is over at once. */
  readonly end: string | undefined;
}

const PAGE_FAULT_TEXTS: Readonly<Record<PageFault['condition'], FaultText>> = {
  hidden: { start: 'tab is hidden', end: 'tab is shown' },
  frozen: { start: 'page is frozen', end: 'page resumes' },
  offline: { start: 'page goes offline', end: 'page is online again' },
};

export function listFaultNodes(effect: FaultEffect): NodeId[] {
  if (targetsNode(effect)) return [effect.node];
  return targetsLinks(effect) ? [...new Set(effect.links.flatMap(({ from, to }) => [from, to]))] : [];
}

export function describeFault({ name, effect }: LoggedFault, { mode, gaps }: EventLog): FaultText {
  const isLiveCommand =
    mode === 'live' &&
    targetsNode(effect) &&
    gaps.some((gap) => gap.kind === 'command' && gap.node === effect.node);
  switch (effect.kind) {
    case 'impairment':
      return describeImpairment(name, effect.impairment, describeDirection(effect.links));
    case 'down': {
      if (effect.callsClose === true)
        return { start: isLiveCommand ? 'gets SIGTERM' : 'application calls close()', end: 'restarts' };
      const how = effect.silent ? 'loses power, and its sockets stay silent' : 'crashes';
      return { start: effect.grace === undefined ? how : 'is told to shut down', end: 'restarts' };
    }
    case 'paused':
      return effect.asleep
        ? { start: 'goes to sleep', end: 'wakes up' }
        : { start: 'is frozen', end: 'resumes' };
    case 'stalled':
      return { start: isLiveCommand ? 'all threads stop' : 'event loop stalls', end: 'stall ends' };
    case 'wall-clock': {
      const start = `wall clock steps ${effect.by < 0 ? 'back' : 'forward'} by ${formatLength(Math.abs(effect.by))}`;
      return { start, end: 'wall clock is corrected' };
    }
    case 'traffic':
      return effect.perSecond > 0
        ? {
            start: `application sends ${Number(effect.perSecond.toPrecision(3))} messages a second`,
            end: 'application stops sending',
          }
        : { start: `application sends ${effect.burst} messages at once`, end: undefined };
    case 'call':
      return { start: 'application calls its client', end: undefined };
    case 'cut-event':
      return { start: 'ends its streams inside an event', end: undefined };
    case 'page':
      return PAGE_FAULT_TEXTS[effect.condition];
    case 'process':
      return { start: `${effect.process} is killed`, end: `${effect.process} starts again` };
    case 'busy':
    case 'slow':
    case 'clock':
      return { start: `${name} begins`, end: `${name} ends` };
  }
}

function describeDirection(links: readonly Link[]): string {
  const isOneWay = links.every((link) => !links.some(({ from, to }) => from === link.to && to === link.from));
  const senders = [...new Set(links.map(({ from }) => from))];
  return isOneWay && senders.length === 1 ? ` from ${senders[0]}` : '';
}

function describeImpairment(
  name: string,
  { cut, reset, loss, delay, rate, middlebox, whileUp }: LinkImpairment,
  direction: string,
): FaultText {
  if (middlebox) return describeMiddlebox(middlebox);
  if (reset) return { start: 'connections are reset', end: undefined };
  if (cut === 'refuse') return { start: 'link refuses connections', end: 'link heals' };
  if (cut !== undefined || loss === 1)
    return { start: `link goes silent${direction}`, end: `link heals${direction}` };
  const effects = [
    ...(loss ? [`loses ${formatPercent(loss)}`] : []),
    ...(delay ? [`adds ${formatLength(delay)} of latency`] : []),
    ...(rate ? [`is limited to ${rate} kB/s`] : []),
  ];
  const start =
    effects.length > 0 ? `link${direction} ${effects.join(' and ')}` : `${name} begins${direction}`;
  return { start: whileUp ? `${start}, except in handshakes` : start, end: `${name} ends${direction}` };
}

function describeMiddlebox(action: MiddleboxAction): FaultText {
  switch (action.does) {
    case 'close':
      return { start: 'connections are closed with a FIN', end: 'new connections work' };
    case 'hang':
      return { start: 'connections get no more answers', end: 'new connections work' };
    case 'bad-gateway':
      return { start: 'proxy has no backend', end: 'proxy forwards again' };
    case 'forget':
      return { start: 'open connections go silent for good', end: undefined };
    case 'expire':
      return {
        start: `NAT forgets what is idle for ${formatLength(action.idle)}`,
        end: 'NAT stops forgetting',
      };
    case 'close-idle':
      return {
        start: `proxy closes what is idle for ${formatLength(action.idle)}`,
        end: 'proxy stops closing',
      };
    case 'truncate': {
      const ending = { reset: 'a reset', close: 'a FIN', forget: 'silence' }[action.ending];
      const part = action.skip ? `half of message ${action.skip + 1} from now` : 'half a message';
      return { start: `${part}, then ${ending}`, end: undefined };
    }
  }
}
