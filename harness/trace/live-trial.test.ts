import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Link, linkName } from '../base/model/cluster.ts';
import { toPlannedTrials } from '../base/model/trial-plan.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { planFirstTestTrial } from '../dev/testing/scenarios.ts';
import { writeScriptedTrial } from '../dev/testing/trials.ts';
import { JournalWriter, RECORD_KIND } from './journal.ts';
import { appendFaultChange, HARNESS_JOURNAL_FILE, readLiveTrial, readTrialPlan } from './live-trial.ts';
import { collectSentHeartbeats } from './sent.ts';
import type { RecordedTrial } from './trace.ts';
import { buildRunTraceMetadata, getGroundTruth, getTimelineMarks } from './trial.ts';

const rough = planFirstTestTrial({
  phases: [
    { name: 'calm', for: '4s' },
    {
      name: 'rough',
      for: '10s',
      faults: [
        { fault: 'crash', node: 'n1', at: '2s', for: '1s' },
        { fault: 'pause', node: 'n2', at: '3s', for: '500ms' },
        { fault: 'partition', kind: 'drop', from: 'n3', to: 'observer', at: '1s', for: '2s' },
        { fault: 'latency', delay: '20ms', from: 'n2', to: 'observer', at: '8s' },
      ],
    },
  ],
});
const faultEventOf = (fault: string) => rough.faultEvents.find((faultEvent) => faultEvent.fault === fault)!;
const candidates = [{ label: 'fixed timeout=150ms', detector: 'fixed', params: { timeout: 150 } }];

/**
 * A network that partitions n3, loses every tenth heartbeat of n2, and adds a fraction of a microsecond to
 * each delay.
 */
const network = ({ from }: Link, sentAt: number, seq: number): number | undefined => {
  const { from: cut, until } = faultEventOf('partition');
  if (from === 'n3' && sentAt >= cut && sentAt < until) return undefined;
  if (from === 'n2' && seq % 10 === 3) return undefined;
  return sentAt + 1 + seq / 7000;
};

const watchFrom = (sender: string, { observations }: RecordedTrial) =>
  observations.find(({ link }) => link.from === sender)!;

test('gives each link an observation that covers all lives of the sender', async () => {
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: rough, network }));
  expect(trial.observations.map(({ link }) => linkName(link)).sort()).toEqual([
    'n1-observer',
    'n2-observer',
    'n3-observer',
  ]);
  const n1 = watchFrom('n1', trial);
  expect([n1.from, n1.until]).toEqual([0, rough.end]);
  expect(new Set(n1.heard.incarnation)).toEqual(new Set([0, 1]));
  expect(watchFrom('n2', trial).heard.incarnation).toBeUndefined();
  const { offset } = rough.nodes.find(({ id }) => id === 'n1')!;
  const sentAt = offset + 100 * 7;
  expect(n1.heard.sentAt[7]).toBe(sentAt);
  expect(n1.heard.at[7]).toBe(sentAt + 1 + 7 / 7000);
  expect(n1.heard.at.buffer).toBeInstanceOf(SharedArrayBuffer);
});

test('counts heartbeats as lost if they were sent and never arrived', async () => {
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: rough, network }));
  const { heard, lost } = watchFrom('n2', trial);
  expect([...lost.seq].slice(0, 3)).toEqual([3, 13, 23]);
  expect([...lost.seq].every((seq) => seq % 10 === 3)).toBe(true);
  const { offset } = rough.nodes.find(({ id }) => id === 'n2')!;
  expect(lost.sentAt[1]).toBe(offset + 1300);
  // The paused sender skipped five heartbeats, which do not count as lost.
  expect(heard.seq.length + lost.seq.length).toBe(145);
  expect(watchFrom('n1', trial).lost.seq.length).toBe(0);
  expect(watchFrom('n3', trial).lost.seq.length).toBe(20);
});

test('does not count heartbeats as lost that may arrive after the trial', async () => {
  const slow = (_: Link, sentAt: number): number => sentAt + 350;
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: rough, network: slow }));
  expect(trial.observations.map(({ lost }) => lost.seq.length)).toEqual([0, 0, 0]);
  // Heartbeats that no observer could receive are still recorded as sent.
  expect(trial.unheard.map(({ link, seq }) => [link.from, seq.length])).toEqual([
    ['n1', expect.closeTo(4, -1)],
    ['n2', expect.closeTo(4, -1)],
    ['n3', expect.closeTo(4, -1)],
  ]);
});

test('records when crashes, stalls and partitions really happened', async () => {
  const began = ({ from }: { from: number }) => [from + 1, from + 4] as const;
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: rough, network, began }));
  const [crash, pause, cut] = ['crash', 'pause', 'partition'].map(faultEventOf) as [
    ReturnType<typeof faultEventOf>,
    ReturnType<typeof faultEventOf>,
    ReturnType<typeof faultEventOf>,
  ];
  expect(getGroundTruth(trial)).toEqual([
    {
      cause: 'partition',
      link: { from: 'n3', to: 'observer' },
      from: cut.from + 1,
      until: cut.until,
    },
    { cause: 'crash', node: 'n1', from: crash.from + 4, until: crash.until },
    { cause: 'stall', node: 'n2', from: pause.from + 1, until: pause.until },
  ]);
});

test('counts neither time nor messages after the end of an interrupted trial', async () => {
  const restarts = planFirstTestTrial({
    phases: [{ name: 'a', for: '9s', faults: [{ fault: 'crash', node: 'n1', at: '1s', for: '5s' }] }],
  });
  const { from: crash } = restarts.faultEvents[0]!;
  const end = { end: crash + 100, how: 'interrupted' } as const;
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: restarts, end }));
  const [n1] = trial.nodes.filter(({ id }) => id === 'n1');
  expect(n1!.lives.map(({ from, until }) => [from, until])).toEqual([
    [0, crash],
    [end.end, end.end],
  ]);
  const { messages, bytes } = trial.traffic['heartbeat']!;
  expect(messages).toBeGreaterThan(55);
  expect(messages).toBeLessThan(66);
  expect(bytes).toBe(64 * messages);
});

test('ends a permanent crash with the trial', async () => {
  const lasting = planFirstTestTrial({
    phases: [{ name: 'a', for: '5s', faults: [{ fault: 'crash', node: 'n1' }] }],
  });
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: lasting }));
  expect(getGroundTruth(trial).map(({ cause, until }) => [cause, until])).toEqual([['crash', lasting.end]]);
});

test('marks phases and faults in order', async () => {
  const marks = getTimelineMarks(
    readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: rough, network })),
  );
  expect(marks.map(({ text }) => text)).toEqual([
    'phase calm',
    'phase rough',
    'partition, n3-observer',
    'crash, n1',
    'end of partition, n3-observer',
    'pause, n2',
    'end of crash, n1',
    'end of pause, n2',
    'latency, n2-observer',
  ]);
  expect(marks[1]!.at).toBe(5000);
});

test('keeps the opinions of each candidate in each observation, and how late they were', async () => {
  const folder = await writeScriptedTrial(createTestFolder(), { plan: rough, network, candidates, late: 2 });
  const { observations } = readLiveTrial(folder);
  expect(observations.map(({ opinions }) => opinions.length)).toEqual([1, 1, 1]);
  const [changes] = observations.find(({ link }) => link.from === 'n3')!.opinions;
  // The observer trusts the peer at first, suspects it during the partition, and then trusts it again.
  expect(changes!.map(({ state, late }) => [state, Math.round(late)])).toEqual([
    ['trust', 0],
    ['suspect', 2],
    ['trust', 0],
  ]);
  const { from, until } = faultEventOf('partition');
  expect(changes![1]!.at).toBeGreaterThan(from);
  expect(changes![1]!.at).toBeLessThan(from + 260);
  expect(changes![2]!.at).toBeGreaterThan(until);
});

test('gives no opinion to candidates that only run in the replay', async () => {
  const program = { label: 'a program, replayed', detector: 'fixed', file: 'mine.py', params: {} };
  const folder = await writeScriptedTrial(createTestFolder(), {
    plan: rough,
    network,
    candidates: [program, ...candidates],
  });
  for (const { opinions } of readLiveTrial(folder).observations)
    expect(opinions.map((changes) => changes.length > 0)).toEqual([false, true]);
});

test('gives each life of an observer an observation', async () => {
  const both = planFirstTestTrial({
    topology: { shape: 'all-to-all', nodes: 2 },
    phases: [{ name: 'a', for: '10s', faults: [{ fault: 'crash', node: 'n1', at: '4s', for: '1s' }] }],
  });
  const { from: down, until: up } = both.faultEvents[0]!;
  const { observations } = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: both }));
  const own = observations.filter(({ link }) => link.to === 'n1');
  expect(own.map(({ life, from, until }) => [life, from, until])).toEqual([
    [0, 0, down],
    [1, up, both.end],
  ]);
  expect(own[1]!.lost.sentAt.every((at) => at >= up)).toBe(true);
});

test('describes where the trace comes from', () => {
  const { scenario, links, phases, end: length } = rough;
  const engine = { name: 'a test', origin: 'none' };
  const run = { cluster: 'live', engine, scenario, candidates, links, phases, length } as const;
  expect(buildRunTraceMetadata(run, toPlannedTrials([rough]))).toEqual({
    name: 'test',
    interval: 100,
    sendTimes: 'stamped',
    clock: 'monotonic clock of one host, shared by senders and observers; 0 is the start of the warm-up',
    origin: 'recorded by flatline: scenario test, seed 42, through a test',
    seed: 42,
  });
});

test('reads a trial in which a process was killed in the middle of a record', async () => {
  const folder = await writeScriptedTrial(createTestFolder(), { plan: rough, network });
  rmSync(join(folder, 'end.json'));
  appendFileSync(join(folder, 'observer.0.journal'), Buffer.of(RECORD_KIND.heard, 0, 0));
  const trial = readLiveTrial(folder);
  expect(trial.end.how).toBe('interrupted');
  expect(watchFrom('n2', trial).heard.at.length).toBeGreaterThan(100);
});

test('ignores heartbeats that arrive after the end of the trial', async () => {
  const folder = await writeScriptedTrial(createTestFolder(), { plan: rough, network, end: { end: 9000 } });
  const { observations } = readLiveTrial(folder);
  for (const { heard, lost, until } of observations) {
    expect(until).toBe(9000);
    expect(heard.at.at(-1)).toBeLessThanOrEqual(9000);
    expect(heard.at.at(-1)).toBeGreaterThan(8800);
    expect(lost.sentAt.every((at) => at < 9000)).toBe(true);
  }
});

const crashing = planFirstTestTrial({
  phases: [
    {
      name: 'a',
      for: '10s',
      faults: [
        { fault: 'crash', node: 'n1', at: '2s', for: '1s' },
        { fault: 'pause', node: 'n2', at: '3s', for: '500ms' },
      ],
    },
  ],
});

test('ends a life when the kill was surely sent, and keeps the uncertainty', async () => {
  const began = ({ from }: { from: number }) => [from + 1, from + 4] as const;
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: crashing, began }));
  const crash = crashing.faultEvents.find(({ fault }) => fault === 'crash')!;
  const [life] = trial.nodes.find(({ id }) => id === 'n1')!.lives;
  expect(life!.until).toBeCloseTo(crash.from + 4, 9);
  expect(life!.bracket).toBeCloseTo(3, 9);
});

test('splits the history of a node at crashes, and counts incarnations of heartbeats', async () => {
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: crashing }));
  const crash = crashing.faultEvents.find(({ fault }) => fault === 'crash')!;
  const n1 = trial.nodes.find(({ id }) => id === 'n1')!;
  expect(n1.lives).toEqual([
    { incarnation: 0, from: 0, until: crash.from, crashed: true, bracket: 0 },
    { incarnation: 1, from: crash.until, until: 11_000, crashed: false, bracket: 0 },
  ]);
  expect(trial.nodes.find(({ id }) => id === 'n2')!.stalls).toEqual([{ from: 4000, until: 4500 }]);
  const { heard } = trial.observations.find(({ link }) => link.from === 'n1')!;
  expect(new Set(heard.incarnation)).toEqual(new Set([0, 1]));
  expect(collectSentHeartbeats(trial, { from: 'n1', to: 'observer' }).at.length).toBe(heard.at.length);
});

test('skips an incarnation that was killed before it started', async () => {
  const twice = planFirstTestTrial({
    phases: [
      { name: 'a', for: '20s', faults: [{ fault: 'crash', node: 'n1', every: '4s', for: '2s', times: 3 }] },
    ],
  });
  const folder = await writeScriptedTrial(createTestFolder(), { plan: twice });
  rmSync(join(folder, 'n1.1.journal'));
  const n1 = readLiveTrial(folder).nodes.find(({ id }) => id === 'n1')!;
  expect(n1.lives.map(({ incarnation }) => incarnation)).toEqual([0, 2, 3]);
});

test('records a stall that lasts until the end of the trial', async () => {
  const stalled = planFirstTestTrial({
    phases: [{ name: 'a', for: '10s', faults: [{ fault: 'stall', node: 'n1', at: '2s' }] }],
  });
  const { nodes } = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: stalled }));
  expect(nodes.find(({ id }) => id === 'n1')!.stalls).toEqual([{ from: 3000, until: 11_000 }]);
});

test('records how late each fault was, and when flatline itself was late', async () => {
  const folder = await writeScriptedTrial(createTestFolder(), { plan: crashing });
  const [crash, pause] = [0, 1].map((faultEvent) => crashing.faultEvents[faultEvent]!);
  writeFileSync(join(folder, 'faults.jsonl'), '');
  const late = (faultEvent: number, change: 'began' | 'ended', before: number, after: number): void =>
    appendFaultChange(folder, { faultEvent, change, before, after });
  late(0, 'began', crash!.from + 1, crash!.from + 5);
  late(0, 'ended', crash!.until + 2, crash!.until + 300);
  late(1, 'began', pause!.from, pause!.from + 1);
  const journal = new JournalWriter(join(folder, HARNESS_JOURNAL_FILE));
  journal.write({ kind: RECORD_KIND.lag, at: 5000, other: 42 });
  journal.close();
  const { faultRecords, harnessLags } = readLiveTrial(folder);
  const rounded = faultRecords.map(({ faultLateness: { began, ended } }) => [
    Math.round(began),
    ended && Math.round(ended),
  ]);
  expect(rounded).toEqual([
    [5, 300],
    [1, undefined],
  ]);
  expect(harnessLags).toEqual([{ at: 5000, late: 42 }]);
});

test('reads a trial up to the point where flatline was killed', async () => {
  const folder = await writeScriptedTrial(createTestFolder(), { plan: crashing });
  rmSync(join(folder, 'end.json'));
  appendFileSync(join(folder, 'faults.jsonl'), '{"faultEvent":0,"cha');
  const trial = readLiveTrial(folder);
  expect(trial.end.how).toBe('interrupted');
  expect(trial.end.end).toBeGreaterThan(10_800);
  expect(trial.faultRecords.length).toBe(2);
});

test('reads back a fault without an end', async () => {
  const lasting = planFirstTestTrial({
    phases: [{ name: 'a', for: '5s', faults: [{ fault: 'crash', node: 'n1' }] }],
  });
  const trial = readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: lasting }));
  expect(trial.plan).toEqual(lasting);
  expect(trial.nodes.find(({ id }) => id === 'n1')!.lives.length).toBe(1);
});

test.each(['', '{"plan":', 'null', '{}', '{"faultEvents":{}}'])(
  'rejects a trial with the plan %j',
  (text) => {
    const folder = createTestFolder();
    writeFileSync(join(folder, 'plan.json'), text);
    expect(() => readTrialPlan(folder)).toThrow(
      expect.objectContaining({ code: 'invalid-file', exit: 64, where: join(folder, 'plan.json') }),
    );
  },
);
