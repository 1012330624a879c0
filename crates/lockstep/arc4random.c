// The static libstdc++ refers to arc4random in std::random_device, which RocksDB uses for the ids of its files. glibc has that
// function only since 2.36. Like glibc's, this one asks the kernel each time, and aborts if that fails.

#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

// Hidden, so that libraries which the program loads keep the system's function.
__attribute__((weak, visibility("hidden"))) uint32_t arc4random(void) {
    uint32_t value;
    if (getentropy(&value, sizeof value) != 0) {
        abort();
    }
    return value;
}
