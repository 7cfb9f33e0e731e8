import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { renderExplanationLines } from '../../../reports/incident/words.ts';
import type { Result } from '../../base/result.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { writeIncidentTrace } from '../../dev/testing/incidents.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../../dev/testing/traces.ts';
import { createTestWatchSession } from '../../dev/testing/watch-session.ts';
import type { Explanation } from '../../judge/explain/explain.ts';
import { appendWatchEvents } from '../../trace/watch/events.ts';
import { explainTrace, findTracePaths } from './explain.ts';

type Options = Omit<Parameters<typeof explainTrace>[1], 'recording'>;

const explain = (path: string, options: Options) => explainTrace([path], { ...options, recording: path });
const write = (name: Parameters<typeof writeIncidentTrace>[1], watched = false) =>
  writeIncidentTrace(createTestFolder(), name, watched);

test('an outage that phi has learned makes the next crash slow to notice', async () => {
  const path = write('learnt-outage');
  const { incident, remedy } = await explain(path, { detector: 'phi' });
  expect(incident).toMatchObject({ kind: 'slow detection', peer: 'db1', silence: null });
  expect(incident!.heartbeats).toHaveLength(20);
  const { cause } = incident!;
  expect(cause).toMatchObject({ what: 'learned', memory: 1000 });
  expect('length' in cause && cause.length).toBeCloseTo(31_000, -2);
  expect(remedy).toMatchObject({ name: 'samples skip-if-suspected', outcome: 'noticed' });
});

test('the remedy for lost heartbeats would also hold for a silence a tenth longer', async () => {
  const path = write('two-losses');
  const { incident, outcomes, remedy, basis } = await explain(path, { detector: 'fixed:timeout=2.5s' });
  expect(incident).toMatchObject({ kind: 'false positive', cause: { what: 'lost', count: 2 } });
  const found = outcomes.map(({ name, outcome, falsePositives }) => [name, outcome, falsePositives]);
  expect(found).toEqual([
    ['1.5s', 'suspected', 22],
    ['2s', 'suspected', 10],
    ['2.5s', 'suspected', 1],
    ['3s', 'just avoided', 0],
    ['4s', 'avoided', 0],
  ]);
  expect(remedy!.name).toBe('4s');
  expect(basis).toMatchObject({ peers: 3, length: 7_200_000 });
});

test('a system is offered only what it can set', async () => {
  const path = write('learnt-outage');
  const { outcomes, setting } = await explain(path, { system: 'akka' });
  expect(setting.param).toBe('acceptable-heartbeat-pause');
  for (const { name } of outcomes) expect(name).toMatch(/^\d+s$/);
  expect(setting.repeats).toBe(true);
});

test('a pause of the observer counts where the cluster decides, and not for a watch beside it', async () => {
  const detector = 'fixed:timeout=2.5s';
  const decides = await explain(write('observer-pause'), { detector });
  expect(decides.incident).toMatchObject({ kind: 'false positive', cause: { what: 'observer paused' } });
  expect(decides.remedy!.name).toBe('pauseGuard 1s');
  const watched = await explain(write('observer-pause', true), { detector });
  expect(watched.incident!.kind).toBe('close call');
});

test('--peer and --at choose the event', async () => {
  const path = write('two-losses');
  const detector = 'fixed:timeout=2s';
  const last = await explain(path, { detector });
  const at = async (text: string, peer?: string) => {
    const { incident } = await explain(path, { detector, at: text, peer });
    return [incident!.peer, Math.round(incident!.at / 1000)];
  };
  expect(await at('03:23')).toEqual(['db2', 4999]);
  expect(await at('1h23m20s')).toEqual(['db2', 4999]);
  expect(await at('2026-12-22T03:23')).toEqual(['db2', 4999]);
  // The time at which the peer came back selects the same incident.
  expect(await at('2026-12-22T03:23:22Z', 'db2')).toEqual(['db2', 4999]);
  // If nothing happened at the requested time, `explain` only suggests the nearest incident.
  const { incident, nothing } = await explain(path, { detector, at: '03:30', peer: 'db2' });
  expect([incident, nothing!.nearest!.peer]).toEqual([undefined, 'db2']);
  expect(nothing!.command).toMatch(/--peer db2 --at 2026-12-22T0\d:\d\d:\d\d$/);
  for (const outside of ['2026-12-21T03:23', '3h'])
    await expect(explain(path, { detector, at: outside })).rejects.toThrow('nothing was recorded');
  expect(last.incident!.at).toBeGreaterThan(4_999_000);
  await expect(explain(path, { detector, peer: 'db9' })).rejects.toMatchObject({ code: 'unknown-name' });
  await expect(explain(path, { detector, at: 'noon' })).rejects.toMatchObject({ code: 'invalid-value' });
});

test('texts and pictures fit into 80 columns', async () => {
  for (const name of ['learnt-outage', 'two-losses', 'observer-pause'] as const)
    for (const detector of ['phi', 'fixed:timeout=900ms', 'fixed:timeout=20s', 'chen']) {
      const { decide: _, ...explanation } = await explain(write(name), { detector });
      expect(renderExplanationLines(explanation).filter((line) => line.length > 80)).toEqual([]);
    }
});

test('a scenario file is refused with the command that runs it', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'mine.yaml'), 'duration: 10s\n');
  const { exitCode, stderr } = await flatline(['explain', './mine.yaml'], { cwd });
  expect(stderr).toMatch(/not a YAML file \[invalid-file\][\s\S]*flatline run \.\/mine\.yaml/);
  expect(exitCode).toBe(64);
});

test('a recording that does not exist is no detector', async () => {
  for (const [name, message] of [
    ['week.fltrace', 'unknown trace or run'],
    ['./mine.ts:threshold=3', 'detector file ./mine.ts not found'],
  ] as const)
    expect((await flatline(['explain', name], { cwd: createTestFolder() })).stderr).toContain(message);
});

test('what is no recording is left to others', () => {
  const folder = createTestFolder();
  expect(findTracePaths('phi', join(folder, '.flatline'))).toBeUndefined();
  writeIncidentTrace(folder, 'observer-pause');
  expect(findTracePaths(folder, '.flatline')).toEqual([folder]);
});

test('the flags that an incident prints select it again, after a warm-up and an earlier trial', async () => {
  const cwd = createTestFolder();
  const flags = ['--simulate', '--trials', '2', '-d', 'fixed:timeout=300ms', '--reporter', 'json'];
  await flatline(['run', 'gc-pause', ...flags], { cwd });
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  expect(stdout).toMatch(/trial\s2/);
  const printed = /--peer \S+ --at \S+/.exec(stdout)[0].split(' ');
  expect((await flatline(['explain', 'latest', ...printed], { cwd })).stdout).toBe(stdout);
});

test('a run brings its own settings, and its report names the command for each false positive', async () => {
  const cwd = createTestFolder();
  const detectors = ['-d', 'fixed:timeout=300ms', 'phi', 'system:akka:scale=0.1'];
  const { stdout } = await flatline(
    ['run', 'gc-pause', 'crash', '--simulate', '--seed', '1', ...detectors, '--json'],
    { cwd },
  );
  const { scenarios } = JSON.parse(stdout) as Result;
  for (const { label, longest, figures } of scenarios[0]!.rows) {
    expect(figures.falsePositives).toBeGreaterThan(0);
    const { incident, trial } = longest!;
    const at = `${Math.round(trial * scenarios[0]!.length + incident.at + incident.allowed!)}ms`;
    const flags = ['--scenario', 'gc-pause', '-d', label, '--peer', incident.peer, '--at', at, '--json'];
    const explained = await flatline(['explain', 'latest', ...flags], { cwd });
    const { incident: same, outcomes } = JSON.parse(explained.stdout) as Explanation;
    expect(same).toMatchObject({ at: incident.at, cause: { what: 'peer paused' } });
    // `explain` counts the same number of false positives as the run's report.
    expect(outcomes.find(({ isToday }) => isToday)!.falsePositives).toBe(figures.falsePositives);
  }
  // If nothing happened at the requested time, `explain` only suggests the nearest incident.
  const late = await flatline(['explain', 'latest', '--scenario', 'gc-pause', '--at', '9h'], { cwd });
  expect(late.stdout).toMatch(
    /^Nothing happened at 9h\..*explain latest --scenario gc-pause --peer n\d --at/s,
  );
  const quiet = await flatline(['explain', 'latest', '--scenario', 'crash', '-d', 'fixed'], { cwd });
  expect(quiet.stdout).toContain('Closest call');
});

test('a protocol that decides by itself has opinions and no deadlines', async () => {
  const cwd = createTestFolder();
  const swim = ['-p', 'swim:suspicion=1', '--seed', '1'];
  await flatline(['run', 'gc-pause', '--simulate', ...swim, '--quiet'], { cwd });
  const { stdout, stderr } = await flatline(['explain', 'latest'], { cwd });
  expect(stderr).toBe('');
  expect(stdout).toMatch(/makes its own decisions|No false positives/);
});

test('names what is shared if most peers are silent at once', async () => {
  const cut = (seq: number): number | null => (seq >= 50 && seq < 60 ? null : 1);
  const observations = ['a', 'b', 'c', 'd'].map((from, i) =>
    buildTestObservation(buildSteadyHeartbeats(100, 100, i === 3 ? undefined : cut), {
      link: { from, to: 'observer' },
    }),
  );
  const path = join(createTestFolder(), 'cut.fltrace');
  writeTestTrace(path, buildTestTrace(observations));
  const { together } = await explain(path, { detector: 'fixed:timeout=300ms' });
  expect(together).toEqual({ silent: 3, of: 4 });
});

const START = Date.parse('2026-12-24T05:00:00Z');

/**
 * Writes a watch directory with one trace per part, and returns its path. The traces start a minute apart and
 * have a heartbeat interval of 100 ms.
 */
function writeWatch(
  parts: readonly { timeout: string; beats: Parameters<typeof buildTestObservation>[0] }[],
): string {
  const folder = createTestFolder();
  for (const [i, { timeout, beats }] of parts.entries()) {
    const about = {
      watched: true,
      startedAt: START + 60_000 * i,
      setting: { detector: `fixed:timeout=${timeout}` },
    } as const;
    const trace = buildTestTrace([buildTestObservation(beats, { link: { from: 'db1', to: 'observer' } })], {
      about,
    });
    writeTestTrace(join(folder, `2026-12-24T05-0${i}-00.fltrace`), trace);
  }
  return folder;
}

const explainWatch = (folder: string, options: Options = {}) =>
  explainTrace(findTracePaths(folder, '.flatline')!, { ...options, recording: folder });

/** Steady heartbeats in which those with the sequence numbers 50 to 59 are lost. */
const interrupted = buildSteadyHeartbeats(100, 100, (seq) => (seq >= 50 && seq < 60 ? null : 1));

test('who is silent now is explained first', async () => {
  const folder = writeWatch([{ timeout: '300ms', beats: interrupted }]);
  expect((await explainWatch(folder)).incident!.kind).toBe('false positive');
  const suspected = { what: 'suspected', peer: 'db1', silence: 300, left: 0, missing: 0 } as const;
  appendWatchEvents(folder, [{ ...suspected, at: START + 10_201 }]);
  for (const peer of [undefined, 'db1']) {
    const { incident, after } = await explainWatch(folder, { peer });
    expect(incident).toMatchObject({ kind: 'detection', at: 9901, allowed: 300 });
    expect(after).toEqual({ what: 'silent now' });
  }
});

test('a peer that is silent now may have sent heartbeats that were not recorded', async () => {
  const folder = writeWatch([{ timeout: '300ms', beats: interrupted }]);
  const suspected = { what: 'suspected', peer: 'db1', silence: 300, left: 0, missing: 0 } as const;
  appendWatchEvents(folder, [{ ...suspected, at: START + 20_300 }]);
  const explanation = await explainWatch(folder);
  expect(explanation.incident).toMatchObject({ kind: 'detection', at: 9901 });
  expect(explanation.after).toEqual({ what: 'silent now', unrecorded: 20_000 });
  expect(renderExplanationLines(explanation)[0]).toBe(
    'db1 went silent on 24 December at 05:00:20.00 UTC. It was suspected after',
  );
});

/**
 * Explains the peer db2, which goes silent while no watch is running. A first watch hears db1 and db2 for 30
 * s. A second watch starts at 100 s and hears only db1.
 * @param told events to log between the two watches
 */
async function diedInGap(told: Parameters<typeof appendWatchEvents>[1] = []) {
  const folder = createTestFolder();
  for (const from of [0, 100]) {
    const session = await createTestWatchSession(folder, START + 1000 * from, []);
    const time = (second: number) => START + 1000 * second - session.watch.dateOf(0);
    for (let seq = from; seq < from + 30; seq++) {
      for (const peer of from === 0 ? ['db1', 'db2'] : ['db1']) session.heard({ peer, seq }, peer, time(seq));
      session.watch.expire(time(seq));
    }
    // Send an invalid message, so that the watch's last logged event is a note about that message.
    session.received(Buffer.from('hello'), 'a:1', time(from + 29));
    session.end(time(from + 30));
    if (from === 0) appendWatchEvents(folder, told);
  }
  return explainWatch(folder, { peer: 'db2', detector: 'fixed:timeout=4s' });
}

test('so may one that died in the middle of a gap, after which others were recorded again', async () => {
  const { after } = await diedInGap([
    { what: 'suspected', peer: 'db2', at: START + 64_000, silence: 4000, left: 0, missing: 0 },
  ]);
  expect(after).toEqual({ what: 'silent now', unrecorded: 60_000 });
});

test('of a peer that died while the watch was off, it tells when the alarm came, whatever the last words of the watch', async () => {
  const explanation = await diedInGap();
  expect(explanation).toMatchObject({ gap: { why: 'off', told: [] }, suspectedAt: 104_000 });
  expect(renderExplanationLines(explanation).join(' ')).toMatch(/between 05:00:29 and 05:01:40.* 05:01:44 /);
});

test('a watch remembers which setting was in use', async () => {
  const folder = writeWatch([
    { timeout: '300ms', beats: interrupted },
    { timeout: '2s', beats: buildSteadyHeartbeats(100, 100) },
  ]);
  const { setting, decide } = await explainWatch(folder, { at: '05:00:05' });
  expect(setting).toMatchObject({ today: '300ms', isPast: true });
  expect(decide).toContain('timeout=2s');
  const given = await explainWatch(folder, { at: '05:00:05', detector: 'fixed:timeout=400ms' });
  expect(given.setting).toMatchObject({ today: '400ms' });
  expect(given.setting.isPast).toBeUndefined();
});

test('a damaged day is named, and the others are explained', async () => {
  const folder = writeWatch([
    { timeout: '300ms', beats: interrupted },
    { timeout: '300ms', beats: interrupted },
  ]);
  const latest = join(folder, '2026-12-24T05-01-00.fltrace');
  const bytes = readFileSync(latest);
  bytes[bytes.length - 1]! ^= 1;
  writeFileSync(latest, bytes);
  const explanation = await explainWatch(folder);
  expect(explanation.incident).toMatchObject({ kind: 'false positive', at: 4901 });
  expect(explanation.startedAt).toBe(START);
  expect(renderExplanationLines(explanation).join(' ')).toContain(
    '2026-12-24T05-01-00.fltrace (the trace is damaged',
  );
  await expect(explainWatch(folder, { at: '2026-12-24T05:08' })).rejects.toThrow(
    'nothing was recorded at 2026-12-24T05:08 UTC\nDamaged traces, not fully read: 2026-12-24T05-01-00',
  );
  await expect(explain(latest, {})).rejects.toThrow('wrong checksum');
});

test('a sender that stood still lost nothing', async () => {
  const causeOf = async (late: number) => {
    const beats = interrupted.map((beat) =>
      beat.seq === 60 ? { ...beat, sentAt: beat.sentAt + late, at: beat.at! + late } : beat,
    );
    return (await explainWatch(writeWatch([{ timeout: '300ms', beats }]))).incident!.cause;
  };
  expect(await causeOf(0)).toEqual({ what: 'lost', count: 10 });
  expect(await causeOf(40)).toEqual({ what: 'sent late', by: 1040 });
});

test('heartbeats that a later one overtook were late, not lost', async () => {
  const causeOf = async (delayOf: (seq: number) => number | null) => {
    const beats = buildSteadyHeartbeats(100, 100, (seq) => (seq >= 50 && seq < 55 ? delayOf(seq) : 1));
    return (await explainWatch(writeWatch([{ timeout: '300ms', beats }]))).incident!.cause;
  };
  expect(await causeOf(() => 951)).toEqual({ what: 'carried late', by: 950 });
  expect(await causeOf((seq) => (seq < 53 ? null : 951))).toEqual({ what: 'lost', count: 3 });
});

test('an alarm after few heartbeats is explained if people ask about it', async () => {
  const beats = buildSteadyHeartbeats(100, 100, (seq) => (seq >= 3 && seq < 20 ? null : 1));
  const folder = writeWatch([{ timeout: '300ms', beats }]);
  expect((await explainWatch(folder)).incident!.kind).toBe('close call');
  const { incident } = await explainWatch(folder, { peer: 'db1' });
  expect(incident).toMatchObject({ kind: 'false positive', at: 201, cause: { what: 'lost', count: 17 } });
});

test('a near miss at the time that was asked about is explained', async () => {
  const folder = writeWatch([{ timeout: '1.5s', beats: interrupted }]);
  const { incident, nothing } = await explainWatch(folder, { at: '05:00:05', peer: 'db1' });
  expect(incident).toMatchObject({ kind: 'close call', at: 4901 });
  expect(nothing).toEqual({ at: '05:00:05' });
});

/** A process that keeps running while the watch receives none of its heartbeats for 50 seconds. */
const restartedWatch = () =>
  writeWatch([
    { timeout: '300ms', beats: buildSteadyHeartbeats(100, 100) },
    { timeout: '300ms', beats: interrupted.map((beat) => ({ ...beat, seq: beat.seq + 600 })) },
  ]);

test('says when the watch was off, and takes that for no crash', async () => {
  const folder = restartedWatch();
  const explanation = await explainWatch(folder, { at: '05:00:30', peer: 'db1' });
  const { gap, incident, nothing, basis } = explanation;
  expect(gap).toMatchObject({ why: 'off', until: 60_000, isAsked: true });
  expect([incident, nothing!.nearest]).toEqual([
    undefined,
    { kind: 'false positive', peer: 'db1', at: 65_201 },
  ]);
  expect(basis.length).toBeLessThan(21_000);
  expect(renderExplanationLines(explanation)[0]).toMatch(
    /^The watch was off from 24 December at 05:00:\d\d UTC until 05:01:00/,
  );
});

test('what a watch has told while it could not record is counted and shown', async () => {
  const folder = restartedWatch();
  const event = { peer: 'db1', left: -700, missing: 9, silence: 1000 } as const;
  appendWatchEvents(folder, [{ ...event, what: 'false positive', at: START + 30_500 }]);
  const { outcomes } = await explainWatch(folder);
  expect(outcomes.find(({ isToday }) => isToday)).toMatchObject({ falsePositives: 2, unrecorded: 1 });
  const { gap } = await explainWatch(folder, { at: '05:00:30', peer: 'db1' });
  expect(gap).toMatchObject({ why: 'not recorded', told: [{ what: 'false positive', at: 30_500 }] });
});

test.each([
  ['stopped recording, but is still watching: the disk is full', 'not recorded'],
  ['resumed recording', 'not recorded'],
  ['detected that the system clock was set back by 1m', 'not recorded'],
  ['records nothing, but goes on watching: the disk is full', 'not recorded'],
  ['the clock of this machine was set back by 1m', 'not recorded'],
  ['is exiting because its terminal was closed', 'off'],
])('with the note “%s”, a gap counts as %s', async (text, why) => {
  const folder = restartedWatch();
  const note = { what: 'note', peer: 'flatline', left: 0, missing: 0, silence: 0 } as const;
  appendWatchEvents(folder, [{ ...note, text, at: START + 30_500 }]);
  const { gap } = await explainWatch(folder, { at: '05:00:30', peer: 'db1' });
  expect(gap).toMatchObject({ why, told: why === 'off' ? [] : [{ text }] });
});

test('times are UTC on any machine, unless people name a time zone', async () => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  onTestFinished(() => void vi.unstubAllEnvs());
  const ask = async (...flags: string[]) => {
    const { stdout, stderr } = await flatline(['explain', folder, ...flags], { cwd: folder });
    return `${stdout}${stderr}`.replaceAll('\n', ' ');
  };
  const folder = restartedWatch();
  expect(await ask('--at', '05:01')).toMatch(/add: --time-zone Europe\/Berlin .* at 05:01:05.20 UTC/);
  expect(await ask('--at', '06:01')).toMatch(/nothing was recorded at 06:01 UTC.*--time-zone Europe\/Berlin/);
  const local = await ask('--at', '06:01', '--time-zone', 'Europe/Berlin');
  expect(local).toMatch(
    /^False positive: .* suspected db1 on 24 December at 06:01:05.20 Europe\/Berlin.* 06:01:04.90 /,
  );
  expect(await ask('--at', '06:00:30', '--time-zone', 'Europe/Berlin')).toContain(
    '--at 2026-12-24T05:01:05Z --time-zone Europe/Berlin',
  );
});
