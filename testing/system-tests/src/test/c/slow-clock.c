/* Preloaded into a process, makes its wall clock 8 days slow while the file $SLOW_CLOCK exists. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = syscall(SYS_clock_gettime, clock, now);
    if (result == 0 && clock == CLOCK_REALTIME) {
        int saved = errno;
        const char *file = getenv("SLOW_CLOCK");
        if (file != NULL && access(file, F_OK) == 0) {
            now->tv_sec -= 8 * 24 * 3600;
        }
        errno = saved;
    }
    return result;
}
