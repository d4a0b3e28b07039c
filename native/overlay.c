/* Gives the user's commands a view of their folders in which every change goes to a copy. It is an
   overlay file system in a mount namespace, as a container has over its image.

       overlay --make STORE FOLDER... -- PATH...   mounts an overlay on each folder, with its changes
                                                   in STORE, and leaves each PATH within them as it is
       overlay USERS MOUNTS PROGRAM ARGUMENT...    runs the program in the namespaces of these two files

   A FOLDER may also be a single file, which is copied at once.

   With --make, it prints a line when the mounts are there, and ends with its input. The namespaces
   last for as long as somebody keeps their files in /proc open. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

/* The exit code for a failure of this program, as with env(1). */
#define FAILED 125

static int must(int result, const char *what, const char *path) {
  if (result >= 0) return result;
  fprintf(stderr, "cannot %s%s: %s\n", what, path, strerror(errno));
  _exit(FAILED);
}

static int handle_of(const char *path) { return must(open(path, O_PATH | O_CLOEXEC), "open ", path); }

/* Maps an id to itself, or with -1 gives up the right to change groups, which the kernel demands. */
static void map(const char *path, int id) {
  int file = must(open(path, O_WRONLY | O_CLOEXEC), "open ", path);
  must(id < 0 ? dprintf(file, "deny") : dprintf(file, "%d %d 1", id, id), "write ", path);
  close(file);
}

/* Only root may mount. Any other user may do so in a user namespace, and keeps their ids there. */
static void make_namespaces(void) {
  uid_t user = geteuid();
  gid_t group = getegid();
  must(unshare(CLONE_NEWNS | (user == 0 ? 0 : CLONE_NEWUSER)), "make a namespace", "");
  if (user != 0) {
    map("/proc/self/setgroups", -1);
    map("/proc/self/uid_map", user);
    map("/proc/self/gid_map", group);
  }
  must(mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL), "make a namespace", "");
}

static void mount_copy(const char *file, const char *copy, mode_t mode) {
  int from = must(open(file, O_RDONLY | O_CLOEXEC), "open ", file);
  int to = must(open(copy, O_WRONLY | O_CREAT | O_CLOEXEC, mode), "make a copy of ", file);
  while (must(sendfile(to, from, NULL, 1 << 30), "make a copy of ", file) > 0) continue;
  close(from);
  close(to);
  must(mount(copy, file, NULL, MS_BIND, NULL), "mount a copy on ", file);
}

/* The layers are named by descriptors and numbers, since a path may have a comma or a colon. */
static void mount_overlay(const char *folder, int original, int number) {
  char changes[32], work[32], options[256];
  snprintf(changes, sizeof changes, "changes-%d", number);
  snprintf(work, sizeof work, "work-%d", number);
  struct stat state;
  must(fstat(original, &state), "open ", folder);
  if (S_ISREG(state.st_mode)) return mount_copy(folder, changes, state.st_mode & 0777);
  must(mkdir(changes, 0700) | mkdir(work, 0700), "make a copy of ", folder);
  /* The overlay's root shows the owner and the mode of the upper layer. */
  if (geteuid() == 0) must(chown(changes, state.st_uid, state.st_gid), "make a copy of ", folder);
  must(chmod(changes, (state.st_mode & 07777) | 0700), "make a copy of ", folder);
  snprintf(options, sizeof options, "lowerdir=/proc/self/fd/%d,upperdir=%s,workdir=%s,%s", original,
           changes, work, geteuid() == 0 ? "redirect_dir=on" : "userxattr");
  must(mount("overlay", folder, "overlay", 0, options), "mount an overlay on ", folder);
}

static int make(const char *store, int count, char **paths) {
  make_namespaces();
  /* An overlay cannot keep its changes in another one, which is what /tmp is in a container. */
  struct statfs system;
  must(statfs(store, &system), "open ", store);
  if (system.f_type == OVERLAYFS_SUPER_MAGIC) must(mount("tmpfs", store, "tmpfs", 0, NULL), "mount ", store);
  must(chdir(store), "open ", store);
  /* Each is opened before a mount can hide it. */
  int originals[count];
  for (int at = 0; at < count; at++) originals[at] = strcmp(paths[at], "--") ? handle_of(paths[at]) : -1;
  int at = 0;
  for (; at < count && originals[at] >= 0; at++) mount_overlay(paths[at], originals[at], at);
  while (++at < count) {
    char original[32];
    snprintf(original, sizeof original, "/proc/self/fd/%d", originals[at]);
    must(mount(original, paths[at], NULL, MS_BIND | MS_REC, NULL), "mount ", paths[at]);
  }
  char end;
  return write(STDOUT_FILENO, "\n", 1) == 1 && read(STDIN_FILENO, &end, 1) == 0 ? 0 : FAILED;
}

int main(int count, char **words) {
  if (count < 4) return FAILED;
  if (strcmp(words[1], "--make") == 0) return make(words[2], count - 3, words + 3);
  char folder[PATH_MAX];
  must(getcwd(folder, sizeof folder) ? 0 : -1, "find the working folder", "");
  int users = must(open(words[1], O_RDONLY | O_CLOEXEC), "open ", words[1]);
  int mounts = must(open(words[2], O_RDONLY | O_CLOEXEC), "open ", words[2]);
  if (geteuid() != 0) must(setns(users, CLONE_NEWUSER), "enter ", words[1]);
  must(setns(mounts, CLONE_NEWNS), "enter ", words[2]);
  must(chdir(folder), "enter ", folder);
  must(execvp(words[3], words + 3), "start ", words[3]);
}
