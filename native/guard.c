/* Runs a command of the user so that the test is asked before any of its processes opens a
   connection or sends a datagram. That is how the test keeps it away from other servers.

       guard [--sqlite] SOCKET NAME [--setsid] PROGRAM ARGUMENT...
           runs the program, with --setsid in a session of its own, and ends as that ends
       guard --check
           exits with 0 if this machine allows that

   The kernel stops those calls of the program and its descendants, and reports them here (see
   seccomp_unotify(2)). So this also holds for static programs, and after `env -i`. This file
   passes each question to the Unix socket SOCKET, where src/testbed/guard/ answers. With --sqlite,
   it also asks before a SQLite file is changed, replaced or removed. It decides only on signals:
   of the processes that are older than the program, they reach those below a guard of SOCKET.

   It protects against mistakes. A program that wants to get around it can. */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/ioctl.h>
#include <linux/seccomp.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#ifdef __x86_64__
#define ARCHITECTURE AUDIT_ARCH_X86_64
#else
#define ARCHITECTURE AUDIT_ARCH_AARCH64
/* arm64 has only the newer calls. No call has these numbers. */
#define SYS_open 10001
#define SYS_unlink 10002
#define SYS_rename 10003
#endif

/* The exit code for a failure of this program, as with env(1). */
#define FAILED 125
/* A process can have only one such guard, and this one already runs under another. */
#define OCCUPIED 124

/* SECCOMP_FILTER_FLAG_RESTART_BEFORE_RECV of Linux 7.4, which the compiler's headers lack. */
#define RESTART_BEFORE_RECV (1UL << 6)

/* src/testbed/guard/messages.ts has the same layout, and explains each kind. */
enum kind {
  HELLO, CONNECT, CONNECT_DATAGRAMS, SEND, JOURNAL, DESTROY, PRIVILEGED, UNREADABLE, WITHDRAWN,
  ALLOW, TRUST, FAIL, REDIRECT, DROP
};
struct message {
  uint64_t id;
  uint32_t kind;
  uint32_t pid;
  int32_t number; /* the descriptor of the socket; for SEND and DROP, the result; for FAIL, an errno */
  uint32_t size;
  char data[1000];
};

static int listener = -1; /* reports the system calls that have been stopped */
static int test = -1;     /* the connection to SOCKET */
static int outcome = -1;  /* a pipe from the process that serves to the one that the test has started */
static uint32_t on_file = SECCOMP_RET_ALLOW;
/* The command line up to the end of SOCKET, which all guards of a run have in common. */
static struct { const char *start; size_t size; } common_words;

static void die(const char *what) {
  int error = errno;
  fprintf(stderr, "redlock-chaos: the guard cannot %s: %s\n", what, strerror(error));
  _exit(error == EBUSY ? OCCUPIED : FAILED);
}

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define ON(call, action) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1), RETURN(action)
/* Only two kinds of `open` matter: one that empties a file, and one with SQLite's flags for a journal. */
#define ON_OPEN(call, flags)                                                  \
  BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 7), LOAD(flags),               \
  BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, O_TRUNC, 0, 1), RETURN(on_file),       \
  BPF_STMT(BPF_ALU | BPF_AND | BPF_K, 3 | O_CREAT | O_EXCL),                  \
  ON(O_RDWR | O_CREAT, on_file), RETURN(SECCOMP_RET_ALLOW)

/* The next process in the listing of /proc, or 0. */
static pid_t next_process(DIR *processes) {
  for (struct dirent *entry; processes && (entry = readdir(processes));) {
    if (atoi(entry->d_name) > 0) return atoi(entry->d_name);
  }
  return 0;
}

static void stop_at(struct sock_fprog *program, pid_t target) {
  struct sock_filter rule[] = {ON(target, SECCOMP_RET_USER_NOTIF)};
  memcpy(program->filter + program->len, rule, sizeof rule);
  program->len += 2;
}

/* Ends the filter so that it stops a signal only to a process or a group that exists already. If it
   stopped those to the program's children too, the SIGCHLD of the first would often make the `kill`
   of the second fail with EINTR, as in dash and Python. */
static void add_older_processes(struct sock_fprog *program) {
  DIR *processes = opendir("/proc");
  pid_t pid;
  stop_at(program, 1);
  while ((pid = next_process(processes)) && program->len + 5 <= BPF_MAXINSNS) {
    pid_t group = getpgid(pid);
    if (pid != getpid()) stop_at(program, pid);
    if (group > 0 && getpgid(group) < 0) stop_at(program, group);
  }
  int is_complete = processes && !pid;
  program->filter[program->len++] = (struct sock_filter)RETURN(is_complete ? SECCOMP_RET_ALLOW : SECCOMP_RET_USER_NOTIF);
  if (processes) closedir(processes);
}

static int install_filter(uint32_t on_exec) {
  struct sock_filter start[] = {
      LOAD(arch),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0),
      RETURN(SECCOMP_RET_ALLOW),
      LOAD(nr),
      ON(SYS_connect, SECCOMP_RET_USER_NOTIF),
      ON(SYS_execve, on_exec),
      /* io_uring connects without that call. Docker forbids it too, so programs do without. */
      ON(SYS_io_uring_setup, SECCOMP_RET_ERRNO | ENOSYS),
      ON(SYS_pidfd_send_signal, SECCOMP_RET_USER_NOTIF),
      ON(SYS_unlink, on_file),
      ON(SYS_unlinkat, on_file),
      ON(SYS_rename, on_file),
      ON(SYS_renameat, on_file),
      ON(SYS_renameat2, on_file),
      /* The filter cannot see whether a `msghdr` has an address. */
      ON(SYS_sendmsg, SECCOMP_RET_USER_NOTIF),
      ON(SYS_sendmmsg, SECCOMP_RET_USER_NOTIF),
      /* `send` is a `sendto` whose address has the size 0. */
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sendto, 0, 4), LOAD(args[5]),
      ON(0, SECCOMP_RET_ALLOW), RETURN(SECCOMP_RET_USER_NOTIF),
      ON_OPEN(SYS_openat, args[2]),
      ON_OPEN(SYS_open, args[1]),
      /* tkill and tgkill pass. Programs use them for their own threads, and Go does so all the time. */
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_kill, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_rt_sigqueueinfo, 1, 0),
      RETURN(SECCOMP_RET_ALLOW),
      /* A negative target is a group. */
      LOAD(args[0]),
      BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 1U << 31, 0, 1), BPF_STMT(BPF_ALU | BPF_NEG, 0),
  };
  static struct sock_filter filter[BPF_MAXINSNS];
  struct sock_fprog program = {sizeof start / sizeof *start, memcpy(filter, start, sizeof start)};
  add_older_processes(&program);
  /* Without SPEC_ALLOW, kernels before 5.16 would slow the program down. */
  unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  /* WAIT_KILLABLE_RECV would keep signals away for longer. But a pause freezes the guard too, and a
     thread that waited for it in that way would never stop. */
  int result = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags | RESTART_BEFORE_RECV, &program);
  if (result >= 0 || errno != EINVAL) return result;
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
}

/* Only root may install a filter and still gain privileges. For any other user, a program such as
   sudo would fail, so the test must hear of it. Returns the listener. */
static int restrict_this_process(void) {
  int result = install_filter(SECCOMP_RET_ALLOW);
  if (result >= 0 || errno != EACCES) return result;
  int had_lost_them = prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
  return install_filter(had_lost_them ? SECCOMP_RET_ALLOW : SECCOMP_RET_USER_NOTIF);
}

/* The start of a file in /proc/PID, which is empty if the process has ended. */
static const char *read_proc(pid_t pid, const char *name) {
  static char text[4096];
  snprintf(text, sizeof text, "/proc/%d/%s", pid, name);
  int file = open(text, O_RDONLY | O_CLOEXEC);
  ssize_t size = read(file, text, sizeof text - 1);
  close(file);
  text[size > 0 ? size : 0] = '\0';
  return text;
}

/* The number after a label in such a file, or -1. */
static pid_t number_after(const char *label, const char *text) {
  const char *line = strstr(text, label);
  return line ? atoi(line + strlen(label)) : -1;
}

/* The kernel reports threads, but lends the descriptors of processes. */
static pid_t process_of(pid_t thread) {
  pid_t process = number_after("\nTgid:", read_proc(thread, "status"));
  return process < 0 ? thread : process;
}

/* A descriptor of ours for the same open file. */
static int borrow(pid_t thread, int descriptor) {
  int process = syscall(SYS_pidfd_open, process_of(thread), 0);
  if (process < 0) return -1;
  int borrowed = syscall(SYS_pidfd_getfd, process, descriptor, 0);
  int error = errno;
  close(process);
  errno = error;
  return borrowed;
}

/* Reads in two parts, since a text may end just before a page that is not mapped. */
static ssize_t read_memory(pid_t pid, uint64_t address, void *into, size_t size) {
  size_t in_page = 4096 - address % 4096;
  size_t first = size < in_page ? size : in_page;
  struct iovec local = {into, size};
  struct iovec remote[] = {{(void *)address, first}, {(void *)(address + first), size - first}};
  return process_vm_readv(pid, &local, 1, remote, 2, 0);
}

static int read_text(pid_t pid, uint64_t address, char *text, size_t room) {
  ssize_t size = read_memory(pid, address, text, room - 1);
  text[size > 0 ? size : 0] = '\0';
  return size > 0;
}

/* The path under which we find what that process calls `path`, relative to its descriptor `folder`. */
static const char *as_seen_by(pid_t pid, int folder, const char *path) {
  static char found[sizeof((struct message *)0)->data];
  if (*path == '/') snprintf(found, sizeof found, "/proc/%d/root%s", pid, path);
  else if (folder == AT_FDCWD) snprintf(found, sizeof found, "/proc/%d/cwd/%s", pid, path);
  else snprintf(found, sizeof found, "/proc/%d/fd/%d/%s", pid, folder, path);
  return found;
}

/* This fails if a signal has interrupted the call meanwhile. If the signal's handler has SA_RESTART,
   the call is reported again. Otherwise the program gets EINTR, even from a call that never fails
   that way without the guard. So the filter stops as few calls as it can. */
static void respond(struct seccomp_notif_resp response) {
  syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_SEND, &response);
}

static void let_continue(uint64_t id) {
  respond((struct seccomp_notif_resp){.id = id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE});
}

/* Ends the call without making it. An error of 0 is a success. */
static void finish(uint64_t id, int error) {
  respond((struct seccomp_notif_resp){.id = id, .error = -error});
}

static void tell(struct message *message, enum kind kind) {
  message->kind = kind;
  if (send(test, message, sizeof *message, MSG_NOSIGNAL) < 0) finish(message->id, ENETDOWN);
}

/* After a failed look into the process. A bad argument is left for the kernel to refuse. */
static void give_up_on(struct message *question) {
  if (errno == EPERM || errno == ESRCH) tell(question, UNREADABLE);
  else let_continue(question->id);
}

/* The addresses of the test's own servers, so that only the first connection to each must wait. */
#define MOST_TRUSTED 64
static struct { uint32_t size; struct sockaddr_storage address; } trusted[MOST_TRUSTED];
static unsigned trusted_count;

static void trust(const struct message *answer) {
  unsigned place = trusted_count++ % MOST_TRUSTED;
  trusted[place].size = answer->size;
  memcpy(&trusted[place].address, answer->data, sizeof trusted[place].address);
}

static int is_trusted(const struct message *question) {
  for (unsigned place = 0; place < MOST_TRUSTED; place++) {
    if (trusted[place].size != question->size) continue;
    if (memcmp(&trusted[place].address, question->data, question->size) == 0) return 1;
  }
  return 0;
}

/* The C library tries the socket of nscd at each lookup of a name, and usually there is none. */
static int may_be_a_server(const struct message *question) {
  const struct sockaddr_un *address = (const struct sockaddr_un *)question->data;
  if (address->sun_family != AF_UNIX) {
    return address->sun_family == AF_INET || address->sun_family == AF_INET6;
  }
  const char *path = question->data + offsetof(struct sockaddr_un, sun_path);
  return *path == '\0' || access(as_seen_by(question->pid, AT_FDCWD, path), F_OK) == 0 ||
         errno != ENOENT;
}

static int is_stream(int socket) {
  int type = 0;
  return getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type}) == 0 && type == SOCK_STREAM;
}

static int is_connected(int socket) {
  struct sockaddr_storage peer;
  return getpeername(socket, (struct sockaddr *)&peer, &(socklen_t){sizeof peer}) == 0;
}

/* Puts the address of a call into the question, and borrows its socket. Returns -1 if the call needs
   no answer from the test, and has been dealt with. */
static int inspect(struct message *question, int descriptor, uint64_t address_at, uint32_t size) {
  question->size = size;
  if (!address_at || size < sizeof(sa_family_t) || size > sizeof(struct sockaddr_storage)) {
    let_continue(question->id);
    return -1;
  }
  int is_read = read_memory(question->pid, address_at, question->data, size) >= 0;
  if (is_read && (is_trusted(question) || !may_be_a_server(question))) {
    let_continue(question->id);
    return -1;
  }
  int socket = is_read ? borrow(question->pid, descriptor) : -1;
  if (socket < 0) give_up_on(question);
  return socket;
}

static void on_connect(struct message *question, const __u64 *arguments) {
  question->number = arguments[0];
  int socket = inspect(question, arguments[0], arguments[1], arguments[2]);
  if (socket < 0) return;
  if (!is_stream(socket)) tell(question, CONNECT_DATAGRAMS);
  /* Some programs call `connect` a second time, to learn how the first has ended. */
  else if (is_connected(socket)) let_continue(question->id);
  else tell(question, CONNECT);
  close(socket);
}

static void on_send(struct message *question, int descriptor, uint64_t address_at, uint32_t size, int flags) {
  int socket = inspect(question, descriptor, address_at, size);
  if (socket < 0) return;
  if (!is_stream(socket)) tell(question, SEND);
  /* TCP Fast Open connects without `connect`. This is the error of a system that has it turned off. */
  else if (flags & MSG_FASTOPEN) finish(question->id, EOPNOTSUPP);
  else let_continue(question->id);
  close(socket);
}

/* Of a batch, the first message stands for all. If it is dropped, the call reports that it has sent
   only that one, and the program sends the rest again. */
static void on_send_message(struct message *question, const __u64 *arguments, int is_batch) {
  struct msghdr header;
  /* A browser's sandbox cannot be inspected, and sends only on sockets that are connected. */
  if (read_memory(question->pid, arguments[1], &header, sizeof header) < 0) return let_continue(question->id);
  question->number = is_batch;
  for (int index = 0; !is_batch && header.msg_name && index < header.msg_iovlen; index++) {
    struct iovec part;
    if (read_memory(question->pid, (uint64_t)(header.msg_iov + index), &part, sizeof part) < 0) break;
    question->number += part.iov_len;
  }
  on_send(question, arguments[0], (uint64_t)header.msg_name, header.msg_namelen, arguments[2 + is_batch]);
}

static int ends_with(const char *text, const char *end) {
  size_t size = strlen(text);
  return size >= strlen(end) && strcmp(text + size - strlen(end), end) == 0;
}

/* Puts a path of the process into the question, as we can open it. */
static const char *read_path(struct message *question, int folder, uint64_t path_at) {
  read_text(question->pid, path_at, question->data, sizeof question->data);
  strcpy(question->data, as_seen_by(question->pid, folder, question->data));
  question->size = strlen(question->data);
  return question->data;
}

/* It looks first, since opening a pipe or a device would have effects. */
static int is_sqlite(const char *path, int follows_link) {
  struct stat state;
  if ((follows_link ? stat : lstat)(path, &state) != 0 || !S_ISREG(state.st_mode)) return 0;
  char head[sizeof "SQLite format 3"] = "";
  int file = state.st_size >= (off_t)sizeof head ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  ssize_t size = read(file, head, sizeof head);
  close(file);
  return size == sizeof head && memcmp(head, "SQLite format 3", sizeof head) == 0;
}

static void on_open(struct message *question, int folder, uint64_t path_at, int flags) {
  const char *path = read_path(question, folder, path_at);
  if (ends_with(path, "-journal") || ends_with(path, "-wal")) tell(question, JOURNAL);
  else if ((flags & O_TRUNC) && is_sqlite(path, 1)) tell(question, DESTROY);
  else let_continue(question->id);
}

static void on_unlink(struct message *question, int folder, uint64_t path_at) {
  if (is_sqlite(read_path(question, folder, path_at), 0)) tell(question, DESTROY);
  else let_continue(question->id);
}

/* The file that is replaced is lost, and the one that is moved is no longer where its owner looks. */
static void on_rename(struct message *question, int folder, uint64_t from, int to_folder, uint64_t to) {
  if (is_sqlite(read_path(question, to_folder, to), 0)) tell(question, DESTROY);
  else on_unlink(question, folder, from);
}

static int gains_privileges(const char *path) {
  struct stat file;
  if (stat(path, &file) != 0 || !S_ISREG(file.st_mode)) return 0;
  if ((file.st_mode & S_ISUID) && file.st_uid != geteuid()) return 1;
  return getxattr(path, "security.capability", NULL, 0) > 0;
}

static void on_exec(struct message *question, uint64_t path_at) {
  char *path = question->data;
  read_text(question->pid, path_at, path, sizeof question->data);
  question->size = strlen(path);
  if (gains_privileges(as_seen_by(question->pid, AT_FDCWD, path))) tell(question, PRIVILEGED);
  else let_continue(question->id);
}

static int is_guard_of_run(pid_t pid) {
  return common_words.size < 4096 && memcmp(read_proc(pid, "cmdline"), common_words.start, common_words.size) == 0;
}

/* A daemon counts too, since its guard adopts it. */
static int is_of_run(pid_t target) {
  for (pid_t pid = target; pid > 1;) {
    if (pid == getpid() || is_guard_of_run(pid)) return 1;
    pid_t parent = number_after("\nPPid:", read_proc(pid, "status"));
    /* If an ancestor has just ended, the target has new ones. */
    pid = parent < 0 && pid != target && kill(pid, 0) != 0 && errno == ESRCH ? target : parent;
  }
  return 0;
}

/* Any member stands for the group, whose leader may have ended. */
static int is_group_of_run(pid_t group) {
  if (group == getpgrp() || is_of_run(group)) return 1;
  DIR *processes = opendir("/proc");
  pid_t pid = next_process(processes);
  while (pid && !(getpgid(pid) == group && is_of_run(pid))) pid = next_process(processes);
  if (processes) closedir(processes);
  return pid != 0;
}

/* A sandbox may have its own numbers for processes, and can then name only those within it. */
static int has_own_pids(pid_t pid) {
  char *line = strstr(read_proc(pid, "status"), "\nNSpid:");
  return line && strtol(line + strlen("\nNSpid:"), &line, 10) && *line == '\t';
}

/* Any other process seems not to exist, also for signal 0, or a script would wait for its end. The
   target 0 is the caller's group, and -1 is every process. */
static void on_kill(const struct message *question, pid_t target) {
  int is_allowed = target == 0 || (target < -1 ? is_group_of_run(-target) : is_of_run(target));
  if (is_allowed || has_own_pids(question->pid)) let_continue(question->id);
  else finish(question->id, ESRCH);
}

/* The descriptor is a pidfd, or a folder in /proc as with killall. The kernel deals with any other. */
static void on_kill_by_descriptor(const struct message *question, int descriptor) {
  char name[32], folder[32] = "";
  snprintf(name, sizeof name, "fdinfo/%d", descriptor);
  pid_t target = number_after("\nPid:", read_proc(question->pid, name));
  snprintf(name, sizeof name, "/proc/%d/fd/%d", question->pid, descriptor);
  if (target < 0 && readlink(name, folder, sizeof folder - 1) > 0) target = number_after("/proc/", folder);
  if (target > 0) on_kill(question, target);
  else let_continue(question->id);
}

static void on_call(void) {
  struct seccomp_notif call = {0};
  if (syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) return;
  struct message question = {.id = call.id, .pid = call.pid};
  const __u64 *at = call.data.args;
  switch (call.data.nr) {
    case SYS_connect: return on_connect(&question, at);
    case SYS_sendto: question.number = at[2]; return on_send(&question, at[0], at[4], at[5], at[3]);
    case SYS_sendmsg: return on_send_message(&question, at, 0);
    case SYS_sendmmsg: return on_send_message(&question, at, 1);
    case SYS_execve: return on_exec(&question, at[0]);
    case SYS_kill:
    case SYS_rt_sigqueueinfo: return on_kill(&question, at[0]);
    case SYS_pidfd_send_signal: return on_kill_by_descriptor(&question, at[0]);
    case SYS_open: return on_open(&question, AT_FDCWD, at[0], at[1]);
    case SYS_openat: return on_open(&question, at[0], at[1], at[2]);
    case SYS_unlink: return on_unlink(&question, AT_FDCWD, at[0]);
    case SYS_unlinkat: return on_unlink(&question, at[0], at[1]);
    case SYS_rename: return on_rename(&question, AT_FDCWD, at[0], AT_FDCWD, at[1]);
    default: return on_rename(&question, at[0], at[1], at[2], at[3]);
  }
}

/* Connects the program's own socket, so that it keeps its options and its place in an epoll set. */
static void redirect(struct message *answer) {
  int is_waiting = syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_ID_VALID, &answer->id) == 0;
  int socket = is_waiting ? borrow(answer->pid, answer->number) : -1;
  int error = connect(socket, (struct sockaddr *)answer->data, answer->size) == 0 ? 0 : errno;
  close(socket);
  finish(answer->id, error);
  if (error != 0 && error != EINPROGRESS) tell(answer, WITHDRAWN);
}

/* Returns 0 once the test has ended. */
static int on_answer(void) {
  struct message answer;
  for (size_t size = 0; size < sizeof answer;) {
    ssize_t more = read(test, (char *)&answer + size, sizeof answer - size);
    if (more <= 0) return 0;
    size += more;
  }
  if (answer.kind == TRUST) trust(&answer);
  if (answer.kind == REDIRECT) redirect(&answer);
  else if (answer.kind == FAIL) finish(answer.id, answer.number);
  else if (answer.kind == DROP) respond((struct seccomp_notif_resp){.id = answer.id, .val = answer.number});
  else let_continue(answer.id);
  return 1;
}

static int has_users(void) {
  struct pollfd state = {listener, POLLIN, 0};
  return poll(&state, 1, 0) <= 0 || !(state.revents & POLLHUP);
}

/* Whoever waits for this process must not notice that it is not the program. */
static void end_as(int status) {
  if (WIFEXITED(status)) _exit(WEXITSTATUS(status));
  sigset_t none;
  sigemptyset(&none);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  signal(WTERMSIG(status), SIG_DFL);
  kill(getpid(), WTERMSIG(status));
  sigprocmask(SIG_SETMASK, &none, NULL);
  _exit(FAILED);
}

static void end_with(pid_t child) {
  int status;
  if (waitpid(child, &status, 0) != child) _exit(FAILED);
  end_as(status);
}

/* Returns 1 if the program has ended, and has left processes in the background. */
static int on_signal(int signals, pid_t program) {
  struct signalfd_siginfo signal;
  if (read(signals, &signal, sizeof signal) < 0) return 0;
  int status;
  int has_ended = 0;
  for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
    if (ended != program) continue;
    if (!has_users() || write(outcome, &status, sizeof status) < 0) end_as(status);
    has_ended = 1;
  }
  return has_ended;
}

static void serve(pid_t program) {
  sigset_t children;
  sigemptyset(&children);
  sigaddset(&children, SIGCHLD);
  int signals = signalfd(-1, &children, SFD_NONBLOCK);
  struct pollfd sources[] = {{listener, POLLIN, 0}, {test, POLLIN, 0}, {signals, POLLIN, 0}};
  for (int has_ended = 0;;) {
    if (poll(sources, 3, -1) < 0) continue;
    if (sources[0].revents & POLLIN) on_call();
    else if (sources[0].revents) sources[0].fd = -1;
    /* Without a listener, every further `connect` fails. */
    if (sources[1].revents && !on_answer()) {
      close(listener);
      listener = sources[0].fd = sources[1].fd = -1;
    }
    if (sources[2].revents) has_ended |= on_signal(signals, program);
    if (sources[0].fd < 0 && has_ended) _exit(0);
  }
}

/* Forks the process that will be the program, which returns 0 as from `fork`. The parent returns
   when it has that process's listener. */
static pid_t fork_restricted(void) {
  int pair[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0) die("make a socket");
  pid_t child = fork();
  if (child < 0) die("start a process");
  close(pair[child == 0 ? 0 : 1]);
  int number = -1;
  if (child == 0) {
    number = restrict_this_process();
    if (number < 0) die("install its filter");
    if (write(pair[1], &number, sizeof number) < 0 || read(pair[1], &number, 1) != 1) _exit(FAILED);
    return 0;
  }
  if (read(pair[0], &number, sizeof number) != sizeof number) end_with(child);
  listener = borrow(child, number);
  if (listener < 0 || write(pair[0], "", 1) != 1) die("watch the program");
  close(pair[0]);
  /* Since Linux 6.6, this runs the guard at once on the processor of the call that waits for it. */
  syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_SET_FLAGS, SECCOMP_USER_NOTIF_FD_SYNC_WAKE_UP);
  return child;
}

static int check(void) {
  static struct sockaddr address = {AF_UNSPEC, {0}};
  pid_t child = fork_restricted();
  if (child == 0) _exit(connect(-1, &address, sizeof address) != 0 && errno == EBADF ? 0 : FAILED);
  struct seccomp_notif call = {0};
  if (syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) die("follow a call");
  if (read_memory(call.pid, call.data.args[1], &address, sizeof address) < 0) die("read a call");
  let_continue(call.id);
  close(listener);
  int status = 0;
  return waitpid(child, &status, 0) == child && status == 0 ? 0 : FAILED;
}

static void greet(const char *path, const char *name) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  strncpy(address.sun_path, path, sizeof address.sun_path - 1);
  test = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (connect(test, (struct sockaddr *)&address, sizeof address) != 0) die("reach the test");
  struct message hello = {.kind = HELLO, .size = strnlen(name, sizeof hello.data)};
  memcpy(hello.data, name, hello.size);
  if (send(test, &hello, sizeof hello, MSG_NOSIGNAL) < 0) die("reach the test");
}

/* Only the program may keep the inherited pipes open, since their readers wait for their end. */
static void close_inherited(void) {
  for (int descriptor = 0; descriptor < 64; descriptor++) {
    if (descriptor != listener && descriptor != test && descriptor != outcome) close(descriptor);
  }
}

/* The test waits for this process, so it must end with the program. But many systems (Yama) let a
   process look only into its descendants, so the one that serves must remain the ancestor of what
   the program leaves in the background. This forks that second process, and returns only there. */
static void fork_server(void) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) die("make a pipe");
  pid_t server = fork();
  if (server < 0) die("start a process");
  outcome = ends[server == 0 ? 1 : 0];
  close(ends[server == 0 ? 0 : 1]);
  if (server == 0) {
    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    return;
  }
  close_inherited();
  int status;
  if (read(outcome, &status, sizeof status) == sizeof status) end_as(status);
  end_with(server);
}

int main(int count, char **words) {
  if (count == 2 && strcmp(words[1], "--check") == 0) return check();
  common_words.start = words[0];
  if (count > 1 && strcmp(words[1], "--sqlite") == 0) {
    on_file = SECCOMP_RET_USER_NOTIF;
    words++;
    count--;
  }
  if (count < 4) return FAILED;
  common_words.size = words[2] - common_words.start;
  /* A signal to the process group is meant for the program, and this process ends when that does. */
  sigset_t all;
  sigset_t inherited;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &inherited);
  fork_server();
  greet(words[1], words[2]);
  pid_t program = fork_restricted();
  if (program == 0) {
    sigprocmask(SIG_SETMASK, &inherited, NULL);
    if (strcmp(words[3], "--setsid") == 0) {
      setsid();
      words++;
    }
    execvp(words[3], words + 3);
    die("start the program");
  }
  close_inherited();
  serve(program);
}
