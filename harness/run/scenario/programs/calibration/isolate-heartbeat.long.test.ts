/** Measures ends that send more than one heartbeat, or only listen. */
import { expect, test } from 'vitest';
import {
  expectDrawnSettingsOrUnknown,
  writePacedEnds,
} from '../../../../dev/testing/across-tiers/drawn-ends.ts';
import { listWarnings, simulate } from '../../../../dev/testing/short-file-runs.ts';
import { buildSweepingServer, writeShortFile } from '../../../../dev/testing/short-files.ts';

test.each([0, 1])('the settings of seed %i are the drawn ones, or unknown', expectDrawnSettingsOrUnknown);

test("neither pushed data nor the client's pace is held against a slower server", async () => {
  const cwd = writePacedEnds({
    server: { sends: 'frame', interval: 30_000, watches: 'answer', limit: 30_000, dataEvery: 2500 },
    client: { sends: 'ping', interval: 5000, watches: 'answer', limit: 3000 },
  });
  const { exitCode, stderr } = await simulate(cwd, 'silent');
  expect(stderr).toContain(
    'the client pings every 5 s, and the timeout is 3 s; the server pings every 30 s, and the timeout is 30 s',
  );
  expect(exitCode).toBe(0);
});

test('if either of two messages may be the heartbeat, the run asks for settings, and blames nobody', async () => {
  const cwd = writePacedEnds({
    server: { sends: 'beat', interval: 17_000, dataEvery: 7000 },
    client: { watches: 'anything', limit: 30_000 },
  });
  expect((await simulate(cwd, 'silent')).exitCode).toBe(0);
  expect(listWarnings(cwd).find(({ id }) => id === 'ambiguous-heartbeat').advice).toContain('`settings`');
});

test('a server that drops a client which answered its ping frames fails idle', async () => {
  const source = buildSweepingServer(2000, 'socket.terminate()').replace("'pong'", "'png'");
  const { exitCode, stderr } = await simulate(writeShortFile(source), 'idle');
  expect(exitCode, stderr).toBe(1);
});
