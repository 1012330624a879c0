/* Gives a node on loopback an address of its own, so that proxies can tell whose connections they carry. Loaded through LD_PRELOAD.
 *
 *   LOCKSTEP_SOURCE_ADDRESS  the source of the process's IPv4 connections, in 127.0.0.0/8
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int connect(int socket, const struct sockaddr *target, socklen_t length) {
    const char *address = getenv("LOCKSTEP_SOURCE_ADDRESS");
    struct sockaddr_in source = {.sin_family = AF_INET};

    if (target->sa_family == AF_INET && address && inet_pton(AF_INET, address, &source.sin_addr) == 1) {
        /* A socket that is bound already keeps its address. */
        bind(socket, (const struct sockaddr *)&source, sizeof source);
    }
    return (int)syscall(SYS_connect, socket, target, length);
}
