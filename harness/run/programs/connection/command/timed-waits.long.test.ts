/** A wait for a time on the stepped wall clock takes as long as the program meant. */
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { HOUR } from '../../../../base/util/units.ts';
import { createTestFolder, writeTestFiles } from '../../../../dev/testing/projects.ts';
import { which } from '../../../cluster/executables.ts';
import { CommandWallClock } from './wall-clock.ts';
import { provisionWallClockLibrary } from './wall-clock-library.ts';

const support = await provisionWallClockLibrary();
const cppCompiler = await which('c++');
const WAIT_MS = 20;

/** Each statement waits for something that never happens, until `at` or for the length `span`. */
const WAITS = [
  'cnd_timedwait(&c11_cond, &c11_own, &at)',
  'mtx_timedlock(&c11_taken, &at)',
  'pthread_cond_timedwait(&cond, &own, &at)',
  'pthread_cond_clockwait(&cond, &own, CLOCK_REALTIME, &at)',
  'pthread_mutex_timedlock(&taken, &at)',
  'pthread_mutex_clocklock(&taken, CLOCK_REALTIME, &at)',
  'pthread_rwlock_timedrdlock(&written, &at)',
  'pthread_rwlock_timedwrlock(&written, &at)',
  'pthread_rwlock_clockrdlock(&written, CLOCK_REALTIME, &at)',
  'pthread_rwlock_clockwrlock(&written, CLOCK_REALTIME, &at)',
  'pthread_timedjoin_np(holder, NULL, &at)',
  'pthread_clockjoin_np(holder, NULL, CLOCK_REALTIME, &at)',
  'sem_timedwait(&empty, &at)',
  'sem_clockwait(&empty, CLOCK_REALTIME, &at)',
  'mq_timedreceive(queue, &byte, 1, NULL, &at)',
  'mq_send(queue, &byte, 1, 0); mq_timedsend(queue, &byte, 1, 0, &at)',
  'clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &at, NULL)',
  'timerfd_settime(timer_file, TFD_TIMER_ABSTIME, &ONCE(at), NULL); read(timer_file, &count, 8)',
  'timer_settime(timer, TIMER_ABSTIME, &ONCE(at), NULL); sigwaitinfo(&alarms, NULL)',
  'syscall(SYS_timerfd_settime, timer_file, TFD_TIMER_ABSTIME, &ONCE(at), NULL); read(timer_file, &count, 8)',
  'syscall(SYS_clock_nanosleep, CLOCK_REALTIME, TIMER_ABSTIME, &at, NULL)',
  'syscall(SYS_futex, &word, WAIT_BITSET | ON_WALL_CLOCK, 0, &at, NULL, -1)',
  'syscall(SYS_clock_gettime, CLOCK_REALTIME, &at); at = later(at); sem_timedwait(&empty, &at)',
  'syscall(SYS_futex, &word, WAIT, 0, &span)',
  'at = later(start); syscall(SYS_futex, &word, WAIT_BITSET, 0, &at, NULL, -1)',
];

const C_PROGRAM = String.raw`
#define _GNU_SOURCE
#include <fcntl.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <threads.h>
#include <unistd.h>

enum { WAIT = 0, WAIT_BITSET = 9, ON_WALL_CLOCK = 256 };
static const struct timespec span = { 0, ${WAIT_MS} * 1000000 };
static pthread_mutex_t own = PTHREAD_MUTEX_INITIALIZER, taken = PTHREAD_MUTEX_INITIALIZER;
static pthread_rwlock_t written = PTHREAD_RWLOCK_INITIALIZER;
static pthread_cond_t cond = PTHREAD_COND_INITIALIZER;
static mtx_t c11_own, c11_taken;
static cnd_t c11_cond;
static sem_t empty;

static struct timespec later(struct timespec time) {
  long nanoseconds = time.tv_nsec + span.tv_nsec;
  return (struct timespec){ time.tv_sec + nanoseconds / 1000000000, nanoseconds % 1000000000 };
}

static void *hold_locks(void *unused) {
  pthread_mutex_lock(&taken);
  pthread_rwlock_wrlock(&written);
  mtx_lock(&c11_taken);
  sem_post(&empty);
  for (;;) pause();
}

#define ONCE(time) (struct itimerspec){ .it_value = time }
#define MEASURE(...) \
  clock_gettime(CLOCK_MONOTONIC, &start); \
  clock_gettime(CLOCK_REALTIME, &at); \
  at = later(at); \
  __VA_ARGS__; \
  clock_gettime(CLOCK_MONOTONIC, &end); \
  dprintf(1, "%f\n", (end.tv_sec - start.tv_sec) * 1e3 + (end.tv_nsec - start.tv_nsec) / 1e6);

int main(void) {
  sigset_t alarms;
  sigemptyset(&alarms);
  sigaddset(&alarms, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarms, NULL);
  timer_t timer;
  timer_create(CLOCK_REALTIME, NULL, &timer);
  int timer_file = timerfd_create(CLOCK_REALTIME, 0);

  char name[32];
  sprintf(name, "/flatline-test-%d", getpid());
  mqd_t queue = mq_open(name, O_CREAT | O_RDWR, 0600, &(struct mq_attr){ .mq_maxmsg = 1, .mq_msgsize = 1 });
  mq_unlink(name);

  mtx_init(&c11_own, mtx_plain);
  mtx_init(&c11_taken, mtx_timed);
  cnd_init(&c11_cond);
  sem_init(&empty, 0, 0);
  mtx_lock(&c11_own);
  pthread_mutex_lock(&own);
  pthread_t holder;
  pthread_create(&holder, NULL, hold_locks, NULL);
  sem_wait(&empty);

  struct timespec start, at, end;
  long long count;
  int word = 0;
  char byte = 0;
  ${WAITS.map((wait) => `MEASURE(${wait})`).join('\n')}
}`;

const CPP_PROGRAM = String.raw`
#include <cstdio>
#include <future>
using namespace std::chrono;

int main() {
  std::promise<void> never;
  auto start = steady_clock::now();
  never.get_future().wait_until(system_clock::now() + milliseconds(${WAIT_MS}));
  printf("%f\n", duration<double, std::milli>(steady_clock::now() - start).count());
}`;

/** Returns the waits that ended early or never, after a step forward and after a step back. */
async function listWrongWaits(compiler, file, source, waits) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { [file]: source });
  await execa(compiler, [file, '-o', 'waits', '-pthread', '-lrt'], { cwd });
  const clock = new CommandWallClock(support.path);
  const wrong = [];
  for (const offset of [-HOUR, HOUR]) {
    clock.setOffset(offset);
    const options = { env: clock.environment, timeout: 20_000, reject: false, lines: true };
    const { stdout } = await execa(join(cwd, 'waits'), options);
    wrong.push(...waits.filter((_, i) => !(Number(stdout[i]) > WAIT_MS - 1)));
  }
  return wrong;
}

describe.runIf(support.kind === 'library')('a stepped wall clock', () => {
  test('keeps the length of the waits of the C library and of system calls', async () => {
    expect(await listWrongWaits('cc', 'waits.c', C_PROGRAM, WAITS)).toEqual([]);
  });

  test.runIf(cppCompiler)('keeps the length of a wait for a future of C++', async () => {
    expect(await listWrongWaits(cppCompiler, 'waits.cc', CPP_PROGRAM, ['wait_until'])).toEqual([]);
  });
});
