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
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#if __has_include(<threads.h>)
#include <threads.h>
#endif

#define BILLION 1000000000LL
/* A monotonic clock counts from the start of the machine, so only a wall clock shows a later time. */
#define MIN_WALL_SECONDS 500000000LL

#ifdef __GLIBC__
#define HAS_GLIBC(minor) (__GLIBC__ > 2 || __GLIBC_MINOR__ >= minor)
#define FIND_VERSION(name, version) (dlvsym(RTLD_NEXT, name, version) ?: dlsym(RTLD_NEXT, name))
#else
#define HAS_GLIBC(minor) 0
#define FIND_VERSION(name, version) dlsym(RTLD_NEXT, name)
#endif
#define DECLARE_FOUND(name, found) \
  static __typeof__(name) *real; \
  if (!real) real = (__typeof__(name) *)found
#define DECLARE_REAL(name) DECLARE_FOUND(name, dlsym(RTLD_NEXT, #name))
/* dlsym() alone can return an obsolete version of a function whose types have changed. */
#define DECLARE_REAL_VERSION(name, version) DECLARE_FOUND(name, FIND_VERSION(#name, version))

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

static void step_reading(clockid_t clock, struct timespec *time) {
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  if (is_wall && offset) *time = add(*time, *offset);
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  DECLARE_REAL(clock_gettime);
  announce();
  int result = real(clock, time);
  if (result == 0) step_reading(clock, time);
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

/*
 * The kernel knows no offset, so a deadline on the wall clock is moved back before it gets there. Any other
 * deadline is returned as it is, also an invalid one, which must still be rejected.
 */
static const struct timespec *to_real(const struct timespec *deadline, struct timespec *moved) {
  if (!offset || !deadline || deadline->tv_nsec < 0 || deadline->tv_nsec >= BILLION) return deadline;
  if (deadline->tv_sec < MIN_WALL_SECONDS || deadline->tv_sec >= INT32_MAX * 100LL) return deadline;
  *moved = add(*deadline, -*offset);
  return moved;
}
#define TO_REAL(deadline) to_real(deadline, &(struct timespec){0})

static const struct itimerspec *timer_to_real(const struct itimerspec *timer, struct itimerspec *moved) {
  if (!timer) return timer;
  moved->it_interval = timer->it_interval;
  moved->it_value = *TO_REAL(&timer->it_value);
  return moved;
}
#define TIMER_TO_REAL(timer) timer_to_real(timer, &(struct itimerspec){0})

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *left) {
  DECLARE_REAL(clock_nanosleep);
  return real(clock, flags, flags & TIMER_ABSTIME ? TO_REAL(time) : time, left);
}

int timerfd_settime(int file, int flags, const struct itimerspec *value, struct itimerspec *old) {
  DECLARE_REAL(timerfd_settime);
  return real(file, flags, flags & TFD_TIMER_ABSTIME ? TIMER_TO_REAL(value) : value, old);
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *value, struct itimerspec *old) {
  DECLARE_REAL_VERSION(timer_settime, "GLIBC_2.3.3");
  return real(timer, flags, flags & TIMER_ABSTIME ? TIMER_TO_REAL(value) : value, old);
}

#define DEADLINE const struct timespec *deadline

int pthread_cond_timedwait(pthread_cond_t *cond, pthread_mutex_t *mutex, DEADLINE) {
  DECLARE_REAL_VERSION(pthread_cond_timedwait, "GLIBC_2.3.2");
  return real(cond, mutex, TO_REAL(deadline));
}

ssize_t mq_timedreceive(mqd_t queue, char *message, size_t length, unsigned *priority, DEADLINE) {
  DECLARE_REAL(mq_timedreceive);
  return real(queue, message, length, priority, TO_REAL(deadline));
}

#define MOVE_DEADLINE(name, parameters, ...) \
  int name parameters { \
    DECLARE_REAL(name); \
    return real(__VA_ARGS__, TO_REAL(deadline)); \
  }

MOVE_DEADLINE(pthread_mutex_timedlock, (pthread_mutex_t *mutex, DEADLINE), mutex)
MOVE_DEADLINE(pthread_rwlock_timedrdlock, (pthread_rwlock_t *lock, DEADLINE), lock)
MOVE_DEADLINE(pthread_rwlock_timedwrlock, (pthread_rwlock_t *lock, DEADLINE), lock)
MOVE_DEADLINE(pthread_timedjoin_np, (pthread_t thread, void **result, DEADLINE), thread, result)
MOVE_DEADLINE(sem_timedwait, (sem_t *semaphore, DEADLINE), semaphore)
MOVE_DEADLINE(mq_timedsend, (mqd_t queue, const char *message, size_t length, unsigned priority, DEADLINE),
              queue, message, length, priority)
#if __has_include(<threads.h>)
MOVE_DEADLINE(cnd_timedwait, (cnd_t *cond, mtx_t *mutex, DEADLINE), cond, mutex)
MOVE_DEADLINE(mtx_timedlock, (mtx_t *mutex, DEADLINE), mutex)
#endif
#if HAS_GLIBC(30)
MOVE_DEADLINE(pthread_cond_clockwait, (pthread_cond_t *cond, pthread_mutex_t *mutex, clockid_t clock, DEADLINE),
              cond, mutex, clock)
MOVE_DEADLINE(pthread_mutex_clocklock, (pthread_mutex_t *mutex, clockid_t clock, DEADLINE), mutex, clock)
MOVE_DEADLINE(pthread_rwlock_clockrdlock, (pthread_rwlock_t *lock, clockid_t clock, DEADLINE), lock, clock)
MOVE_DEADLINE(pthread_rwlock_clockwrlock, (pthread_rwlock_t *lock, clockid_t clock, DEADLINE), lock, clock)
MOVE_DEADLINE(sem_clockwait, (sem_t *semaphore, clockid_t clock, DEADLINE), semaphore, clock)
#endif
#if HAS_GLIBC(31)
MOVE_DEADLINE(pthread_clockjoin_np, (pthread_t thread, void **result, clockid_t clock, DEADLINE),
              thread, result, clock)
#endif

/* On a 32-bit system, the kernel and the C library can disagree on the layout of a time. */
#ifdef __LP64__
#define MAX_SYSCALL_ARGUMENTS 6
/* From <linux/futex.h> and the kernel's table of system calls, whose headers may be missing or too old. */
enum { FUTEX_LOCK_PI = 6, FUTEX_WAIT_BITSET = 9, FUTEX_WAIT_REQUEUE_PI = 11, FUTEX_LOCK_PI2 = 13 };
enum { FUTEX_COMMAND_MASK = 127, SYSCALL_FUTEX_WAITV = 449, SYSCALL_FUTEX_WAIT = 455 };

/* The other commands take a length of time, a number or nothing in the place of the deadline. */
static int has_futex_deadline(long operation) {
  int command = operation & FUTEX_COMMAND_MASK;
  return command == FUTEX_WAIT_BITSET || command == FUTEX_WAIT_REQUEUE_PI || command == FUTEX_LOCK_PI ||
         command == FUTEX_LOCK_PI2;
}

/* Returns the index of the argument that is a deadline, or -1. */
static int find_deadline(long number, const long *arguments) {
  switch (number) {
    case SYS_futex: return has_futex_deadline(arguments[1]) ? 3 : -1;
    case SYS_clock_nanosleep: return arguments[1] & TIMER_ABSTIME ? 2 : -1;
    case SYSCALL_FUTEX_WAITV: return 3;
    case SYSCALL_FUTEX_WAIT:
    case SYS_mq_timedsend:
    case SYS_mq_timedreceive: return 4;
    default: return -1;
  }
}

/* The C library has no function for futexes, so libstdc++, Abseil and others wait through this one. */
long syscall(long number, ...) {
  DECLARE_REAL(syscall);
  long arguments[MAX_SYSCALL_ARGUMENTS];
  va_list list;
  va_start(list, number);
  for (int i = 0; i < MAX_SYSCALL_ARGUMENTS; i++) arguments[i] = va_arg(list, long);
  va_end(list);

  struct timespec deadline;
  struct itimerspec timer;
  int index = find_deadline(number, arguments);
  if (index >= 0) arguments[index] = (long)to_real((void *)arguments[index], &deadline);
  if ((number == SYS_timer_settime || number == SYS_timerfd_settime) && arguments[1] & TIMER_ABSTIME)
    arguments[2] = (long)timer_to_real((void *)arguments[2], &timer);
  long result = real(number, arguments[0], arguments[1], arguments[2], arguments[3], arguments[4], arguments[5]);
  /* Deadlines are moved back, so the time from which a program computes them must be moved forward. */
  if (number == SYS_clock_gettime && result == 0) step_reading(arguments[0], (void *)arguments[1]);
  return result;
}
#endif
`;
