import { expect, test } from 'vitest';
import type { FaultEffect, FaultEvent } from '../../base/model/fault.ts';
import { moveToStruckNodes } from '../../trace/struck-nodes.ts';
import { chooseStruckNodes } from './fault-targets.ts';

const AMONG = ['n4', 'n3', 'n2'];

function buildCrash(turn: number): FaultEvent {
  const follower = { insteadOf: 'n4', among: AMONG, turn };
  return { fault: 'crash', from: 0, until: 1, effect: { kind: 'down', node: 'n4' }, follower };
}

function chooseInTurn(leader: string | undefined, active: FaultEffect[] = []): (string | undefined)[] {
  return [0, 1, 2].map((turn) => chooseStruckNodes(buildCrash(turn), leader, active).struckFollower);
}

test('entries take turns among the nodes that do not lead', () => {
  expect(chooseInTurn('n4')).toEqual(['n3', 'n2', 'n3']);
});

test('without a leader, the node that `leader` would strike is spared', () => {
  expect(chooseInTurn(undefined)).toEqual(['n4', 'n3', 'n4']);
});

test('a node that is down or frozen is chosen only if no follower runs', () => {
  const down: FaultEffect = { kind: 'down', node: 'n3' };
  expect(chooseInTurn('n4', [down])).toEqual(['n2', 'n2', 'n2']);
  expect(chooseInTurn('n4', [down, { kind: 'paused', node: 'n2' }])).toEqual(['n3', 'n2', 'n3']);
});

test.for(AMONG)('a link from the leader %s to a follower moves at both ends, also in a replay', (leader) => {
  const event: FaultEvent = {
    ...buildCrash(0),
    effect: { kind: 'impairment', links: [{ from: 'n2', to: 'n4' }], impairment: { cut: 'drop' } },
    leaderInsteadOf: 'n2',
  };
  const struck = chooseStruckNodes(event, leader, []);
  const moved = moveToStruckNodes(event, struck);
  expect(moved.effect).toMatchObject({ links: [{ from: leader, to: leader === 'n4' ? 'n3' : 'n4' }] });
  expect(moveToStruckNodes(moved, struck)).toEqual(moved);
});
