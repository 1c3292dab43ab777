/* Records a reading through the Redis protocol on a Unix socket, without any library.
 * Usage: redis_socket SOCKET */
#define _POSIX_C_SOURCE 200809L

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static FILE *requests, *replies;

static void fail(const char *message) {
  fprintf(stderr, "%s\n", message);
  exit(1);
}

/* Sends a command whose words end with NULL. Returns its reply, which must be one short value. */
static const char *call(const char *const words[]) {
  static char reply[256];
  int count = 0;
  while (words[count]) count++;
  fprintf(requests, "*%d\r\n", count);
  for (int i = 0; i < count; i++) fprintf(requests, "$%zu\r\n%s\r\n", strlen(words[i]), words[i]);
  if (fflush(requests) || !fgets(reply, sizeof reply, replies)) fail("the connection was closed");
  reply[strcspn(reply, "\r")] = '\0';
  if (reply[0] == '-') fail(reply + 1);
  if (reply[0] != '$') return reply + 1;

  long length = atol(reply + 1);
  if (length < 0) return "(nil)";
  if (length > (long) sizeof reply - 2 || !fread(reply, length + 2, 1, replies)) {
    fail("the value is too long or incomplete");
  }
  reply[length] = '\0';
  return reply;
}

int main(int argc, char *argv[]) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (argc != 2 || strlen(argv[1]) >= sizeof address.sun_path) fail("usage: redis_socket SOCKET");
  strcpy(address.sun_path, argv[1]);
  int server = socket(AF_UNIX, SOCK_STREAM, 0);
  if (server < 0 || connect(server, (struct sockaddr *) &address, sizeof address) < 0 ||
      !(replies = fdopen(server, "r")) || !(requests = fdopen(dup(server), "w"))) {
    perror(argv[1]);
    return 1;
  }

  const char *password = getenv("VARVE_PASSWORD");
  if (password && *password) call((const char *[]) {"AUTH", password, NULL});
  call((const char *[]) {"HSET", "battery", "volts", "11.8", NULL}); /* durable on return */
  printf("volts: %s\n", call((const char *[]) {"HGET", "battery", "volts", NULL}));
  return 0;
}
