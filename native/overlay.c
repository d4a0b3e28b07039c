/* Gives the user's commands a view of this machine in which every change to a file goes to a copy.
   It consists of overlay file systems in a mount namespace, as a container has over its image.

       overlay --make STORE                         makes the namespaces, and enters the folder STORE
       overlay USERS MOUNTS --mount STORE STEP...   builds the view in the namespaces of these two files
       overlay USERS MOUNTS OURS PROGRAM ARGUMENT...   runs the program in that view

   A step is a letter and a path, as in `c/home/ann`, and is mounted over the earlier ones:

       c   an overlay, whose changes go to STORE/changes-N for the Nth step. If the file system
           allows none, the path is read-only.
       C   the same, but without an overlay this program fails
       r   the real files, read-only
       w   the real files

   OURS is a glob(7) pattern for the test's temporary folders, which the program sees as they are.

   The first two forms print a line when they are done, and end with their input. The namespaces
   last for as long as somebody keeps their files in /proc open. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <linux/magic.h>
#include <linux/mount.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

/* The exit code for a failure of this program, as with env(1). */
#define FAILED 125

static int must(int result, const char *what, const char *path) {
  if (result >= 0) return result;
  fprintf(stderr, "cannot %s%s: %s\n", what, path, strerror(errno));
  _exit(FAILED);
}

static int report_and_wait(void) {
  char end;
  return write(STDOUT_FILENO, "\n", 1) == 1 && read(STDIN_FILENO, &end, 1) == 0 ? 0 : FAILED;
}

/* Maps an id to itself, or with -1 gives up the right to change groups, which the kernel demands. */
static void map(const char *path, int id) {
  int file = must(open(path, O_WRONLY | O_CLOEXEC), "open ", path);
  must(id < 0 ? dprintf(file, "deny") : dprintf(file, "%d %d 1", id, id), "write ", path);
  close(file);
}

/* Only root may mount. Any other user may do so in a user namespace, and keeps their ids there. */
static int make(const char *store) {
  uid_t user = geteuid();
  gid_t group = getegid();
  must(unshare(CLONE_NEWNS | (user == 0 ? 0 : CLONE_NEWUSER)), "make a namespace", "");
  if (user != 0) {
    map("/proc/self/setgroups", -1);
    map("/proc/self/uid_map", user);
    map("/proc/self/gid_map", group);
  }
  must(syscall(SYS_mount, NULL, "/", NULL, MS_REC | MS_SLAVE, NULL), "make a namespace", "");
  /* An overlay cannot keep its changes in another one, which is what /tmp is in a container. */
  struct statfs system;
  must(statfs(store, &system), "open ", store);
  if (system.f_type == OVERLAYFS_SUPER_MAGIC) must(syscall(SYS_mount, "tmpfs", store, "tmpfs", 0, NULL), "mount ", store);
  must(chdir(store), "open ", store);
  return report_and_wait();
}

/* This and the next two functions return a mount that is attached nowhere yet, or -1. */
static int real_files(const char *path) {
  return syscall(SYS_open_tree, AT_FDCWD, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE | AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT);
}

static int read_only(const char *path) {
  struct mount_attr change = {.attr_set = MOUNT_ATTR_RDONLY};
  int tree = real_files(path);
  if (tree >= 0) must(syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH | AT_RECURSIVE, &change, sizeof change), "protect ", path);
  return tree;
}

static int set(int context, const char *option, const char *format, int number) {
  char value[32];
  snprintf(value, sizeof value, format, number);
  return syscall(SYS_fsconfig, context, FSCONFIG_SET_STRING, option, value, 0);
}

/* The layers are named by descriptors and numbers, since a path may have a comma or a colon. */
static int overlay(const char *folder, int number) {
  int original = open(folder, O_PATH | O_DIRECTORY | O_CLOEXEC);
  int context = syscall(SYS_fsopen, "overlay", FSOPEN_CLOEXEC);
  int has_failed =
      original < 0 || context < 0 || set(context, "lowerdir", "/proc/self/fd/%d", original) ||
      set(context, "upperdir", "changes-%d", number) || set(context, "workdir", "work-%d", number) ||
      /* Otherwise the end of each overlay would wait until the whole disk is written. */
      syscall(SYS_fsconfig, context, FSCONFIG_SET_FLAG, "volatile", NULL, 0) ||
      (geteuid() == 0 ? syscall(SYS_fsconfig, context, FSCONFIG_SET_STRING, "redirect_dir", "on", 0)
                      : syscall(SYS_fsconfig, context, FSCONFIG_SET_FLAG, "userxattr", NULL, 0)) ||
      syscall(SYS_fsconfig, context, FSCONFIG_CMD_CREATE, NULL, NULL, 0);
  int result = has_failed ? -1 : syscall(SYS_fsmount, context, FSMOUNT_CLOEXEC, 0);
  int error = errno;
  close(original);
  close(context);
  errno = error;
  return result;
}

static int attach(int tree, const char *path) {
  return syscall(SYS_move_mount, tree, "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH);
}

static int mount_for(const char *step, int number) {
  const char *path = step + 1;
  if (*step == 'w') return real_files(path);
  int copy = *step == 'r' ? -1 : overlay(path, number);
  if (*step == 'C') must(copy, "mount an overlay on ", path);
  return copy >= 0 ? copy : read_only(path);
}

/* A path is left out if it has vanished or cannot be entered, but never for lack of resources. */
static int check(int result, const char *step) {
  int is_exhausted = errno == EMFILE || errno == ENFILE || errno == ENOMEM || errno == ENOSPC;
  return is_exhausted || *step == 'C' ? must(result, "mount ", step + 1) : result;
}

/* The first step is for "/". All mounts are made before one of them can hide the real files. */
static int build_view(const char *store, int count, char **steps) {
  must(chdir(store), "open ", store);
  int mounts[count];
  for (int at = 0; at < count; at++) mounts[at] = check(mount_for(steps[at], at), steps[at]);
  must(attach(must(mounts[0], "mount ", "/"), "/"), "mount ", "/");
  /* A process keeps its root below a later mount. Whoever enters the namespace gets the new one. */
  must(fchdir(mounts[0]) | chroot("."), "enter ", "/");
  for (int at = 1; at < count; at++) {
    if (mounts[at] >= 0) check(attach(mounts[at], steps[at] + 1), steps[at]);
  }
  return report_and_wait();
}

/* Runs make and remove their folders all the time, so each program gets those of its own start. */
static void enter_with(int mounts, const char *pattern) {
  glob_t ours = {0};
  glob(pattern, GLOB_NOSORT, NULL, &ours);
  /* An ordinary user may take mounts only from a namespace of their own. */
  if (geteuid() != 0) must(unshare(CLONE_NEWNS), "make a namespace", "");
  int folders[ours.gl_pathc + 1];
  for (size_t at = 0; at < ours.gl_pathc; at++) folders[at] = real_files(ours.gl_pathv[at]);
  must(setns(mounts, CLONE_NEWNS), "enter ", "the copy");
  must(unshare(CLONE_NEWNS), "make a namespace", "");
  for (size_t at = 0; at < ours.gl_pathc; at++) attach(folders[at], ours.gl_pathv[at]);
}

int main(int count, char **words) {
  if (count == 3 && strcmp(words[1], "--make") == 0) return make(words[2]);
  if (count < 5) return FAILED;
  char folder[PATH_MAX];
  must(getcwd(folder, sizeof folder) ? 0 : -1, "find the working folder", "");
  int users = must(open(words[1], O_RDONLY | O_CLOEXEC), "open ", words[1]);
  int mounts = must(open(words[2], O_RDONLY | O_CLOEXEC), "open ", words[2]);
  if (geteuid() != 0) must(setns(users, CLONE_NEWUSER), "enter ", words[1]);
  if (strcmp(words[3], "--mount") == 0) {
    must(setns(mounts, CLONE_NEWNS), "enter ", "the copy");
    return build_view(words[4], count - 5, words + 5);
  }
  enter_with(mounts, words[3]);
  must(chdir(folder), "enter ", folder);
  must(execvp(words[4], words + 4), "start ", words[4]);
}
