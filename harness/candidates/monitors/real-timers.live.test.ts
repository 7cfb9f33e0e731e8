/** Holds the virtual timers to those of Node.js, across a pause of a real process. */
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { missCounter, restartedTimer, sweep } from '../../dev/testing/subjects/monitors.js';
import { supplyTrialClock } from '../clock/supply.ts';
import { createReplayTotals, Replay } from '../replay/replay.ts';

const INTERVAL_MS = 250;
/** All limits are far from the gaps of a busy host, and far below the pause. */
const PARAMS = { timeout: 1500, period: 100, limit: 6 };
const PAUSE_MS = 3000;
const STYLES = [restartedTimer, sweep, missCounter];

const OBSERVER = `
import { connect } from 'node:net';
import * as monitors from '${new URL('../../dev/testing/subjects/monitors.js', import.meta.url)}';
const at = [];
const watchers = ${JSON.stringify(STYLES.map(({ name }) => name))}.map((style) => {
  const watcher = { suspicions: 0, isDown: false };
  const events = { suspect: () => (watcher.isDown = true), trust() {} };
  watcher.monitor = monitors[style](${JSON.stringify(PARAMS)}, { interval: ${INTERVAL_MS}, ...events });
  return watcher;
});
connect(Number(process.argv[1]), '127.0.0.1')
  .on('data', (bytes) => {
    at.push(performance.now());
    for (const watcher of watchers) {
      if (watcher.isDown || watcher.monitor.isSuspected?.()) watcher.suspicions++;
      watcher.isDown = false;
      watcher.monitor.heartbeat();
    }
    if (bytes.includes('stall')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${PAUSE_MS});
  })
  .on('end', () => {
    console.log(JSON.stringify({ at, suspicions: watchers.map(({ suspicions }) => suspicions) }));
    process.exit();
  });`;

test.concurrent.for(['pause', 'stall'])(
  'monitors have the false positives of real timers across a %s',
  async (fault) => {
    const connected = Promise.withResolvers();
    await using server = createServer(connected.resolve);
    await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
    const observer = execa(process.execPath, [
      '--input-type=module',
      '-e',
      OBSERVER,
      `${server.address().port}`,
    ]);
    const socket = await connected.promise;
    const sending = setInterval(() => socket.write('.'), INTERVAL_MS);
    await sleep(4.5 * INTERVAL_MS);
    if (fault === 'pause') observer.kill('SIGSTOP');
    else socket.write('stall');
    await sleep(PAUSE_MS);
    observer.kill('SIGCONT');
    await sleep(4 * INTERVAL_MS);
    clearInterval(sending);
    socket.end();
    const { at, suspicions } = JSON.parse((await observer).stdout);

    const resumed = at.findIndex((time, i) => time - at[i - 1] > PAUSE_MS / 2);
    const stalls = [{ from: at[resumed - 1], until: at[resumed] }];
    const life = { at, seq: at.map((_, i) => i), sentAt: at, until: at.at(-1), stalls };
    const replayed = STYLES.map((style) => {
      const definition = supplyTrialClock(defineDetector({ monitor: style }));
      const totals = createReplayTotals();
      new Replay(definition.create(PARAMS, { interval: INTERVAL_MS }), life).replay(0, at.length, totals);
      return totals.falsePositives;
    });
    expect(suspicions).toEqual([1, 1, 0]);
    expect(replayed).toEqual(suspicions);
  },
);
