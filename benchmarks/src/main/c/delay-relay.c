// Passes IPv4 packets between TUN devices after a delay, for kernels without netem.
//   delay-relay MICROSECONDS DEVICE...
// A device whose name ends with -n gets the packets whose destination ends with n. Prints a line once the devices exist.
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { DEVICES_MAX = 8, QUEUE_PACKETS = 16384, PACKET_BYTES = 1500, LAST_BYTE_OF_DESTINATION = 19 };

static struct packet {
    long due;
    ssize_t length;
    unsigned char bytes[PACKET_BYTES];
} queue[QUEUE_PACKETS];

static long micros(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int create(const char *name) {
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    strncpy(request.ifr_name, name, IFNAMSIZ - 1);
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0) {
        perror(name);
        exit(1);
    }
    return device;
}

int main(int count, char **arguments) {
    int devices = count - 2;
    if (devices < 1 || devices > DEVICES_MAX) return 2;
    long delay = atol(arguments[1]);
    struct pollfd polled[DEVICES_MAX];
    int receivers[256];
    memset(receivers, -1, sizeof receivers);
    for (int i = 0; i < devices; i++) {
        const char *dash = strrchr(arguments[i + 2], '-');
        if (dash == NULL) return 2;
        polled[i] = (struct pollfd){create(arguments[i + 2]), POLLIN, 0};
        receivers[atoi(dash + 1) & 255] = polled[i].fd;
    }
    puts("ready");
    fflush(stdout);

    for (unsigned long first = 0, end = 0;;) {
        long left = first == end ? 1000000 : queue[first % QUEUE_PACKETS].due - micros();
        struct timespec timeout = {left / 1000000, left % 1000000 * 1000};
        if (left > 0) ppoll(polled, devices, &timeout, NULL);
        for (int i = 0; i < devices; i++) {
            while (end - first < QUEUE_PACKETS) {
                struct packet *next = &queue[end % QUEUE_PACKETS];
                next->length = read(polled[i].fd, next->bytes, PACKET_BYTES);
                if (next->length <= LAST_BYTE_OF_DESTINATION) break;
                next->due = micros() + delay;
                end += next->bytes[0] >> 4 == 4;
            }
        }
        for (; first < end && queue[first % QUEUE_PACKETS].due <= micros(); first++) {
            struct packet *due = &queue[first % QUEUE_PACKETS];
            int to = receivers[due->bytes[LAST_BYTE_OF_DESTINATION]];
            // A packet that cannot be written is lost, as in any network.
            if (to >= 0 && write(to, due->bytes, due->length) < 0) continue;
        }
    }
}
