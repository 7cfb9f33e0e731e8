/**
 * Who watches whom in a real system, and when. Only those pairs are scored.
 *
 * A system has up to two roles: all others watch the leader, and the controller watches all others. A server with clients
 * has one role or both. Without roles, every member watches every other.
 */
import { type Link, linkName, type Ms, type NodeId, type TrialPlan } from '../../../base/model.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { oncePer } from '../../../base/stats/once.ts';
import { lookups } from '../../../trace/lookups.ts';
import { type Span, total, union } from '../../../trace/timeline.ts';
import type { Life, Observation, RecordedTrial, RoleChange } from '../../../trace/trace.ts';

/** A time in which one member held a role. */
interface Term extends Span {
  readonly node: NodeId;
}

/** A list is empty if the system lacks that role. */
interface Roles {
  readonly leaders: readonly Term[];
  readonly controllers: readonly Term[];
}

/** Long enough for a span to contain its start. */
const INSTANT: Ms = 0.001;

/** When the observer watched the peer; undefined if all members always watch each other. */
export function watchedSpans(trial: RecordedTrial, observation: Observation): Span[] | undefined {
  const roles = rolesIn(trial);
  if (!roles) return undefined;
  const { link } = observation;
  const { lives } = lookups(trial).node(link.from);
  const crashes = lives
    .filter((life) => life.crashed && shouldDetect(trial, link, life))
    .map(({ until: crash }) => ({ from: crash, until: crash + INSTANT }));
  // A false positive counts whatever the roles say: an observer may not know yet that they have changed.
  const { interval } = trial.plan.scenario.heartbeat;
  const falsePositives = suspicionStarts(observation)
    .filter((at) => lives.some(({ from, until, leaving = 0 }) => from < at && at < until - leaving))
    .map((at) => ({ from: at - interval, until: at + interval }));
  return union([...termsOn(roles, link), ...crashes, ...falsePositives]);
}

/**
 * How many of the pairs without an observation watched each other, on average. Of real systems, only traces of flatline 0.3.0
 * and earlier have such pairs.
 */
export function watchingQuietPairs(trial: RecordedTrial): number {
  const { quietPairs = 0, nodes, observations, end } = trial;
  const roles = rolesIn(trial);
  if (!roles || quietPairs === 0 || end.end === 0) return quietPairs;
  const observed = new Set(observations.map(({ link }) => linkName(link)));
  const links = nodes.flatMap(({ id: from }) => nodes.map(({ id: to }) => ({ from, to })));
  const quiet = links.filter((link) => link.from !== link.to && !observed.has(linkName(link)));
  return sum(quiet.map((link) => total(termsOn(roles, link)))) / end.end;
}

/** Whether the observer of a link has to detect the crash that ended this life of its peer. */
export function shouldDetect(trial: RecordedTrial, { from: peer, to: observer }: Link, life: Life): boolean {
  const roles = rolesIn(trial);
  if (!isWatchedCrash(trial, peer, life)) return false;
  if (!roles) return true;
  const isLeader = holderAt(roles.leaders, life.until) === peer;
  if (isLeader && !handedOver(trial, peer, life)) return true;
  return (firstToDetect(trial, peer, life) ?? responsibleController(trial, roles, peer, life)) === observer;
}

/** When members went down without anybody having to detect it: in graceful handovers, or because nobody watched them. */
export function unscoredCrashes(trial: RecordedTrial): {
  readonly handovers: Ms[];
  readonly unwatched: Ms[];
} {
  const found = { handovers: [] as Ms[], unwatched: [] as Ms[] };
  if (!trial.product) return found;
  for (const { id, lives } of trial.nodes) {
    for (const life of lives) {
      if (!life.crashed || isWatchedCrash(trial, id, life)) continue;
      const list = handedOver(trial, id, life) ? found.handovers : found.unwatched;
      list.push(life.until - (life.leaving ?? 0));
    }
  }
  return found;
}

/** How many pairs watch each other at any one time, as `judges` says before a run; undefined without it. */
export function watchingPairs({ pattern, nodes }: Pick<TrialPlan, 'pattern' | 'nodes'>): number | undefined {
  const roles = [pattern?.judgesLeader, pattern?.oneJudges].filter(Boolean).length;
  return roles === 0 ? undefined : roles * (nodes.length - 1);
}

function isWatchedCrash(trial: RecordedTrial, node: NodeId, life: Life): boolean {
  const roles = rolesIn(trial);
  if (roles?.controllers.length === 0)
    return holderAt(roles.leaders, life.until) === node && !handedOver(trial, node, life);
  if (handedOver(trial, node, life)) return firstToDetect(trial, node, life) !== undefined;
  // another member can replace a controller, but no client can replace a server
  const isUnwatchedServer = roles?.leaders.length === 0 && node === trial.product?.server;
  return !isUnwatchedServer || firstToDetect(trial, node, life) !== undefined;
}

/** Whether a member announced its graceful shutdown, or was a leader that another member replaced before it was back. */
function handedOver(trial: RecordedTrial, node: NodeId, life: Life): boolean {
  if (life.leaving === undefined) return false;
  if (trial.plan.pattern?.announcesShutdown) return true;
  const leaders = trial.product?.leaders ?? [];
  const signalledAt = life.until - life.leaving;
  const restart = restartAfter(trial, node, life);
  const wasLeader = leaders.findLast(({ at }) => at <= signalledAt)?.node === node;
  return wasLeader && leaders.some(({ at, node: next }) => next !== node && at > signalledAt && at < restart);
}

/** The first member whose suspicion of a crashed node lasted until its restart. */
function firstToDetect(trial: RecordedTrial, node: NodeId, life: Life): NodeId | undefined {
  const restart = restartAfter(trial, node, life);
  const detections = observationsAt(trial, node, life.until).flatMap(({ link, opinions }) => {
    const last = opinions[0]!.findLast(({ at }) => at < restart);
    return last && last.state !== 'trust' ? [{ observer: link.to, at: last.at }] : [];
  });
  return detections.toSorted((a, b) => a.at - b.at)[0]?.observer;
}

/** Who missed a crash that nobody detected: the controller, or else a member that could have replaced it. */
function responsibleController(
  trial: RecordedTrial,
  { controllers }: Roles,
  node: NodeId,
  { until: crash }: Life,
): NodeId | undefined {
  const controller = holderAt(controllers, crash);
  if (controller !== undefined && controller === trial.product?.server) return controller;
  const up = observationsAt(trial, node, crash).map(({ link }) => link.to);
  return up.find((observer) => observer === controller) ?? up[0];
}

function observationsAt({ observations }: RecordedTrial, peer: NodeId, at: Ms): Observation[] {
  return observations.filter(({ link, from, until }) => link.from === peer && from <= at && at < until);
}

function restartAfter(trial: RecordedTrial, node: NodeId, { until: crash }: Life): Ms {
  const { lives } = lookups(trial).node(node);
  return lives.find(({ from }) => from >= crash)?.from ?? trial.end.end;
}

function suspicionStarts({ opinions: [changes = []] }: Observation): Ms[] {
  return changes.filter(({ state }) => state !== 'trust').map(({ at }) => at);
}

/** When the roles make the observer of a link watch its peer. */
function termsOn({ leaders, controllers }: Roles, link: Link): Span[] {
  const terms = [
    ...leaders.filter(({ node }) => node === link.from),
    ...controllers.filter(({ node }) => node === link.to),
  ];
  return union(terms.map(({ from, until }) => ({ from, until })));
}

function holderAt(terms: readonly Term[], at: Ms): NodeId | undefined {
  return terms.findLast(({ from }) => from <= at)?.node;
}

/** undefined if every member watches every other, or if nothing shows who has a role: then no crash goes unscored. */
const rolesIn = oncePer((trial: RecordedTrial): Roles | undefined => {
  const { judgesLeader, oneJudges } = trial.plan.pattern ?? {};
  if (!judgesLeader && !oneJudges) return inferRoles(trial);
  const { leaders = [], controllers = [], server } = trial.product ?? {};
  const reported = reportedLinks(trial);
  const observers = reported.map(({ to }) => to);
  const peers = reported.map(({ from }) => from);
  const firstMember = trial.nodes[0]!.id;
  if (!judgesLeader) {
    const controller = server ?? mostFrequent(trial, observers) ?? firstMember;
    return { leaders: [], controllers: termsOf(trial, controllers, controller) };
  }
  if (oneJudges) {
    const leader = server ?? mostFrequent(trial, [...observers, ...peers]) ?? firstMember;
    const terms = termsOf(trial, leaders, leader);
    return { leaders: terms, controllers: controllers.length > 0 ? termsOf(trial, controllers) : terms };
  }
  const leader = server ?? (new Set(peers).size === 1 ? peers[0] : undefined);
  const terms = termsOf(trial, leaders, leader);
  return terms.length > 0 ? { leaders: terms, controllers: [] } : undefined;
});

/**
 * Without `judges`, clients cannot watch each other if only their server accepts connections, unless their logs show that
 * they do. A direction between server and clients is scored if a log shows it, or if it had a crash to detect.
 */
function inferRoles(trial: RecordedTrial): Roles | undefined {
  const server = trial.product?.server;
  if (server === undefined) return undefined;
  const reported = reportedLinks(trial);
  if (reported.some(({ from, to }) => from !== server && to !== server)) return undefined;
  const crashed = trial.nodes.filter(({ lives }) => lives.some((life) => life.crashed)).map(({ id }) => id);
  const watched = [...reported.map(({ from }) => from), ...crashed];
  const isServerWatched = watched.includes(server);
  const areClientsWatched = !isServerWatched || watched.some((node) => node !== server);
  const terms = termsOf(trial, [], server);
  return { leaders: isServerWatched ? terms : [], controllers: areClientsWatched ? terms : [] };
}

/** Links whose observer has logged an opinion of its peer. */
function reportedLinks({ product, observations }: RecordedTrial): readonly Link[] {
  return (
    product?.reported ??
    observations.filter((observation) => suspicionStarts(observation).length > 0).map(({ link }) => link)
  );
}

/** Of several that are as frequent, the first member. */
function mostFrequent({ nodes }: RecordedTrial, listed: readonly NodeId[]): NodeId | undefined {
  const counts = Map.groupBy(listed, (node) => node);
  const countOf = (node: NodeId): number => counts.get(node)?.length ?? 0;
  const candidates = nodes.map(({ id }) => id).filter((id) => counts.has(id));
  return candidates.toSorted((a, b) => countOf(b) - countOf(a))[0];
}

/** @param holder has the role for the whole trial, if no change was recorded */
function termsOf({ end }: RecordedTrial, changes: readonly RoleChange[], holder?: NodeId): Term[] {
  if (changes.length === 0) return holder === undefined ? [] : [{ node: holder, from: 0, until: end.end }];
  return changes.map(({ node, at }, i) => ({ node, from: at, until: changes[i + 1]?.at ?? end.end }));
}
