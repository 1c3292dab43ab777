/* Has one call of the system fail, below everything that is written in Java. Loaded with LD_PRELOAD
 * into the process that writes; the rig `syscall` compiles it.
 *
 * VARVE_FAULT_PATH  calls on files whose path begins so are counted
 * VARVE_FAULT_AT    the number of the call that fails, from 1
 * VARVE_FAULT_HOW   eio, enospc: this call fails. dead: it and all after it fail. short: a write
 *                   takes half. kill: the process ends before it. slow: it takes 200 ms
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { NOTHING, FAIL, HALF };

static long calls;

static int concerns(const char *path) {
  const char *prefix = getenv("VARVE_FAULT_PATH");
  return prefix != NULL && path != NULL && strncmp(path, prefix, strlen(prefix)) == 0;
}

static int concerns_fd(int fd) {
  char link[64];
  char path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) {
    return 0;
  }
  path[length] = 0;
  return concerns(path);
}

/* Counts a call and says what becomes of it. */
static int strike(void) {
  const char *at = getenv("VARVE_FAULT_AT");
  const char *how = getenv("VARVE_FAULT_HOW");
  long own = __sync_add_and_fetch(&calls, 1);
  long wanted = at == NULL ? 0 : atol(at);
  if (how == NULL || own < wanted || (own > wanted && strcmp(how, "dead") != 0)) {
    return NOTHING;
  }
  if (strcmp(how, "kill") == 0) {
    kill(getpid(), SIGKILL);
  }
  if (strcmp(how, "slow") == 0) {
    struct timespec time = {0, 200000000};
    nanosleep(&time, NULL);
    return NOTHING;
  }
  if (strcmp(how, "short") == 0) {
    return HALF;
  }
  errno = strcmp(how, "enospc") == 0 ? ENOSPC : EIO;
  return FAIL;
}

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

#define WRITES(name, arguments, passed)                        \
  ssize_t name arguments {                                     \
    int fault = concerns_fd(fd) ? strike() : NOTHING;          \
    if (fault == FAIL) {                                       \
      return -1;                                               \
    }                                                          \
    if (fault == HALF && count > 1) {                          \
      count /= 2;                                              \
    }                                                          \
    return REAL(name) passed;                                  \
  }

#define SYNCS(name, arguments, passed)                         \
  int name arguments {                                         \
    return concerns_fd(fd) && strike() == FAIL ? -1 : REAL(name) passed; \
  }

WRITES(write, (int fd, const void *bytes, size_t count), (fd, bytes, count))
WRITES(pwrite, (int fd, const void *bytes, size_t count, off_t at), (fd, bytes, count, at))
WRITES(pwrite64, (int fd, const void *bytes, size_t count, off64_t at), (fd, bytes, count, at))
WRITES(writev, (int fd, const struct iovec *parts, int count), (fd, parts, count))

SYNCS(fsync, (int fd), (fd))
SYNCS(fdatasync, (int fd), (fd))
SYNCS(ftruncate, (int fd, off_t length), (fd, length))
SYNCS(ftruncate64, (int fd, off64_t length), (fd, length))

int rename(const char *from, const char *to) {
  return concerns(to) && strike() == FAIL ? -1 : REAL(rename)(from, to);
}

int unlink(const char *path) {
  return concerns(path) && strike() == FAIL ? -1 : REAL(unlink)(path);
}

int msync(void *address, size_t length, int flags) {
  /* Nobody else in the process maps files that change. */
  int (*real)(void *, size_t, int) = dlsym(RTLD_NEXT, "msync");
  return strike() == FAIL ? -1 : real(address, length, flags);
}
