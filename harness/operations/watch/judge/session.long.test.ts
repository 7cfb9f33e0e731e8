import { readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { loadDetectorSpecNeighbours } from '../../../judge/tuning/neighbours.ts';
import { readTrace } from '../../../trace/read.ts';
import { listDailyTraces } from '../../../trace/watch/daily-traces.ts';
import type { WatchEvent } from '../../../trace/watch/events.ts';
import { loadPreviousWatch } from './recall.ts';
import { WatchSession } from './session.ts';

const SECOND: Ms = 1000;
const DAY: Ms = 86_400_000;
/** The tests start at noon UTC. */
const START = Date.UTC(2026, 11, 1, 12);
const settings = await loadDetectorSpecNeighbours('fixed:timeout=4s', SECOND);

/**
 * A watch session on a simulated clock. Its peers send one heartbeat per second, unless `isSilent` says
 * otherwise.
 */
class Simulation {
  readonly events: WatchEvent[] = [];
  readonly session: WatchSession;
  now: Ms;
  readonly #startedAt: number;

  constructor(folder: string, date = START, limits: { keep?: Ms; most?: number; forget?: Ms } = {}) {
    const { keep = 30 * DAY, most = 1e9, forget = DAY } = limits;
    const earlier = loadPreviousWatch(folder, date, forget);
    this.#startedAt = earlier.startedAt;
    this.now = date - earlier.startedAt;
    this.session = new WatchSession(
      {
        settings,
        interval: SECOND,
        clock: 'own',
        origin: 0,
        folder,
        keep,
        most,
        forget,
        earlier,
        listeners: [{ event: (event) => void this.events.push(event) }],
      },
      this.now,
    );
  }

  /**
   * Advances the simulation. A heartbeat's sequence number is its second since 1970, as if the sender never
   * restarted.
   */
  run(
    length: Ms,
    peers: readonly string[],
    isSilent: (peer: string, second: number) => boolean = () => false,
  ) {
    const { session } = this;
    const until = this.now + length;
    for (let second = 0; this.now < until; second++, this.now += SECOND) {
      const seq = Math.floor((this.#startedAt + this.now - START) / SECOND) + 1000;
      for (const peer of peers) if (!isSilent(peer, second)) session.heard({ peer, seq }, peer, this.now);
      session.watch.expire(this.now + SECOND / 2);
      if (second % 10 === 0) session.save();
    }
    return this;
  }

  get what() {
    return this.events.map(({ what, peer }) => `${peer} ${what}`);
  }
}

const suspectedIn = ({ session }: Simulation): string[] =>
  [...session.watch.peers.values()].filter(({ isSuspected }) => isSuspected).map(({ name }) => name);

describe('a peer', () => {
  test('that is alive after its deadline was a false positive, and close calls are near misses', () => {
    const watch = new Simulation(createTestFolder()).run(60 * SECOND, ['db1', 'db2'], (peer, second) =>
      peer === 'db1' ? second >= 20 && second < 25 : second >= 40 && second < 42,
    );
    expect(watch.events).toMatchObject([
      { what: 'suspected', peer: 'db1', at: START + 23 * SECOND, silence: 4000 },
      { what: 'false positive', peer: 'db1', silence: 6000, left: -2000, missing: 5 },
      { what: 'near miss', peer: 'db2', at: START + 42 * SECOND, silence: 3000, left: 1000, missing: 2 },
    ]);
  });

  test('that dies among its first heartbeats is suspected too', () => {
    const watch = new Simulation(createTestFolder()).run(30 * SECOND, ['db1'], (_, second) => second > 3);
    expect(watch.what).toEqual(['db1 suspected']);
    expect(suspectedIn(watch)).toEqual(['db1']);
  });

  test('without numbers came back, because nobody knows whether it had restarted', () => {
    const { session, events } = new Simulation(createTestFolder());
    for (let second = 0; second < 40; second++) {
      if (second < 20 || second > 30) session.heard({ peer: 'lease' }, '', 1000 * second);
      session.watch.expire(1000 * second + 500);
    }
    expect(events.map(({ what }) => what)).toEqual(['suspected', 'came back']);
  });

  test('that sends faster than the system is judged by the heartbeats that the system would have sent', () => {
    const { session, events } = new Simulation(createTestFolder());
    for (let beat = 0; beat < 600; beat++)
      // Five heartbeats in a row are lost, which is too few to matter at the watched rate of one per second.
      if (beat < 400 || beat > 405) session.heard({ peer: 'fast', seq: beat }, '', 100 * beat);
    const peer = session.watch.peers.get('fast')!;
    expect(events).toEqual([]);
    expect(peer.heard).toBeGreaterThan(55);
    expect(peer.heard).toBeLessThan(60);
    expect(peer.gaps()[0]).toBe(1000);
  });

  test('that has started again with another interval is judged by that one', () => {
    const folder = createTestFolder();
    const { session, events } = new Simulation(folder);
    for (let beat = 0; beat < 60; beat++) session.heard({ peer: 'db1', seq: beat }, '', 1000 * beat);
    for (let beat = 0; beat < 900; beat++) session.heard({ peer: 'db1', seq: beat }, '', 60_000 + 200 * beat);
    session.end(240_000);
    expect(events).toEqual([]);
    expect(session.watch.peers.get('db1')!.gaps()[0]).toBe(1000);
    expect(listDailyTraces(folder).map((path) => readTrace(path).about.interval)).toEqual([1000, 200]);
  });

  test('beyond the thousandth is ignored, until there is room', () => {
    const watch = new Simulation(createTestFolder(), START, { forget: 20 * SECOND });
    const peers = Array.from({ length: 1010 }, (_, i) => `db${i}`);
    watch.run(SECOND, peers).run(30 * SECOND, ['db1009']);
    expect(watch.events[0]!.text).toMatch(/^ignores db1000: /);
    expect([...watch.session.watch.peers.keys()]).toEqual(['db1009']);
  });

  test('that is silent for long enough is forgotten', () => {
    const watch = new Simulation(createTestFolder(), START, { forget: 60 * SECOND });
    watch.run(100 * SECOND, ['db1', 'pod-7'], (peer, second) => peer === 'pod-7' && second > 20);
    expect(watch.what).toEqual(['pod-7 suspected', 'pod-7 gone']);
    expect([...watch.session.watch.peers.keys()]).toEqual(['db1']);
  });
});

describe('after a restart of the watch', () => {
  test.each(['ended', 'was killed'])('that %s, a dead peer stays suspected, and nobody else is', (how) => {
    const folder = createTestFolder();
    const peers = ['db1', 'db2', 'db3'];
    const first = new Simulation(folder).run(
      1201 * SECOND,
      peers,
      (peer, second) => peer === 'db3' && second >= 600,
    );
    expect(suspectedIn(first)).toEqual(['db3']);
    if (how === 'ended') first.session.end(first.now);
    const second = new Simulation(folder, START + 3600 * SECOND);
    expect(suspectedIn(second)).toEqual(['db3']);
    const { lastDate, minutes } = second.session.watch.peers.get('db3')!;
    expect(lastDate).toBe(START + 599 * SECOND);
    expect(minutes.filter(({ used }) => used >= 1).length).toBeGreaterThanOrEqual(10);
    second.run(60 * SECOND, peers, (peer, at) => peer === 'db3' && at < 30);
    expect(second.what).toEqual(['db3 false positive']);
  });

  test('a peer that died meanwhile is suspected, and one that restarted is another process', () => {
    const folder = createTestFolder();
    new Simulation(folder).run(120 * SECOND, ['db1', 'db2', 'db3']);
    const { session, events } = new Simulation(folder, START + 300 * SECOND);
    const start = 300 * SECOND;
    for (let second = 0; second < 30; second++) {
      session.heard({ peer: 'db1', seq: second }, '', start + 1000 * second);
      session.heard({ peer: 'db2', seq: 1300 + second }, '', start + 1000 * second);
      session.watch.expire(start + 1000 * second + 500);
    }
    expect(events.map(({ what, peer }) => `${peer} ${what}`)).toEqual(['db3 suspected']);
    session.end(start + 30_000);
    const { observations } = readTrace(listDailyTraces(folder).at(-1)!).trials[0]!;
    expect(observations.map(({ heard }) => heard.incarnation?.[0] ?? 0)).toEqual([1, 0]);
  });

  test('the time until it listens is no silence', () => {
    const folder = createTestFolder();
    new Simulation(folder).run(60 * SECOND, ['db1', 'db2']);
    const second = new Simulation(folder, START + 120 * SECOND);
    second.now += 10 * SECOND;
    second.session.listens(second.now);
    expect(second.run(10 * SECOND, ['db1', 'db2']).what).toEqual([]);
  });

  test('the only peer stays suspected too', () => {
    const folder = createTestFolder();
    new Simulation(folder).run(60 * SECOND, ['db1'], (_, second) => second > 20);
    const second = new Simulation(folder, START + 120 * SECOND);
    expect(suspectedIn(second)).toEqual(['db1']);
    expect(second.run(10 * SECOND, ['db1']).what).toEqual(['db1 false positive']);
  });

  test('heartbeats that a kill has lost are missed by nobody', () => {
    const folder = createTestFolder();
    const peers = ['db1', 'db2'];
    // The last save is after 50 seconds, and a near miss follows after 58 seconds.
    const first = new Simulation(folder).run(
      60 * SECOND,
      peers,
      (peer, at) => peer === 'db2' && at >= 56 && at < 58,
    );
    expect(first.what).toEqual(['db2 near miss']);
    expect(new Simulation(folder, START + 61 * SECOND).run(30 * SECOND, peers).what).toEqual([]);
  });

  test.each(['ended', 'was killed'])('that %s twice, breaks and pauses are no silences', (how) => {
    const folder = createTestFolder();
    const peers = ['db1', 'db2'];
    let date = START;
    for (const pause of [9, 0, 0]) {
      const watch = new Simulation(folder, date).run(61 * SECOND, peers);
      watch.session.paused(watch.now, watch.now + pause * SECOND);
      watch.now += pause * SECOND;
      watch.run(31 * SECOND, peers);
      expect(watch.what).toEqual(pause > 0 ? ['flatline paused'] : []);
      for (const peer of watch.session.watch.peers.values()) {
        expect(peer).toMatchObject({ falsePositives: [0, 0, 0, 0, 0], nearMisses: 0 });
        expect(Math.min(...peer.minutes.map(({ left }) => left))).toBeGreaterThanOrEqual(2500);
      }
      if (how === 'ended') watch.session.end(watch.now);
      date += (92 + pause + 12) * SECOND;
    }
  });

  test('that was killed right after a peer had died, it stays suspected, and is told once', () => {
    const folder = createTestFolder();
    const peers = ['db1', 'db2'];
    for (const [from, alive] of [
      [0, 45],
      [200, 5],
    ] as const) {
      // The first session ends without saving its last heartbeats.
      const first = new Simulation(folder, START + from * SECOND).run(
        (alive + 8) * SECOND,
        peers,
        (peer, second) => peer === 'db2' && second >= alive,
      );
      expect(first.what.at(-1)).toBe('db2 suspected');
      const second = new Simulation(folder, START + (from + alive + 18) * SECOND);
      expect(suspectedIn(second)).toEqual(['db2']);
      expect(second.run(20 * SECOND, ['db1']).what).toEqual([]);
    }
  });

  test('a peer that was suspected long before the last heartbeats of others is known by its events', () => {
    const folder = createTestFolder();
    new Simulation(folder).run(100 * SECOND, ['db1', 'db2'], (peer, second) => peer === 'db2' && second > 50);
    for (const path of listDailyTraces(folder)) rmSync(path);
    const second = new Simulation(folder, START + 400 * SECOND);
    expect(suspectedIn(second)).toEqual(['db2']);
    second.run(20 * SECOND, ['db2']);
    expect(second.what).toEqual(['db2 came back']);
  });
});

describe('the recording', () => {
  test('has a trace a day, each with the gap that crosses midnight', () => {
    const folder = createTestFolder();
    const watch = new Simulation(folder, START + DAY / 2 - 60 * SECOND);
    watch.run(120 * SECOND, ['db1'], (_, second) => second >= 59 && second < 62).session.end(watch.now);
    const days = listDailyTraces(folder).map((path) => readTrace(path));
    expect(days.map(({ about }) => new Date(about.startedAt!).toISOString())).toEqual([
      '2026-12-01T23:59:00.000Z',
      '2026-12-01T23:59:58.000Z',
    ]);
    const [first, second] = days.map(({ trials }) => trials[0]!.observations[0]!.heard.at);
    expect([first!.length, first!.at(-1)]).toEqual([59, 58_000]);
    expect([...second!.subarray(0, 3)]).toEqual([0, 4000, 5000]);
  });

  test('begins again when the clock is set back, also in the same second', () => {
    const folder = createTestFolder();
    const watch = new Simulation(folder).run(20 * SECOND, ['db1']);
    watch.session.checkSystemClock(watch.now, START);
    watch.run(20 * SECOND, ['db1']).session.end(watch.now);
    expect(listDailyTraces(folder).map((path) => basename(path))).toEqual([
      '2026-12-01T12-00-00.fltrace',
      '2026-12-01T12-00-00-2.fltrace',
    ]);
  });

  test('is kept for as long as you say', () => {
    const folder = createTestFolder();
    const watch = new Simulation(folder, START, { keep: 2 * DAY });
    for (let day = 0; day < 6; day++) {
      watch.run(30 * SECOND, ['db1']);
      watch.now += DAY - 30 * SECOND;
    }
    const days = listDailyTraces(folder).map((path) => basename(path).slice(0, 10));
    expect(days).toEqual(['2026-12-03', '2026-12-04', '2026-12-05', '2026-12-06']);
  });

  test('never takes more space than you say', () => {
    const folder = createTestFolder();
    const peers = Array.from({ length: 50 }, (_, i) => `db${i}`);
    const watch = new Simulation(folder, START, { most: 20_000 }).run(600 * SECOND, peers);
    watch.session.end(watch.now);
    const sizes = listDailyTraces(folder).map((path) => statSync(path).size);
    expect(sizes.length).toBeGreaterThan(3);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(20_000);
  });

  test('goes on when there is room again, and says so', () => {
    const folder = createTestFolder();
    const watch = new Simulation(folder).run(20 * SECOND, ['db1']);
    renameSync(folder, `${folder}-away`);
    writeFileSync(folder, 'no folder');
    watch.session.checkSystemClock(watch.now, START + watch.now + 3_600_000);
    watch.run(30 * SECOND, ['db1']);
    rmSync(folder);
    watch.run(30 * SECOND, ['db1']);
    expect(watch.events.map(({ text }) => text)).toEqual([
      expect.stringMatching(/^stopped recording, but is still watching: /),
      expect.stringMatching(/set forward by 1h/),
      'resumed recording',
    ]);
    expect(readdirSync(folder).filter((name) => name.endsWith('.part'))).toHaveLength(1);
  });

  test('has what was heard before an event soon after it', () => {
    const folder = createTestFolder();
    const { session } = new Simulation(folder);
    const saved = () =>
      readTrace(listDailyTraces(folder).at(-1)!).trials[0]!.observations[0]!.heard.at.length;
    for (let second = 0; second < 20; second++)
      session.heard({ peer: 'db1', seq: second }, '', 1000 * second);
    session.save();
    for (let second = 20; second < 30; second++)
      session.heard({ peer: 'db1', seq: second }, '', 1000 * second);
    session.saveIfNewEvents();
    expect(saved()).toBe(20);
    session.watch.expire(40_000);
    session.saveIfNewEvents();
    expect(saved()).toBe(30);
  });

  test('that was killed has its pauses', () => {
    const folder = createTestFolder();
    const watch = new Simulation(folder).run(20 * SECOND, ['db1']);
    watch.session.paused(watch.now, watch.now + 6000);
    watch.now += 6000;
    watch.run(20 * SECOND, ['db1']);
    expect(watch.what).toEqual(['flatline paused']);
    const { trials, unfinished } = readTrace(
      join(folder, readdirSync(folder).find((name) => /part$/.test(name))!),
    );
    expect(unfinished).toBe(true);
    expect(trials[0]!.observations[0]!.stalls).toEqual([{ from: 20_000, until: 26_000 }]);
  });
});
