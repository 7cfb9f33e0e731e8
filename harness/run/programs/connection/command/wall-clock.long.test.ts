import { once } from 'node:events';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { HOUR } from '../../../../base/util/units.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { CommandWallClock } from './wall-clock.ts';
import { nameWallClockLibrary, provisionWallClockLibrary } from './wall-clock-library.ts';

const support = await provisionWallClockLibrary();

/** Prints its wall clock by three functions, its monotonic clock, and how long a wait of 100 ms takes. */
const PROGRAM = String.raw`
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <time.h>

static double read_clock(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec + now.tv_nsec / 1e9;
}

int main(void) {
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in loopback = { AF_INET, 0, { htonl(INADDR_LOOPBACK) } };
  bind(listener, (struct sockaddr *)&loopback, sizeof loopback);
  listen(listener, 1);
  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_mutex_lock(&mutex);
  while (getchar() != EOF) {
    double start = read_clock(CLOCK_MONOTONIC);
    double wall = read_clock(CLOCK_REALTIME);
    struct timespec deadline = { (time_t)(wall + 0.1), (long)((wall + 0.1 - (time_t)(wall + 0.1)) * 1e9) };
    struct timeval day;
    gettimeofday(&day, NULL);
    pthread_cond_timedwait(&never, &mutex, &deadline);
    printf("[%f, %ld, %ld, %f, %f]\n", wall, (long)day.tv_sec, (long)time(NULL), start, read_clock(CLOCK_MONOTONIC) - start);
    fflush(stdout);
  }
}`;

async function startProgram(...flags) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'clocks.c': PROGRAM });
  await execa('cc', ['clocks.c', '-o', 'clocks', '-pthread', ...flags], { cwd });
  const clock = new CommandWallClock(support.path);
  const child = execa(join(cwd, 'clocks'), { env: clock.environment, reject: false });
  onTestFinished(() => void child.kill('SIGKILL'));
  const read = async () => {
    child.stdin.write('\n');
    const [line] = await once(child.stdout, 'data');
    return JSON.parse(line);
  };
  return { clock, pid: child.pid, read };
}

describe.runIf(support.kind === 'library')('the library', () => {
  test.each([HOUR, -HOUR])(
    'moves only the wall clock by %i ms, and keeps the length of a wait',
    async (by) => {
      const { clock, pid, read } = await startProgram();
      const [wallBefore, , , monotonicBefore] = await read();
      expect(clock.explainIfUnreachable([pid])).toBeUndefined();
      clock.setOffset(by);
      const [wall, day, seconds, monotonic, waited] = await read();
      expect(wall - wallBefore - (monotonic - monotonicBefore)).toBeCloseTo(by / 1000, -1);
      expect([day, seconds].map((other) => Math.abs(other - wall) < 60)).toEqual([true, true]);
      expect(waited).toBeGreaterThan(0.09);
      expect(waited).toBeLessThan(60);
    },
  );

  test('does not claim to reach a static program', async () => {
    const { clock, pid, read } = await startProgram('-static');
    await read();
    expect(clock.explainIfUnreachable([pid])).toContain('clocks ignores LD_PRELOAD');
  });
});

test('each C library has its own build in the cache', () => {
  expect(nameWallClockLibrary(Buffer.from('glibc'))).not.toBe(nameWallClockLibrary(Buffer.from('musl')));
});

afterEach(() => vi.unstubAllEnvs());

test.runIf(process.platform === 'linux')('without a compiler, says what to install', async () => {
  const empty = createTestFolder();
  vi.stubEnv('PATH', empty).stubEnv('XDG_CACHE_HOME', empty);
  expect(await provisionWallClockLibrary()).toMatchObject({
    kind: 'unavailable',
    fix: 'install gcc or clang',
  });
});
