/** Longer chaos searches, and bugs in further protocols. */
import { expect, test } from 'vitest';
import { installReleases, linkReleases } from '../../dev/corpus/packages.ts';
import { copyPattern, expectNoAlarm, listVerdicts, search } from '../../dev/testing/chaos-searches.ts';
import { readLatestResult } from '../../dev/testing/cli.ts';
import { extractGuideExampleFiles } from '../../dev/testing/guides.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

test('a correct detector raises no alarm in 1,000 trials', () => expectNoAlarm(1000));

test('ping fails on detection if it reports only the first outage of a peer', async () => {
  const buggy = copyPattern(
    'ping.ts',
    "if (failed.length >= failures) node.think(peer, 'suspect');",
    `if (failed.length >= failures && !fail.isReported) {
      fail.isReported = true;
      node.think(peer, 'suspect');
    }`,
  );
  const run = await search(['-p', 'ping', '-p', './once.ts', '--trials', '250'], { 'once.ts': buggy });
  expect(listVerdicts(run)).toEqual([
    'ping detection pass',
    'ping recovery pass',
    './once.ts detection fail',
    './once.ts recovery pass',
  ]);
});

test('raft fails on detection if a follower that knows a leader ignores its election timeout', async () => {
  const files = {
    'scenarios/chaos.yaml': 'chaos: { kinds: [crash] }\ntrials: 40\n',
    'loyal.ts': copyPattern(
      'raft.ts',
      'resetTimer(time, onElectionTimeout);',
      'resetTimer(time, () => leader === undefined && onElectionTimeout());',
    ),
  };
  const run = await search(['-p', 'raft', '-p', './loyal.ts'], files);
  expect(listVerdicts(run).slice(0, 3)).toEqual([
    'raft detection pass',
    'raft recovery pass',
    './loyal.ts detection fail',
  ]);
});

test('the ws example of the guide needs its handshake timeout to recover', async () => {
  const cwd = createTestFolder();
  const packages = { ws: '8.23.4' };
  linkReleases(await installReleases([packages]), packages, cwd);
  const source = extractGuideExampleFiles('docs/connections.md')['heartbeat.js']!;
  const files = {
    'heartbeat.js': source,
    'patient.js': source.replace(', { handshakeTimeout }', ''),
    // The client reconnects while the server is paused, and the server dies before its answer arrives.
    // The trial must outlast the recovery limit of 5 minutes.
    'scenarios/chaos.yaml': `
      chaos: { kinds: [] }
      stretch: false
      duration: 7m
      faults:
        - { fault: pause, node: server, at: 1s, for: 8s }
        - { fault: partition, from: server, to: client, ways: one, kind: drop, at: 8s, for: 4s }
        - { fault: crash, node: server, exact: true, sockets: silent, at: 10s, for: 1s }`,
  };
  const run = await search(['--system', './heartbeat.js', '--system', './patient.js'], files, cwd);
  expect(listVerdicts(run).filter((verdict) => verdict.includes('recovery'))).toEqual([
    'heartbeat recovery pass',
    'patient recovery fail',
  ]);
  expect(run.output).not.toContain('Warning');
});

test('the ws example of the guide raises no alarm in virtual time', async () => {
  const cwd = createTestFolder();
  const packages = { ws: '8.23.4' };
  linkReleases(await installReleases([packages]), packages, cwd);
  const files = { 'heartbeat.js': extractGuideExampleFiles('docs/connections.md')['heartbeat.js']! };
  const run = await search(['--system', './heartbeat.js', '--trials', '20'], files, cwd);
  expect(listVerdicts(run)).toEqual([
    'heartbeat detection pass',
    'heartbeat recovery pass',
    'heartbeat stability pass',
  ]);
  expect(run.output).toContain('No rule was violated in 20 simulated trials.');
  expect(readLatestResult(cwd).scenarios[0].uncheckedRules.length).toBeGreaterThan(0);
});
