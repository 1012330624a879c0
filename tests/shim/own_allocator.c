/* A library that allocates as some libraries in the field do. Tests preload it, and load it as a PKCS#11 module.
 * It works in any program that leaves malloc to libc. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Like libfaketime, this clock allocates. An allocator that reads the clock while it starts is then entered twice. */
int clock_gettime(clockid_t clock, struct timespec *time) {
    void *volatile block = malloc(64);
    free(block);
    return syscall(SYS_clock_gettime, clock, time);
}

/* Passes blocks between libc's own functions and those that the program resolves, as libraries under RTLD_DEEPBIND do. */
__attribute__((constructor)) static void exchange_blocks(void) {
    void *libc = dlopen("libc.so.6", RTLD_NOW | RTLD_NOLOAD);
    void *(*libc_malloc)(size_t) = dlsym(libc, "malloc");
    void (*libc_free)(void *) = dlsym(libc, "free");

    free(libc_malloc(64));
    libc_free(malloc(64));
    fputs("own_allocator: exchanged blocks\n", stderr);
}

/* Forwards to SoftHSM, as a vendor's module forwards to the library of its device. */
unsigned long C_GetFunctionList(void **functions) {
    void *module = dlopen(getenv("LOCKSTEP_TEST_SOFTHSM"), RTLD_NOW | RTLD_DEEPBIND);
    unsigned long (*get_function_list)(void **) = dlsym(module, "C_GetFunctionList");
    return get_function_list(functions);
}
