import { describe, expect, test } from 'vitest';
import type { Link, Ms } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import type { ChaosRule } from '../../../base/model/rules.ts';
import {
  buildTestClusterSystem,
  buildTestConnectionSystem,
  buildTestProtocol,
} from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralTrial,
  buildPartitionEffect,
  buildTestFaultEvent,
  buildTestNodeHistory,
  buildTestNodeLife,
  N1_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import { OpinionTimeline } from '../../../trace/timeline.ts';
import type { OpinionChange, RecordedTrial } from '../../../trace/trace.ts';
import { judgeRule } from '../rules/index.ts';
import { buildObserverPeerPairs } from '../trial/pairs.ts';

// The warm-up ends at 1000 ms, and the trial at 3000 ms.
const BOUNDS = { detection: 500, recovery: 400 };

/** @param flips for each observation, when its observer starts to trust, to suspect, to trust, and so on */
function judge(name: ChaosRule['name'], trial: RecordedTrial, ...flips: Ms[][]): string {
  const opinions = flips.map((times) => new OpinionTimeline('suspect', times));
  const pairs = buildObserverPeerPairs(trial).map((pair, i) => ({ ...pair, opinion: opinions[i]! }));
  const outcome = judgeRule({ name, bounds: BOUNDS }, { trial, pairs, until: trial.end.end });
  if (outcome.kind === 'not-judged') return 'not exercised';
  return outcome.kind === 'held' ? 'held' : outcome.violation;
}

const cut = (from: Ms, until: Ms): FaultEvent =>
  buildTestFaultEvent(buildPartitionEffect(N1_TO_OBSERVER_LINK), from, until);
const pause = (node: string, from: Ms, until: Ms): FaultEvent =>
  buildTestFaultEvent({ kind: 'paused', node }, from, until);
const withFaults = (...faultEvents: FaultEvent[]): RecordedTrial =>
  buildLiteralTrial({ faultEvents, links: [N1_TO_OBSERVER_LINK] });

function observeChanges(link: Link, flips: readonly Ms[], life = 0) {
  const changes = flips.map(
    (at, i): OpinionChange => ({ state: i % 2 === 0 ? 'trust' : 'suspect', at, exact: at, late: 0 }),
  );
  return buildLiteralObservation(link, [], { opinions: [changes], life });
}

describe('detection', () => {
  test('a suspicion exactly at the bound is in time', () => {
    const trial = withFaults(cut(1200, 2200));
    expect(judge('detection', trial, [0, 1700])).toBe('held');
    expect(judge('detection', trial, [0, 1701])).toBe(
      'n1 was silent at 200ms, and observer took 501 ms to suspect it',
    );
    expect(judge('detection', trial, [0])).toBe(
      'n1 was silent at 200ms, and observer still trusted it 1 s later',
    );
  });

  test('an outage that does not outlast the bound exercises nothing', () => {
    expect(judge('detection', withFaults(cut(1200, 1700)), [0])).toBe('not exercised');
  });

  test('trusting a dead peer again starts the bound anew', () => {
    const trial = withFaults(cut(1200, 2800));
    expect(judge('detection', trial, [0, 1300, 1400, 1900])).toBe('held');
    expect(judge('detection', trial, [0, 1300, 1400, 1901])).toContain('silent at 400ms');
  });

  test('a pause of the observer excuses it, and a pause of another node does not', () => {
    const paused = withFaults(cut(1200, 2800), pause('observer', 1600, 2000));
    expect(judge('detection', paused, [0, 2500])).toBe('held');
    expect(judge('detection', paused, [0, 2501])).toContain('silent at 1s');
    const other = withFaults(cut(1200, 2800), pause('n2', 1600, 2000));
    expect(judge('detection', other, [0, 2500])).toContain('silent at 200ms');
  });

  test('the bound starts when the delayed messages have arrived', () => {
    const effect = { kind: 'impairment', links: [N1_TO_OBSERVER_LINK], impairment: { delay: 300 } } as const;
    const trial = withFaults(buildTestFaultEvent(effect, 1000, 1500), cut(1200, 2800));
    expect(judge('detection', trial, [0, 2000])).toBe('held');
    expect(judge('detection', trial, [0, 2001])).toContain('took 501 ms');
  });

  test('the bound starts anew when a link releases the messages that it held', () => {
    const effect = { kind: 'impairment', links: [N1_TO_OBSERVER_LINK], impairment: { cut: 'hold' } } as const;
    const overridden = withFaults(buildTestFaultEvent(effect, 1200, 2800), cut(1500, 2800));
    expect(judge('detection', overridden, [0, 2000])).toBe('held');
    expect(judge('detection', overridden, [0, 2001])).toContain('silent at 500ms');
    const ended = buildLiteralTrial(
      { faultEvents: [buildTestFaultEvent(effect, 1200, 1500)], links: [N1_TO_OBSERVER_LINK] },
      {
        nodes: [
          buildTestNodeHistory('n1', { lives: [buildTestNodeLife(0, 1400, { crashed: true })] }),
          buildTestNodeHistory('observer'),
        ],
      },
    );
    expect(judge('detection', ended, [0, 2000])).toBe('held');
    expect(judge('detection', ended, [0, 2001])).toContain('down at 500ms');
  });

  test('the bound starts when the backlog of a silent sender has arrived', () => {
    const traffic = { kind: 'traffic', node: 'n1', bytes: 1000, perSecond: 0, burst: 600 } as const;
    const silent = withFaults(buildTestFaultEvent(traffic, 1100, 1101), cut(1200, 2800));
    const events = [{ kind: 'quiet', node: 'observer', peer: 'n1', at: 1800 }];
    const trial = { ...silent, product: { events } } as unknown as RecordedTrial;
    expect(judge('detection', trial, [0, 2300])).toBe('held');
    expect(judge('detection', trial, [0, 2301])).toContain('took 501 ms');
  });

  test('a protocol that decides by itself is excused while it reaches no majority', () => {
    const judgeCrash = (ids: string[], ...faults: FaultEvent[]): string => {
      const pattern = buildTestProtocol('vote', { counts: 'suspect' });
      const faultEvents = [buildTestFaultEvent({ kind: 'down', node: 'n1' }, 1200, 3000), ...faults];
      const crashed = buildTestNodeHistory('n1', { lives: [buildTestNodeLife(0, 1200, { crashed: true })] });
      const trial = buildLiteralTrial(
        { pattern, faultEvents, nodes: ['n1', ...ids].map((id) => ({ id, offset: 0 })) },
        {
          nodes: [crashed, ...ids.map((id) => buildTestNodeHistory(id))],
          observations: [observeChanges(N1_TO_OBSERVER_LINK, [0])],
        },
      );
      return judge('detection', trial, [0]);
    };
    const late = 'n1 was down at 200ms, and observer still trusted it 1.8 s later';
    expect(judgeCrash(['observer'])).toBe(late);
    expect(judgeCrash(['observer', 'n2', 'n3'], pause('n2', 1000, 3000))).toBe('not exercised');
    expect(judgeCrash(['observer', 'n2', 'n3', 'n4'], pause('n2', 1000, 3000))).toBe(late);
  });
});

describe('recovery', () => {
  const trial = withFaults(cut(1200, 1500), pause('n2', 1100, 2000));

  test('the bound counts from the end of the last fault', () => {
    expect(judge('recovery', trial, [0, 1300, 2400])).toBe('held');
    expect(judge('recovery', trial, [0, 1300, 2401])).toBe(
      'the faults ended at 1s, but observer suspected n1 from 300ms until 1.401s',
    );
  });

  test('the peer must stay trusted', () => {
    expect(judge('recovery', trial, [0, 2900])).toContain('from 1.9s until the end of the trial');
  });

  test('a trial that ends within the bound exercises nothing', () => {
    expect(judge('recovery', withFaults(cut(1200, 2600)), [0, 1300])).toBe('not exercised');
  });
});

describe('recovery of a cluster', () => {
  const N2_LINK = { from: 'n2', to: 'observer' };

  /** @param reported the links of which the log has any opinion */
  function judgeCluster(flips: Ms[], reported: Link[]): string {
    const trial = buildLiteralTrial(
      { pattern: buildTestClusterSystem(), faultEvents: [cut(1200, 1500)], links: [N1_TO_OBSERVER_LINK] },
      {
        observations: [observeChanges(N1_TO_OBSERVER_LINK, flips)],
        product: { blind: [], leaders: [], reported },
      },
    );
    return judge('recovery', trial, flips);
  }

  test('holds only if a line has logged trust', () => {
    expect(judgeCluster([0], [])).toBe('not exercised');
    expect(judgeCluster([0], [N2_LINK])).toBe('held');
    expect(judgeCluster([0, 1300, 1600], [N1_TO_OBSERVER_LINK])).toBe('held');
  });

  test('a suspicion that never ends fails, although no line has logged trust', () => {
    expect(judgeCluster([0, 1300], [N1_TO_OBSERVER_LINK])).toContain('until the end of the trial');
  });
});

describe('connection systems', () => {
  const toClient = { from: 'server', to: 'client' };
  const toServer = { from: 'client', to: 'server' };

  /** Judges a connection system whose last fault ends at 1500 ms. */
  function judgeConnection(client: Ms[], server: Ms[], attempts: Ms[] = [], rule = 'stability'): string {
    const trial = buildLiteralTrial(
      {
        pattern: buildTestConnectionSystem({ interval: 100, timeout: 100 }),
        nodes: ['server', 'client'].map((id) => ({ id, offset: 0 })),
        links: [toClient, toServer],
        faultEvents: [buildTestFaultEvent(buildPartitionEffect(toClient, toServer), 1100, 1500)],
      },
      {
        observations: [observeChanges(toClient, client), observeChanges(toServer, server)],
        opened: { 'client-server': attempts },
      },
    );
    return judge(rule, trial, client, server);
  }

  test('a client that does not reconnect fails on recovery', () => {
    expect(judgeConnection([0, 1300], [0, 1300], [], 'recovery')).toBe(
      'the faults ended at 500ms, but client had no connection to server from 300ms until the end of the trial',
    );
  });

  test('a new connection must not end, even within the recovery bound', () => {
    expect(judgeConnection([0, 1300, 1600], [0, 1300, 1590])).toBe('held');
    expect(judgeConnection([0, 1300, 1600, 1700, 1800], [0, 1300, 1590], [1550])).toBe(
      'the faults ended at 500ms; client connected at 600ms, and lost the connection 100 ms later',
    );
  });

  test('a connection whose handshake began during a fault may end', () => {
    expect(judgeConnection([0, 1300, 1600, 1700], [0, 1300, 1400, 1650])).toBe('not exercised');
    expect(judgeConnection([0, 1300, 1600, 1700], [0, 1300, 1590], [1450])).toBe('not exercised');
    expect(judgeConnection([0, 1300, 1600, 1700], [0, 1300, 1590], [1500])).toBe('not exercised');
  });
});
