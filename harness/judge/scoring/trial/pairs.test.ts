import { expect, test } from 'vitest';
import type { MonitoringRole } from '../../../base/model/candidate.ts';
import { buildTestClusterSystem } from '../../../dev/testing/literal-patterns.ts';
import { buildObserverPeerPairs } from './pairs.ts';

const names = ['n1', 'n2', 'n3', 'n4'];

/**
 * Returns the nodes that are expected to detect the crash of a node at 5 s, in a cluster that n1 leads.
 * `opinions` gives the time at which each other node began to suspect the crashed node.
 */
const noticedBy = (
  crashed: string,
  roles: MonitoringRole[],
  opinions: Readonly<Record<string, number>> = {},
) => {
  const trial = {
    plan: {
      pattern: buildTestClusterSystem({ roles }),
      scenario: { heartbeat: { interval: 100 }, truth: {} },
      faultEvents: [],
    },
    nodes: names.map((id) => {
      const until = id === crashed ? 5000 : 9000;
      return { id, stalls: [], lives: [{ incarnation: 0, from: 0, until, crashed: id === crashed }] };
    }),
    observations: names
      .filter((to) => to !== crashed)
      .map((to) => ({
        link: { from: crashed, to },
        life: 0,
        from: 0,
        until: 9000,
        opinions: [
          [{ state: 'trust', at: 0 }, ...(opinions[to] ? [{ state: 'suspect', at: opinions[to] }] : [])],
        ],
      })),
    faultRecords: [],
    product: { leaders: [{ at: 0, node: 'n1' }] },
    end: { end: 9000 },
  };
  return buildObserverPeerPairs(trial as never).flatMap(({ fresh, observation }) =>
    fresh.at.length > 0 ? observation.link.to : [],
  );
};

test('where members judge only their leader, nobody notices other crashes', () => {
  expect(noticedBy('n1', [])).toEqual(['n2', 'n3', 'n4']);
  expect(noticedBy('n1', ['leader'])).toEqual(['n2', 'n3', 'n4']);
  expect(noticedBy('n3', ['leader'])).toEqual([]);
});

test('where one member judges, the first one that noticed a crash counts, and a missed crash counts once', () => {
  expect(noticedBy('n3', ['controller'], { n2: 7000, n4: 6000 })).toEqual(['n4']);
  expect(noticedBy('n1', ['controller'])).toHaveLength(1);
  expect(noticedBy('n1', ['leader', 'controller'])).toEqual(['n2', 'n3', 'n4']);
  expect(noticedBy('n3', ['leader', 'controller'], { n1: 6000 })).toEqual(['n1']);
});
