/** A live run strikes inside the messages of a handshake, and says what it cannot hit. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readLatestResult, spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const HEALTHY = readFileSync(new URL('../../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
/** Retries a failed connect and a lost connection, but not a handshake that ends with a FIN. */
const BROKEN = HEALTHY.replace(
  "socket.on('close', scheduleRetry);",
  `socket.on('close', scheduleRetry);
  socket.on('end', () => socket.bytesRead < 'hello'.length && socket.off('close', scheduleRetry));`,
);

test('a client that gives up after a FIN in the handshake fails, and its twin passes', async () => {
  const cwd = createTestFolder();
  const projects = ['healthy', 'broken'].map((name) => ({
    name,
    system: `./${name}.mjs:interval=250ms,timeout=1500ms`,
    scenarios: [
      'handshake-steps',
      'reconnect-steps',
      ...(name === 'healthy' ? ['heartbeat-steps', 'close-steps'] : []),
    ],
  }));
  writeTestFiles(cwd, {
    'healthy.mjs': HEALTHY,
    'broken.mjs': BROKEN,
    'flatline.config.mjs': `export default ${JSON.stringify({ projects })};`,
  });
  const { exitCode, stdout } = await spawnFlatline(['run', '--out', 'out'], { cwd });
  expect(exitCode, stdout).toBe(1);
  const verdicts = readLatestResult(cwd).scenarios.map(
    ({ id, checks }) => `${id} ${checks.find(({ verdict }) => verdict !== 'pass')?.verdict ?? 'pass'}`,
  );
  expect(verdicts).toEqual([
    'healthy.handshake-steps pass',
    'healthy.reconnect-steps pass',
    'healthy.heartbeat-steps pass',
    'healthy.close-steps pass',
    'broken.handshake-steps fail',
    'broken.reconnect-steps fail',
  ]);
  expect(stdout.replace(/\s+/g, ' ')).toContain('but not between two packets');
});
