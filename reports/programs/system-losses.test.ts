import { expect, test } from 'vitest';
import type { TrialWriteLoss } from '../../harness/base/result/write-loss.ts';
import { renderFailoverSection } from './html/failover.ts';
import { renderLostWritesSection } from './html/lost-writes.ts';
import { buildLossBlocks } from './lost-writes.ts';
import {
  collectRunLosses,
  describeTrialLoss,
  formatLostWriteCount,
  formatSystemLossHeadline,
} from './system-losses.ts';

const outage = { time: 5200, end: 'healed', forgotten: 0 } as const;
const crash = {
  trial: 3,
  at: 4000,
  kind: 'killed',
  fault: 'crash',
  node: 'n1',
  healed: 5000,
  outage,
} as const;
const wipe: TrialWriteLoss = {
  trialNumber: 2,
  acknowledged: 830,
  lost: 83,
  fault: {
    failover: { ...crash, wasLeader: true },
    loss: {
      lost: 83,
      storedBefore: 83,
      lostBefore: 83,
      from: -3900,
      until: -20,
      cause: 'restart-without-data',
      mitigation: 'Set appendonly yes.',
    },
  },
};
const partition: TrialWriteLoss = {
  trialNumber: 1,
  acknowledged: 1000,
  lost: 50,
  fault: {
    failover: { ...crash, trial: 1, kind: 'isolated' },
    loss: { lost: 50, storedBefore: 80, lostBefore: 0, from: 20, until: 1000 },
  },
};

test.each([
  [
    [wipe],
    '83 of 2400 acknowledged writes were lost after a crash in trial 2. The fault erased every earlier write.',
  ],
  [[partition], '50 of 2400 acknowledged writes were lost after a partition in trial 1.'],
  [
    [wipe, partition],
    '133 of 2400 acknowledged writes were lost after 2 faults in 2 trials. 1 fault erased every earlier write.',
  ],
  [[{ trialNumber: 3, acknowledged: 9, lost: 1 }], '1 of 2400 acknowledged writes was lost in trial 3.'],
])('the headline names the fault and the trial: %#', (losses, headline) => {
  const lost = losses.reduce((total, loss) => total + loss.lost, 0);
  expect(formatSystemLossHeadline({ lost, acknowledged: 2400, losses }, '')).toBe(headline);
});

test('results of earlier versions have only the count', () => {
  expect(formatSystemLossHeadline({ lost: 83 }, '')).toBe('83 acknowledged writes were lost.');
  expect(formatLostWriteCount({ lost: 83 })).toBe('83 acknowledged writes');
});

test('a loss has its trial, fault, share, cause and mitigation', () => {
  expect(describeTrialLoss({ loss: wipe, warmup: 3000 })).toEqual({
    title: 'Lost writes in trial 2: n1 crashed at 1.00 s',
    lost: 83,
    facts: [
      ['Share', '83 of 830 acknowledged writes (10%)'],
      ['Lost', 'all 83 writes stored before the fault (100%)'],
      ['Acknowledged', 'from 3.90 s before until 0.02 s before the fault'],
      ['Cause', 'The leader n1 restarted empty before any other node took over.'],
      ['Mitigation', 'Set appendonly yes.'],
    ],
  });
});

test('an unknown cause is called unknown, and has no mitigation', () => {
  expect(describeTrialLoss({ loss: partition }).facts.at(-1)).toEqual([
    'Cause',
    expect.stringMatching(/^Unknown/),
  ]);
});

test('only the three largest losses are described in full', () => {
  const blocks = buildLossBlocks([1, 4, 2, 3].map((lost) => ({ title: `loss ${lost}`, lost, facts: [] })));
  expect(blocks).toMatchObject([
    { summary: 'loss 4' },
    { summary: 'loss 3' },
    { summary: 'loss 2' },
    { text: 'Smaller losses: loss 1 (1 write).' },
  ]);
});

test('a loss in an unscored phase is listed, although it has no finding', () => {
  const scenarios = [{ title: 'reboot', invalid: [], rows: [{ figures: {}, losses: [wipe] }] }];
  expect(collectRunLosses({ findings: [], scenarios })).toEqual([{ loss: wipe, context: ' (reboot)' }]);
});

async function renderLoss(loss: TrialWriteLoss): Promise<string> {
  const result = {
    findings: [{ kind: 'writes failed', scenario: 'b', systems: [{ candidate: 'redis', losses: [loss] }] }],
    scenarios: [
      { title: 'a', warmup: 1000, invalid: [], rows: [] },
      { title: 'b', warmup: 2000, invalid: [], rows: [] },
    ],
  };
  return (await renderLostWritesSection({ result } as never))!.text;
}

test('the page marks a bar of lost writes only if it begins before the picture does', async () => {
  const cutOff = await renderLoss({
    ...wipe,
    fault: { ...wipe.fault!, failover: { ...crash, healed: 500 } },
  });
  expect(cutOff).toContain('>◀ 83 acknowledged<');
  expect(cutOff).toContain('the lost writes begin 3.90 s before the fault');
  expect(await renderLoss(partition)).not.toContain('◀');
});

test('the page counts from the warm-up of the scenario that lost the writes', async () => {
  expect(await renderLoss(wipe)).toContain('n1 crashed at 2.00 s');
});

test('the page draws the fault that lost the most writes, and marks the harmless one as another', async () => {
  const harmless = { ...crash, trial: 5, node: 'n3' };
  const result = {
    findings: [{ kind: 'writes failed', systems: [{ candidate: 'redis', losses: [partition, wipe] }] }],
    scenarios: [{ invalid: [], rows: [{ failovers: [wipe.fault!.failover, harmless] }] }],
  };
  const section = (await renderLostWritesSection({ result } as never))!.text;
  expect(section).toContain('aria-label="n1 crashed, which lost 83 acknowledged writes."');
  expect(section).toContain('n1 (no failover)');
  expect(section).toContain('Lost writes in trial 1: n1 was partitioned');
  expect(renderFailoverSection({ result } as never)!.text).toContain('Another fault: n3 crashed.');
});
