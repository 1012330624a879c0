// slow_sync MICROSECONDS PROGRAM [ARGUMENT...] runs a program whose every fsync and fdatasync starts that much later.
//
// It uses seccomp_unotify(2), and needs Linux 5.19. LD_PRELOAD does not reach Go's system calls, and
// `strace --seccomp-bpf` stops a new thread at every system call until its first sync.

#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// This many syncs can wait at the same time.
#define THREADS 8

static int listener;
static useconds_t delay;

// Returns the descriptor on which the kernel reports the syncs of this process.
static int intercept_syncs(void) {
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog program = {.len = sizeof filter / sizeof *filter, .filter = filter};
    // As with a real disk, a signal must not interrupt the wait.
    unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;

    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) err(1, "failed to set no_new_privs");
    int descriptor = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
    if (descriptor < 0) err(1, "failed to install the seccomp filter");
    return descriptor;
}

static void *delay_syncs(void *unused) {
    for (;;) {
        struct seccomp_notif request = {0};
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) {
            if (errno == EINTR || errno == ENOENT) continue;
            err(1, "failed to receive a sync");
        }

        usleep(delay);
        struct seccomp_notif_resp response = {.id = request.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        // This fails only if the program was killed meanwhile.
        ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
    }
    return unused;
}

int main(int argc, char **argv) {
    if (argc < 3) errx(2, "usage: slow_sync MICROSECONDS PROGRAM [ARGUMENT...]");
    delay = atoi(argv[1]);
    listener = intercept_syncs();

    // The program keeps this process id, so that the caller can measure and kill it. The child ends with it.
    pid_t program = getpid();
    pid_t child = fork();
    if (child < 0) err(1, "failed to fork");
    if (child > 0) {
        execvp(argv[2], argv + 2);
        err(1, "failed to run %s", argv[2]);
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != program) return 0;

    for (int n = 1; n < THREADS; n++) {
        pthread_t thread;
        if (pthread_create(&thread, NULL, delay_syncs, NULL) != 0) errx(1, "failed to start a thread");
    }
    delay_syncs(NULL);
}
