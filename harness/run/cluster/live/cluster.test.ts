import { expect, test } from 'vitest';
import { LiveCluster } from './cluster.ts';

const reaper = { watch: () => undefined, forget: () => undefined, close: async () => undefined };

/** Node processes that log what is done to them, and start only when the test calls `up`. */
function slowNodes() {
  const log: string[] = [];
  let up: () => void = () => undefined;
  const started = new Promise<void>((resolve) => {
    up = resolve;
  });
  const nodes = {
    kill: () => void log.push('kill'),
    signal: (_: string, name: string) => void log.push(name),
    go: async () => void log.push('go'),
    start: async () => {
      log.push('start');
      await started;
    },
    stall: async () => {
      log.push('stall');
      return { began: Promise.resolve(), ended: Promise.resolve() };
    },
  };
  return { log, up, cluster: new LiveCluster(nodes, reaper, 0n, []) };
}

test('faults of a restarting node wait until it is up, and keep their order', async () => {
  const { log, up, cluster } = slowNodes();
  const restart = await cluster.kill('n1');
  const all = [restart(), cluster.stall('n1', 5), cluster.pause('n1'), cluster.kill('n1')];
  const elsewhere = await cluster.pause('n2');
  await elsewhere();
  expect(log.toSorted()).toEqual(['SIGCONT', 'SIGSTOP', 'kill', 'start']);
  up();
  await Promise.all(all);
  expect(log.slice(4)).toEqual(['go', 'stall', 'SIGSTOP', 'kill']);
});

test('a node that crashes twice before its restart is restarted once', async () => {
  const { log, up, cluster } = slowNodes();
  const undoFirst = await cluster.kill('n1');
  const undoSecond = await cluster.kill('n1');
  up();
  await Promise.all([undoFirst(), undoSecond()]);
  expect(log).toEqual(['kill', 'kill', 'start', 'go']);
});

test('overlapping pauses of a node are one pause', async () => {
  const { log, cluster } = slowNodes();
  const first = await cluster.pause('n1');
  const second = await cluster.pause('n1');
  await first();
  await second();
  expect(log).toEqual(['SIGSTOP', 'SIGCONT']);
});
