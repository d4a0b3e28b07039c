/* Makes TCP sockets ignore their peers, as if their host had vanished. Node.js cannot set the option
   for that, so it lends the sockets to this program, as the descriptors from 3 on.

       drop-packets on COUNT     the sockets drop every packet, and a listener every new connection
       drop-packets off COUNT    they accept packets again

   A socket with IP_MINTTL discards, without any reply, each packet whose time to live is lower
   (RFC 5082). Clients send 64, so the highest value discards all. Unlike a firewall, that needs no
   privileges. */
#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

enum { FIRST_SOCKET = 3, HIGHEST_TTL = 255, LONGEST_ACK_DELAY_MS = 250, HANDSHAKE_MS = 20 };

static void fail(const char *reason) {
  fputs(reason, stderr);
  exit(1);
}

static void demand_ttl(int fd, int ttl) {
  if (setsockopt(fd, IPPROTO_IP, IP_MINTTL, &ttl, sizeof ttl)) fail("this kernel lacks IP_MINTTL");
}

static int is_listener(int fd) {
  int listens = 0;
  socklen_t size = sizeof listens;
  return getsockopt(fd, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) == 0 && listens;
}

/* A sandbox may accept the option and ignore it, so we try a connection ourselves. */
static void drop_new_connections(int listener) {
  demand_ttl(listener, HIGHEST_TTL);
  struct sockaddr_in address;
  socklen_t size = sizeof address;
  struct pollfd probe = {.fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0), .events = POLLOUT};
  int is_ignored = getsockname(listener, (struct sockaddr *)&address, &size) == 0 &&
                   connect(probe.fd, (struct sockaddr *)&address, size) != 0 &&
                   errno == EINPROGRESS && poll(&probe, 1, HANDSHAKE_MS) == 0;
  if (!is_ignored) fail("this system answers a connection in spite of IP_MINTTL");
  close(probe.fd);
}

static void drop_packets(int connection) {
  /* If the acknowledgement of our last reply were dropped, the kernel would keep sending that reply,
     and the peer would take each copy for a sign of life. All sockets share this wait. */
  static int waited_ms = 0;
  int unacknowledged;
  while (ioctl(connection, TIOCOUTQ, &unacknowledged) == 0 && unacknowledged > 0 &&
         waited_ms++ < LONGEST_ACK_DELAY_MS)
    usleep(1000);
  demand_ttl(connection, HIGHEST_TTL);
  /* An orderly close could never finish, so the connection will end with a reset. */
  struct linger at_once = {.l_onoff = 1, .l_linger = 0};
  setsockopt(connection, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
}

int main(int argc, char **argv) {
  if (argc != 3) fail("usage: drop-packets on|off COUNT");
  int end = FIRST_SOCKET + atoi(argv[2]);
  for (int fd = FIRST_SOCKET; fd < end; fd++) {
    if (strcmp(argv[1], "off") == 0) demand_ttl(fd, 0);
    else if (is_listener(fd)) drop_new_connections(fd);
    else drop_packets(fd);
  }
  return 0;
}
