/* Preloaded into servers and contenders so that a run can turn two knobs of one process while it runs, and of no other:
   the wall clock (added to CLOCK_REALTIME; the monotonic clock is left alone) and how long fdatasync takes (a slow disk).
   REDLOCK_CHAOS_KNOBS names a file of 16 bytes, mapped into memory: two signed 64-bit numbers of nanoseconds, in that order.
   Without it nothing changes. libfaketime cannot be used: it hangs or kills a redis-server that was built with jemalloc.
   REDLOCK_CHAOS_LINKS leads connections through links: `127.0.0.1 16462=6462 16463=6463` has whoever wants port 16462, wherever that is,
   connect to port 6462 of 127.0.0.1. It is for servers that tell each other their addresses, and so would go past their links. */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

struct knobs { long long clock, fdatasync; };

static const long long BILLION = 1000000000LL;
static const struct knobs none = {0, 0};
static const volatile struct knobs *knobs = &none;

static void turn(clockid_t id, struct timespec *now) {
  if (id != CLOCK_REALTIME && id != CLOCK_REALTIME_COARSE) return;
  long long nanos = now->tv_sec * BILLION + now->tv_nsec + knobs->clock;
  now->tv_sec = nanos / BILLION;
  now->tv_nsec = nanos % BILLION;
}

#ifdef __x86_64__
/* Programs in Go ask the kernel's own library for the time, and not the C library: here without errno, which they do not have. */
static long turned_clock_gettime(clockid_t id, struct timespec *now) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "0"(SYS_clock_gettime), "D"(id), "S"(now) : "rcx", "r11", "memory");
  if (result == 0) turn(id, now);
  return result;
}

/* A jump from there to here, where the kernel lets its library be written to. */
static void lead_kernel_library_here(void) {
  char *base = (char *)getauxval(AT_SYSINFO_EHDR), *names = NULL;
  if (base == NULL) return;
  const Elf64_Ehdr *head = (const Elf64_Ehdr *)base;
  const Elf64_Phdr *part = (const Elf64_Phdr *)(base + head->e_phoff);
  const Elf64_Dyn *entry = NULL;
  const Elf64_Sym *symbol = NULL;
  size_t size = 0;
  for (int i = 0; i < head->e_phnum; i++) {
    if (part[i].p_type == PT_LOAD) size = (part[i].p_memsz + 4095) & ~(size_t)4095;
    if (part[i].p_type == PT_DYNAMIC) entry = (const Elf64_Dyn *)(base + part[i].p_offset);
  }
  for (; entry != NULL && entry->d_tag != DT_NULL; entry++) {
    if (entry->d_tag == DT_SYMTAB) symbol = (const Elf64_Sym *)(base + entry->d_un.d_ptr);
    if (entry->d_tag == DT_STRTAB) names = base + entry->d_un.d_ptr;
  }
  if (symbol == NULL || names == NULL) return;
  /* The names follow the symbols. */
  const Elf64_Sym *end = (const Elf64_Sym *)names;
  while (symbol < end && strcmp(names + symbol->st_name, "__vdso_clock_gettime") != 0) symbol++;
  if (symbol >= end) return;
  [[gnu::nonstring]] char jump[12] = "\x48\xb8........\xff\xe0"; /* mov rax, turned_clock_gettime; jmp rax */
  long (*here)(clockid_t, struct timespec *) = turned_clock_gettime;
  memcpy(jump + 2, &here, sizeof here);
  if (mprotect(base, size, PROT_READ | PROT_WRITE | PROT_EXEC) == 0) memcpy(base + symbol->st_value, jump, sizeof jump);
}
#else
static void lead_kernel_library_here(void) {}
#endif

__attribute__((constructor)) static void open_knobs(void) {
  const char *name = getenv("REDLOCK_CHAOS_KNOBS");
  int file = name ? open(name, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return;
  void *mapped = mmap(NULL, sizeof *knobs, PROT_READ, MAP_SHARED, file, 0);
  close(file);
  if (mapped == MAP_FAILED) return;
  knobs = mapped;
  lead_kernel_library_here();
}

/* The system call itself: the C library's own function is the one that is overridden here. */
int clock_gettime(clockid_t id, struct timespec *now) {
  int result = syscall(SYS_clock_gettime, id, now);
  if (result == 0) turn(id, now);
  return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  struct timespec precise;
  (void)zone;
  clock_gettime(CLOCK_REALTIME, &precise);
  now->tv_sec = precise.tv_sec;
  now->tv_usec = precise.tv_nsec / 1000;
  return 0;
}

time_t time(time_t *now) {
  struct timespec precise;
  clock_gettime(CLOCK_REALTIME, &precise);
  if (now) *now = precise.tv_sec;
  return precise.tv_sec;
}

/* glibc has it since 2.30, and musl lacks it. */
extern int sem_clockwait(sem_t *, clockid_t, const struct timespec *) __attribute__((weak));

/* The kernel compares a deadline with its own clock. Python before 3.11 waits in this way, and would wait longer by the whole step. */
int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict deadline) {
  long long nanos = deadline->tv_nsec - knobs->clock % BILLION + BILLION;
  struct timespec end = {deadline->tv_sec - knobs->clock / BILLION + nanos / BILLION - 1, nanos % BILLION}, now, pause = {0, 1000000};
  if (sem_clockwait) return sem_clockwait(semaphore, CLOCK_REALTIME, &end);
  while (sem_trywait(semaphore) != 0) {
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
    errno = ETIMEDOUT;
    if (now.tv_sec > end.tv_sec || (now.tv_sec == end.tv_sec && now.tv_nsec >= end.tv_nsec) || nanosleep(&pause, NULL) != 0) return -1;
  }
  return 0;
}

int fdatasync(int file) {
  long long left = knobs->fdatasync;
  if (left > 0) {
    struct timespec delay = {left / BILLION, left % BILLION};
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &delay, &delay) == EINTR) { }
  }
  return syscall(SYS_fdatasync, file);
}

/* Digits, as a port in the network's order. The C library's functions for this have names that only its newer versions know. */
static in_port_t read_port(const char **text) {
  unsigned port = 0;
  for (; **text >= '0' && **text <= '9'; (*text)++) port = 10 * port + (unsigned)(**text - '0');
  return htons((in_port_t)port);
}

/* The link for that port; false where there is none. */
static int find_link(in_port_t port, struct sockaddr_in *link) {
  const char *links = getenv("REDLOCK_CHAOS_LINKS");
  char host[INET_ADDRSTRLEN] = "";
  size_t size = links ? strcspn(links, " ") : 0;
  if (size == 0 || size >= sizeof host) return 0;
  memcpy(host, links, size);
  if (inet_pton(AF_INET, host, &link->sin_addr) != 1) return 0;
  link->sin_family = AF_INET;
  for (links += size; *links != '\0';) {
    links++; /* a blank */
    in_port_t wanted = read_port(&links);
    if (*links++ != '=') return 0;
    link->sin_port = read_port(&links);
    if (wanted == port) return 1;
  }
  return 0;
}

/* A link takes every connection, also where nobody listens behind it, and closes it then. Servers that choose a leader would wait for one
   who is not there: so it is first seen whether somebody listens. */
static int refuses(const struct sockaddr *to, socklen_t size) {
  int probe = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  int result = syscall(SYS_connect, probe, to, size);
  close(probe);
  return result != 0;
}

int connect(int socket, const struct sockaddr *to, socklen_t size) {
  struct sockaddr_in link = {0};
  if (to->sa_family != AF_INET || !find_link(((const struct sockaddr_in *)to)->sin_port, &link)) return syscall(SYS_connect, socket, to, size);
  if (refuses(to, size)) {
    errno = ECONNREFUSED;
    return -1;
  }
  return syscall(SYS_connect, socket, &link, sizeof link);
}
