/*
 * A disk that misbehaves when it is told to: one file, served by FUSE, for a loop device with a real
 * file system.
 *
 *   faulty-disk IMAGE MOUNTPOINT [RECORD MOST_BYTES]
 *
 * IMAGE is a file that keeps the bytes. The program mounts itself over it, so that whoever opens IMAGE
 * from then on, the loop device, writes through here. It says "ready", and then obeys lines of
 *
 *   WRITE_MS WRITE_ERROR FLUSH_MS FLUSH_ERROR
 *
 * the Nth answered by "ok N": so long writes and flushes take from now on, and the errno they end with
 * (0: none). Whoever waits when a line comes obeys that one; a long time is therefore a hang that the next
 * line ends. Reads never fail, but wait for what is before them: one request is served at a time, as loop
 * devices send them.
 *
 * At the end of its input, which is also that of a test that was killed, it unmounts MOUNTPOINT, where the
 * tests mount the file system, and itself, and ends when nobody has a file open there any more. Signals that
 * a terminal sends to all of a test's processes do not end it before.
 *
 * RECORD gets every write and flush that succeeded, in their order, from an image of zeros on. The
 * layout is in RecordedDisk.java. When it would grow larger than MOST_BYTES the disk fails.
 *
 * The protocol is spoken directly (linux/fuse.h): mounting needs root anyway, and a file that is the
 * root of its own file system needs few requests.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { MOST_DATA = 128 * 1024, MOST_MS = 600 * 1000, FOR_GOOD_S = 1 << 30, MOST_LINGER_S = 60 };
enum kind { WRITE = 1, FLUSH = 2 };

struct behaviour {
    int ms;
    int error;
};

struct entry {
    uint64_t nanos;
    uint64_t position;
    uint32_t length;
    uint32_t kind;
};

static const char *image_path, *mountpoint;
static int fuse, image, record = -1;
static uint64_t record_left;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t told;
static struct behaviour on_write, on_flush; /* guarded by lock */

/* ---- faults ---- */

static struct timespec after(struct timespec begin, int ms) {
    begin.tv_sec += ms / 1000;
    begin.tv_nsec += ms % 1000 * 1000000L;
    if (begin.tv_nsec >= 1000000000L) {
        begin.tv_sec++;
        begin.tv_nsec -= 1000000000L;
    }
    return begin;
}

/* Takes as long as it is told to, also when it is told otherwise meanwhile. Returns the errno. */
static int misbehave(const struct behaviour *how) {
    struct timespec begin, now;
    clock_gettime(CLOCK_MONOTONIC, &begin);
    pthread_mutex_lock(&lock);
    for (;;) {
        struct timespec end = after(begin, how->ms);
        clock_gettime(CLOCK_MONOTONIC, &now);
        if (now.tv_sec > end.tv_sec || (now.tv_sec == end.tv_sec && now.tv_nsec >= end.tv_nsec)) break;
        pthread_cond_timedwait(&told, &lock, &end);
    }
    int error = how->error;
    pthread_mutex_unlock(&lock);
    return error;
}

/* ---- what reaches the disk ---- */

/* Returns the errno. */
static int keep(enum kind kind, uint64_t position, const void *bytes, uint32_t length) {
    if (record < 0) return 0;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    struct entry entry = {now.tv_sec * 1000000000ULL + now.tv_nsec, position, length, kind};
    struct iovec parts[] = {{&entry, sizeof entry}, {(void *)bytes, length}};
    ssize_t size = sizeof entry + length;
    if ((uint64_t)size > record_left) {
        warnx("the record is full");
        return EIO;
    }
    record_left -= size;
    if (writev(record, parts, 2) == size) return 0;
    warn("cannot record");
    record_left = 0;
    return EIO;
}

static int write_image(const struct fuse_write_in *in) {
    int error = misbehave(&on_write);
    if (error) return error;
    if (pwrite(image, in + 1, in->size, in->offset) != (ssize_t)in->size) return EIO;
    return keep(WRITE, in->offset, in + 1, in->size);
}

/* The image is no safer for it: what a cut of power leaves is made from the record. */
static int flush_image(void) {
    int error = misbehave(&on_flush);
    return error ? error : keep(FLUSH, 0, NULL, 0);
}

/* ---- the protocol ---- */

static void answer(const struct fuse_in_header *to, int error, const void *body, size_t length) {
    struct fuse_out_header head = {sizeof head + (error ? 0 : length), -error, to->unique};
    struct iovec parts[] = {{&head, sizeof head}, {(void *)body, error ? 0 : length}};
    /* ENOENT: whoever asked was killed meanwhile. ENODEV: unmounted. */
    if (writev(fuse, parts, 2) < 0 && errno != ENOENT && errno != ENODEV) warn("cannot answer");
}

static void serve_one(const struct fuse_in_header *in) {
    static char data[MOST_DATA];
    const void *body = in + 1;
    switch (in->opcode) {
    case FUSE_INIT: {
        struct fuse_init_out out = {.major = FUSE_KERNEL_VERSION, .minor = FUSE_KERNEL_MINOR_VERSION,
                                    .flags = FUSE_BIG_WRITES, .max_write = MOST_DATA,
                                    .max_readahead = MOST_DATA, .time_gran = 1};
        return answer(in, 0, &out, sizeof out);
    }
    case FUSE_GETATTR: {
        struct stat stat;
        if (fstat(image, &stat)) return answer(in, errno, NULL, 0);
        struct fuse_attr_out out = {.attr_valid = FOR_GOOD_S,
                                    .attr = {.ino = FUSE_ROOT_ID, .mode = S_IFREG | 0600, .nlink = 1,
                                             .size = stat.st_size, .blocks = stat.st_blocks,
                                             .blksize = 4096}};
        return answer(in, 0, &out, sizeof out);
    }
    case FUSE_OPEN: {
        /* No second cache: what the file system above has written is here. */
        struct fuse_open_out out = {.open_flags = FOPEN_DIRECT_IO};
        return answer(in, 0, &out, sizeof out);
    }
    case FUSE_READ: {
        const struct fuse_read_in *read = body;
        ssize_t length = pread(image, data, read->size < MOST_DATA ? read->size : MOST_DATA, read->offset);
        return answer(in, length < 0 ? errno : 0, data, length < 0 ? 0 : length);
    }
    case FUSE_WRITE: {
        const struct fuse_write_in *write = body;
        struct fuse_write_out out = {.size = write->size};
        return answer(in, write_image(write), &out, sizeof out);
    }
    case FUSE_FSYNC:
        return answer(in, flush_image(), NULL, 0);
    case FUSE_STATFS: {
        /* No file system of its own: df leaves it out. */
        struct fuse_statfs_out out = {.st = {.bsize = 4096}};
        return answer(in, 0, &out, sizeof out);
    }
    case FUSE_FLUSH: /* somebody closes it, which promises nothing */
    case FUSE_RELEASE:
        return answer(in, 0, NULL, 0);
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT: /* want no answer */
        return;
    default:
        return answer(in, ENOSYS, NULL, 0);
    }
}

static void *serve(void *unused) {
    static _Alignas(8) char request[MOST_DATA + 4096];
    for (;;) {
        ssize_t length = read(fuse, request, sizeof request);
        if (length >= 0)
            serve_one((const struct fuse_in_header *)request);
        else if (errno != EINTR && errno != EAGAIN && errno != ENOENT)
            break;
    }
    /* Unmounted; after anything else this ends the connection, so that nobody waits for answers. */
    if (errno != ENODEV) warn("cannot read from /dev/fuse");
    close(fuse);
    return unused;
}

/* ---- beginning and end ---- */

static void unmount_all(void) {
    struct stat inside, outside;
    char parent[4096];
    snprintf(parent, sizeof parent, "%s/..", mountpoint);
    /* After a failed write XFS shuts down, and stat fails too. */
    if (stat(mountpoint, &inside) || stat(parent, &outside) || inside.st_dev != outside.st_dev)
        umount2(mountpoint, MNT_DETACH);
    umount2(image_path, MNT_DETACH);
}

static void mount_over_image(void) {
    char options[100];
    image = open(image_path, O_RDWR | O_CLOEXEC);
    if (image < 0) err(1, "cannot open %s", image_path);
    fuse = open("/dev/fuse", O_RDWR | O_CLOEXEC);
    if (fuse < 0) err(1, "cannot open /dev/fuse");
    snprintf(options, sizeof options, "fd=%d,rootmode=%o,user_id=0,group_id=0", fuse, S_IFREG | 0600);
    if (mount("faulty-disk", image_path, "fuse", MS_NOSUID | MS_NODEV, options))
        err(1, "cannot mount over %s", image_path);
}

static int bounded(int ms) { return ms < 0 ? 0 : ms > MOST_MS ? MOST_MS : ms; }

static void obey(struct behaviour write, struct behaviour flush) {
    pthread_mutex_lock(&lock);
    on_write = (struct behaviour){bounded(write.ms), write.error};
    on_flush = (struct behaviour){bounded(flush.ms), flush.error};
    pthread_cond_broadcast(&told);
    pthread_mutex_unlock(&lock);
}

/* Obeys until there is nothing more to read. Returns the exit code. */
static int listen_to_test(void) {
    char line[200];
    struct behaviour write, flush;
    puts("ready");
    for (int times = 1; fflush(stdout), fgets(line, sizeof line, stdin); times++) {
        if (sscanf(line, "%d %d %d %d", &write.ms, &write.error, &flush.ms, &flush.error) != 4) {
            warnx("not four numbers: %s", line);
            return 2;
        }
        obey(write, flush);
        printf("ok %d\n", times);
    }
    return 0;
}

int main(int count, char **words) {
    if (count != 3 && count != 5) errx(2, "usage: faulty-disk IMAGE MOUNTPOINT [RECORD MOST_BYTES]");
    image_path = words[1];
    mountpoint = words[2];
    int outlived[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};
    for (int i = 0; i < 4; i++) signal(outlived[i], SIG_IGN);
    if (count == 5) {
        record = open(words[3], O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
        if (record < 0) err(1, "cannot create %s", words[3]);
        record_left = strtoull(words[4], NULL, 10);
    }
    pthread_condattr_t monotonic;
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&told, &monotonic);
    mount_over_image();
    pthread_t server;
    if (pthread_create(&server, NULL, serve, NULL)) {
        umount2(image_path, MNT_DETACH);
        errx(1, "cannot start a thread");
    }

    int exit_code = listen_to_test();
    obey((struct behaviour){0, 0}, (struct behaviour){0, 0});
    unmount_all();
    alarm(MOST_LINGER_S);
    pthread_join(server, NULL);
    return exit_code;
}
