// Lets the C++ code in the program, which is RocksDB, allocate with mimalloc (decision 9). build.rs links it with `--wrap`, which
// redirects only the calls of statically linked code. The program exports no allocator, so glibc and every library that is loaded
// at run time keep the system's.

#include <stdbool.h>
#include <stddef.h>

void *mi_new(size_t size);
void mi_free(void *block);
size_t mi_usable_size(const void *block);
bool mi_is_in_heap_region(const void *block);

void __real_free(void *block);
size_t __real_malloc_usable_size(void *block);

// operator new(size_t)
void *__wrap__Znwm(size_t size) {
    return mi_new(size);
}

// operator new[](size_t)
void *__wrap__Znam(size_t size) {
    return mi_new(size);
}

// Every `operator delete` of the static libstdc++ ends here, and so does memory from glibc: its owner decides, not its caller.
// mimalloc's map of its pages is exact, except just behind a block with an alignment above 64 KiB. The program allocates none.
void __wrap_free(void *block) {
    if (mi_is_in_heap_region(block)) {
        mi_free(block);
    } else {
        __real_free(block);
    }
}

// RocksDB charges its caches by this, for blocks of both allocators.
size_t __wrap_malloc_usable_size(void *block) {
    return mi_is_in_heap_region(block) ? mi_usable_size(block) : __real_malloc_usable_size(block);
}
