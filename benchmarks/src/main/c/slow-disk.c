// A library for LD_PRELOAD that delays each sync. The file named by SLOW_DISK holds the delay in milliseconds, as four
// bytes in the machine's order, and may be overwritten in place at any time.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile uint32_t *millis;
static int (*real_fsync)(int), (*real_fdatasync)(int);

__attribute__((constructor)) static void attach(void) {
    real_fsync = dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    const char *path = getenv("SLOW_DISK");
    int file = path ? open(path, O_RDONLY) : -1;
    if (file >= 0) {
        void *mapped = mmap(NULL, sizeof *millis, PROT_READ, MAP_SHARED, file, 0);
        millis = mapped == MAP_FAILED ? NULL : mapped;
        close(file);
    }
}

static void wait_for_disk(void) {
    uint32_t wanted = millis ? *millis : 0;
    struct timespec left = {wanted / 1000, wanted % 1000 * 1000000L};
    while (wanted > 0 && nanosleep(&left, &left) != 0) {}
}

int fsync(int file) {
    wait_for_disk();
    return real_fsync(file);
}

int fdatasync(int file) {
    wait_for_disk();
    return real_fdatasync(file);
}
