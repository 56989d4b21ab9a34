// Prints a znode with the C client. support/secure-clients.ts describes the environment variables.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zookeeper.h>

constexpr int SESSION_TIMEOUT_MS = 30'000;
constexpr useconds_t POLL_INTERVAL_US = 10'000;

static zhandle_t *open_session(const char *server) {
  if (getenv("SASL_USER")) {
    zoo_sasl_params_t sasl = {
        .service = "zookeeper",
        .host = "zk-sasl-md5",
        .mechlist = "DIGEST-MD5",
        .callbacks = zoo_sasl_make_basic_callbacks(getenv("SASL_USER"), nullptr, getenv("SASL_PASSWORD_FILE")),
    };
    sasl_client_init(nullptr);
    return zookeeper_init_sasl(server, nullptr, SESSION_TIMEOUT_MS, nullptr, nullptr, 0, nullptr, &sasl);
  }
  if (getenv("TLS_CA")) {
    const char *key_store = getenv("TLS_KEY_STORE");
    char files[4096];
    snprintf(files, sizeof files, "%s,%s,%s", getenv("TLS_CA"), key_store, key_store);
    return zookeeper_init_ssl(server, files, nullptr, SESSION_TIMEOUT_MS, nullptr, nullptr, 0);
  }
  return zookeeper_init(server, nullptr, SESSION_TIMEOUT_MS, nullptr, nullptr, 0);
}

int main() {
  zhandle_t *client = open_session(getenv("SERVER"));
  const char *digest = getenv("DIGEST");
  if (digest) zoo_add_auth(client, "digest", digest, strlen(digest), nullptr, nullptr);
  // A request that waits for a SASL login never completes if the login fails.
  while (zoo_state(client) != ZOO_CONNECTED_STATE && !is_unrecoverable(client)) usleep(POLL_INTERVAL_US);
  char data[256];
  int length = sizeof data;
  int code = zoo_get(client, getenv("ZNODE"), 0, data, &length, nullptr);
  if (code == ZOK) printf("%.*s\n", length, data);
  else printf("error %d: %s\n", code, zerror(code));
  zookeeper_close(client);
  return code != ZOK;
}
