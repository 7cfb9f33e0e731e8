/**
 * Arrival times on transport oneshot, computed by hand. Unless a test says otherwise, the link itself takes 1
 * ms.
 */
import { describe, expect, test } from 'vitest';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { ScriptedLink } from '../../../dev/testing/scripted-link.ts';
import { OneShotLink } from './oneshot.ts';

const NEVER = Number.POSITIVE_INFINITY;

const linkWith = (impairment: LinkImpairment) =>
  new ScriptedLink((queue, callbacks) => new OneShotLink(queue, callbacks)).set(0, impairment);

describe('delay', () => {
  test.each<[LinkImpairment, number, number]>([
    [{}, 0.5, 13], // 10 + 3
    [{ delay: 20 }, 0.5, 33], // 10 + 20 + 3
    [{ delay: 20, jitter: 8 }, 0.25, 29], // 10 + (20 − 8 + 0.25 × 16) + 3
    [{ jitter: 8 }, 0.75, 17], // 10 + (−8 + 0.75 × 16) + 3
  ])('%j with jitter chance %d: predicted and actual arrival at %d ms', (impairment, jitterChance, at) => {
    const script = linkWith(impairment).advanceTo(10);
    expect(script.link.arrivalOf(3, jitterChance, 0.5)).toBe(at);
    expect(script.send(10, { travel: 3, jitterChance }).drain()).toEqual([`10→${at}`]);
  });

  test('a heartbeat may overtake another', () => {
    expect(linkWith({}).send(0, { travel: 30 }).send(10).drain()).toEqual(['10→11', '0→30']);
  });
});

describe('loss', () => {
  test.each<LinkImpairment>([{ cut: 'refuse' }, { cut: 'drop' }, { reset: true }, { loss: 0.51 }])(
    '%j loses a heartbeat with loss chance 0.5',
    (impairment) => {
      const script = linkWith(impairment).send(10);
      expect(script.link.arrivalOf(1, 0.9, 0.5)).toBe(NEVER);
      expect(script.drain()).toEqual([]);
      expect(script.lost).toEqual([10]);
    },
  );

  test('a loss chance equal to the loss rate is delivered', () => {
    const script = linkWith({ loss: 0.5 }).send(10, { lossChance: 0.5 });
    expect(script.drain()).toEqual(['10→11']);
    expect(script.lost).toEqual([]);
  });

  test('a heartbeat is lost while the observer is down', () => {
    const script = linkWith({});
    script.isListening = false;
    expect(script.send(10).drain()).toEqual([]);
    expect(script.lost).toEqual([10]);
  });

  test('a crash at either end breaks no connection', () => {
    expect(linkWith({ delay: 20 }).send(0).stopSender(5).stopObserver(6).drain()).toEqual(['0→21']);
  });
});

describe('a change of the link', () => {
  test.each<LinkImpairment>([{}, { delay: 90 }, { delay: 20, jitter: 1 }, { cut: 'hold' }])(
    'to %j moves no delayed heartbeat',
    (impairment) => {
      const script = linkWith({ delay: 20 }).send(0).send(5).set(10, impairment);
      expect(script.drain()).toEqual(['0→21', '5→26']);
      expect(script.lost).toEqual([]);
    },
  );

  test('to a total loss spares a delayed heartbeat', () => {
    expect(linkWith({ delay: 20 }).send(0).set(10, { delay: 20, loss: 1 }).drain()).toEqual(['0→21']);
  });

  test('does not move a heartbeat whose delay is over', () => {
    // The heartbeat is sent at 0, delayed by 20 ms, and then travels for 30 ms.
    expect(linkWith({ delay: 20 }).send(0, { travel: 30 }).set(25, {}).drain()).toEqual(['0→50']);
  });

  test('to refuse loses delayed heartbeats once, but not one that is due at that instant', () => {
    const script = linkWith({ delay: 20 }).send(0).send(5).send(10);
    script.set(20, { delay: 20, cut: 'refuse' }).set(22, { cut: 'refuse' });
    expect(script.drain()).toEqual(['0→21']);
    expect(script.lost).toEqual([5, 10]);
  });
});

describe('hold', () => {
  test('keeps heartbeats until it ends', () => {
    const script = linkWith({ delay: 5 }).send(0, { travel: 90 }).set(10, { cut: 'hold' }).send(20).send(30);
    expect(script.held()).toEqual([20, 30]);
    expect(script.link.arrivalOf(1, 0.5, 0.5)).toBe(NEVER);
    expect(script.set(40, {}).held()).toEqual([]);
    expect(script.drain()).toEqual(['20→41', '30→41', '0→95']);
  });

  test('gives released heartbeats the delay of that moment', () => {
    const script = linkWith({ cut: 'hold', delay: 5 }).send(10).send(20).set(40, { delay: 30 });
    expect(script.drain()).toEqual(['10→71', '20→71']);
  });

  test('outlasts a drop, which loses only what is sent during it', () => {
    const script = linkWith({ cut: 'hold' }).send(10).set(15, { cut: 'hold', loss: 1 }).send(20);
    expect(script.set(25, { cut: 'hold' }).send(30).set(40, {}).drain()).toEqual(['10→41', '30→41']);
    expect(script.lost).toEqual([20]);
  });

  test('loses what it releases during a drop', () => {
    const script = linkWith({ cut: 'hold' }).send(10).set(20, { cut: 'drop' }).set(30, {});
    expect([script.drain(), script.lost]).toEqual([[], [10]]);
  });

  test('delivers nothing if it never ends', () => {
    expect(linkWith({ cut: 'hold' }).send(10).drain()).toEqual([]);
  });

  test('followed by refuse loses the held heartbeats', () => {
    const script = linkWith({ cut: 'hold' }).send(10).set(20, { cut: 'refuse' });
    expect(script.held()).toEqual([]);
    expect(script.lost).toEqual([10]);
  });
});

test.each<LinkImpairment>([{ cut: 'hold' }, { delay: 500 }])(
  'a refusal loses a backlog of 60 behind %j in full',
  (impairment) => {
    const script = linkWith(impairment);
    const sendTimes = Array.from({ length: 60 }, (_, i) => i);
    for (const at of sendTimes) script.send(at);
    expect(script.set(100, { cut: 'refuse' }).drain()).toEqual([]);
    expect(script.lost).toEqual(sendTimes);
  },
);
