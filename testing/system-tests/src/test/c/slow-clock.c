/*
 * Preloaded into a process, makes its wall clock 8 days slow while the file $SLOW_CLOCK exists, and
 * 30 days fast while the file $FAST_CLOCK exists. $CLOCK_OFFSET_SECONDS is always added.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int (*real_clock_gettime)(clockid_t, struct timespec *);

/* The C library reads the clock without a system call, which is far cheaper for a busy broker. */
__attribute__((constructor)) static void find_real_clock(void) {
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

static int exists(const char *variable) {
    const char *file = getenv(variable);
    return file != NULL && access(file, F_OK) == 0;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = real_clock_gettime != NULL ? real_clock_gettime(clock, now)
                                            : syscall(SYS_clock_gettime, clock, now);
    if (result == 0 && clock == CLOCK_REALTIME) {
        int saved = errno;
        if (exists("SLOW_CLOCK")) {
            now->tv_sec -= 8 * 24 * 3600;
        }
        if (exists("FAST_CLOCK")) {
            now->tv_sec += 30 * 24 * 3600;
        }
        const char *offset = getenv("CLOCK_OFFSET_SECONDS");
        if (offset != NULL) {
            now->tv_sec += atoll(offset);
        }
        errno = saved;
    }
    return result;
}
