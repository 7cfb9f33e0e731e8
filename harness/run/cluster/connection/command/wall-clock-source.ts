/** The C source of the library that steps the wall clock of a command. It is built on first use. */

/** Names the file that the library shares with flatline. */
export const WALL_CLOCK_FILE_VARIABLE = 'FLATLINE_WALL_CLOCK';

export const WALL_CLOCK_SOURCE: string = String.raw`
/*
 * Adds an offset to the wall clock, and leaves the monotonic clocks alone. The offset is the first eight bytes
 * of a shared file, in nanoseconds. Each program that reads a clock appends its path to that file.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define BILLION 1000000000LL
/* A monotonic clock counts from the start of the machine, so only a wall clock shows a later time. */
#define MIN_WALL_SECONDS 500000000LL

#ifdef __GLIBC__
/* dlsym() alone can return an obsolete version of a function of condition variables. */
#define FIND(name) (dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") ?: dlsym(RTLD_NEXT, name))
#else
#define FIND(name) dlsym(RTLD_NEXT, name)
#endif
#define DECLARE_REAL(name) \
  static __typeof__(name) *real; \
  if (!real) real = (__typeof__(name) *)FIND(#name)

static const volatile int64_t *offset;
static char path[PATH_MAX];
static int has_announced;

__attribute__((constructor)) static void map_offset(void) {
  const char *given = getenv("${WALL_CLOCK_FILE_VARIABLE}");
  int file = given ? open(given, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return;
  void *mapped = mmap(NULL, sizeof *offset, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED) return;
  for (size_t i = 0; given[i] && i < sizeof path - 1; i++) path[i] = given[i];
  offset = mapped;
}

static void announce(void) {
  if (has_announced || !offset) return;
  has_announced = 1;
  int saved_errno = errno;
  char line[PATH_MAX + 1];
  ssize_t length = readlink("/proc/self/exe", line, PATH_MAX);
  int file = length > 0 ? open(path, O_WRONLY | O_APPEND | O_CLOEXEC) : -1;
  if (file >= 0) {
    line[length] = '\n';
    if (write(file, line, length + 1) < 0) has_announced = 0;
    close(file);
  }
  errno = saved_errno;
}

static struct timespec add(struct timespec time, int64_t nanoseconds) {
  int64_t fraction = time.tv_nsec + nanoseconds % BILLION;
  int carry = fraction < 0 ? -1 : fraction >= BILLION;
  time.tv_sec += nanoseconds / BILLION + carry;
  time.tv_nsec = fraction - carry * BILLION;
  return time;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  DECLARE_REAL(clock_gettime);
  announce();
  int result = real(clock, time);
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  if (result == 0 && is_wall && offset) *time = add(*time, *offset);
  return result;
}

/* C libraries disagree on the type of the second parameter, so the function is defined under another name. */
int stepped_gettimeofday(struct timeval *time, void *zone) __asm__("gettimeofday");
int stepped_gettimeofday(struct timeval *time, void *zone) {
  DECLARE_REAL(gettimeofday);
  struct timespec now;
  struct timeval unused;
  if (zone) real(&unused, zone);
  if (!time) return 0;
  clock_gettime(CLOCK_REALTIME, &now);
  time->tv_sec = now.tv_sec;
  time->tv_usec = now.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

int timespec_get(struct timespec *time, int base) {
  return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

/* The kernel knows no offset, so a deadline on the wall clock is moved back before it gets there. */
static struct timespec to_real(const struct timespec *deadline) {
  int is_wall = offset && deadline->tv_sec >= MIN_WALL_SECONDS && deadline->tv_sec < INT32_MAX * 100LL;
  return is_wall ? add(*deadline, -*offset) : *deadline;
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *left) {
  DECLARE_REAL(clock_nanosleep);
  struct timespec moved = flags & TIMER_ABSTIME ? to_real(time) : *time;
  return real(clock, flags, &moved, left);
}

int timerfd_settime(int file, int flags, const struct itimerspec *value, struct itimerspec *old) {
  DECLARE_REAL(timerfd_settime);
  struct itimerspec moved = *value;
  if (flags & TFD_TIMER_ABSTIME) moved.it_value = to_real(&value->it_value);
  return real(file, flags, &moved, old);
}

#define MOVE_DEADLINE(name, parameters, ...) \
  int name parameters { \
    DECLARE_REAL(name); \
    struct timespec moved = to_real(deadline); \
    return real(__VA_ARGS__, &moved); \
  }
#define DEADLINE const struct timespec *deadline

MOVE_DEADLINE(pthread_cond_timedwait, (pthread_cond_t *cond, pthread_mutex_t *mutex, DEADLINE), cond, mutex)
MOVE_DEADLINE(pthread_mutex_timedlock, (pthread_mutex_t *mutex, DEADLINE), mutex)
MOVE_DEADLINE(sem_timedwait, (sem_t *semaphore, DEADLINE), semaphore)
#if __GLIBC__ == 2 && __GLIBC_MINOR__ >= 30
MOVE_DEADLINE(pthread_cond_clockwait, (pthread_cond_t *cond, pthread_mutex_t *mutex, clockid_t clock, DEADLINE),
              cond, mutex, clock)
MOVE_DEADLINE(sem_clockwait, (sem_t *semaphore, clockid_t clock, DEADLINE), semaphore, clock)
#endif
`;
