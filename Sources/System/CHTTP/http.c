#include "http.h"

#define CURL_DISABLE_TYPECHECK
#include <curl/curl.h>
#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum {
  /* The most that one TLS record holds. */
  RECORD_BYTES = 16384,
  SEND_TIMEOUT_MILLISECONDS = 10000,
};

struct http_session {
  CURL *handle;
  char *answer;
  size_t count;
  size_t maximum_bytes;
};

static struct {
  CURL *(*init)(void);
  CURLcode (*set)(CURL *, CURLoption, ...);
  CURLcode (*perform)(CURL *);
  CURLcode (*get)(CURL *, CURLINFO, ...);
  CURLcode (*send)(CURL *, const void *, size_t, size_t *);
  CURLcode (*receive)(CURL *, void *, size_t, size_t *);
  const char *(*describe)(CURLcode);
  void (*cleanup)(CURL *);
  struct curl_slist *(*append)(struct curl_slist *, const char *);
  void (*free_list)(struct curl_slist *);
  /* NULL unless the library is loaded. */
  struct curl_slist *headers;
} curl;

static void load_curl(void) {
  void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
  if (library == NULL) return;
  CURLcode (*start)(long) = dlsym(library, "curl_global_init");
  curl.append = dlsym(library, "curl_slist_append");
  curl.free_list = dlsym(library, "curl_slist_free_all");
  curl.init = dlsym(library, "curl_easy_init");
  curl.set = dlsym(library, "curl_easy_setopt");
  curl.perform = dlsym(library, "curl_easy_perform");
  curl.get = dlsym(library, "curl_easy_getinfo");
  curl.send = dlsym(library, "curl_easy_send");
  curl.receive = dlsym(library, "curl_easy_recv");
  curl.describe = dlsym(library, "curl_easy_strerror");
  curl.cleanup = dlsym(library, "curl_easy_cleanup");
  bool is_complete = start && curl.append && curl.free_list && curl.init && curl.set && curl.perform && curl.get &&
                     curl.send && curl.receive && curl.describe && curl.cleanup;
  if (!is_complete || start(CURL_GLOBAL_DEFAULT) != CURLE_OK) return;
  /* The empty header keeps libcurl from waiting for "100 Continue" before a large request. */
  curl.headers = curl.append(curl.append(NULL, "Content-Type: application/json"), "Expect:");
}

/* Returning less than it was given makes libcurl end the request. */
static size_t receive(char *bytes, size_t size, size_t count, void *context) {
  http_session *session = context;
  size_t added = size * count;
  if (added == 0 || added > session->maximum_bytes - session->count) return 0;
  char *grown = realloc(session->answer, session->count + added);
  if (grown == NULL) return 0;
  memcpy(grown + session->count, bytes, added);
  session->answer = grown;
  session->count += added;
  return added;
}

http_session *http_open(const char *url, long timeout_seconds, size_t maximum_bytes, bool direct) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, load_curl);
  if (curl.headers == NULL) return NULL;
  http_session *session = calloc(1, sizeof *session);
  if (session == NULL) return NULL;
  session->maximum_bytes = maximum_bytes;
  session->handle = curl.init();
  if (session->handle == NULL) {
    free(session);
    return NULL;
  }
  curl.set(session->handle, CURLOPT_URL, url);
  curl.set(session->handle, CURLOPT_HTTPHEADER, curl.headers);
  curl.set(session->handle, CURLOPT_USERAGENT, "p2pnode");
  curl.set(session->handle, CURLOPT_TIMEOUT, timeout_seconds);
  curl.set(session->handle, CURLOPT_NOSIGNAL, 1L);
  curl.set(session->handle, CURLOPT_WRITEFUNCTION, receive);
  curl.set(session->handle, CURLOPT_WRITEDATA, session);
  if (direct) curl.set(session->handle, CURLOPT_PROXY, "");
  return session;
}

const char *http_request(http_session *session, const char *json, long *status, const char **answer, size_t *count) {
  session->count = 0;
  if (json == NULL) {
    curl.set(session->handle, CURLOPT_HTTPGET, 1L);
  } else {
    curl.set(session->handle, CURLOPT_POSTFIELDS, json);
  }
  CURLcode result = curl.perform(session->handle);
  if (result == CURLE_WRITE_ERROR) return "the answer is too long";
  if (result != CURLE_OK) return curl.describe(result);
  curl.get(session->handle, CURLINFO_RESPONSE_CODE, status);
  *answer = session->answer;
  *count = session->count;
  return NULL;
}

const char *http_get_whole(http_session *session, const char *accept, const char *authorization, long *status,
                           const char **answer, size_t *count) {
  struct curl_slist *headers = curl.append(NULL, accept);
  if (authorization != NULL) headers = curl.append(headers, authorization);
  curl.set(session->handle, CURLOPT_HTTPHEADER, headers);
  curl.set(session->handle, CURLOPT_HEADER, 1L);
  const char *problem = http_request(session, NULL, status, answer, count);
  curl.set(session->handle, CURLOPT_HTTPHEADER, curl.headers);
  curl.set(session->handle, CURLOPT_HEADER, 0L);
  curl.free_list(headers);
  return problem;
}

const char *http_connect(http_session *session) {
  curl.set(session->handle, CURLOPT_CONNECT_ONLY, 1L);
  curl.set(session->handle, CURLOPT_HTTPPROXYTUNNEL, 1L);
  /* Otherwise the TLS handshake would agree on HTTP/2. */
  curl.set(session->handle, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
  curl.set(session->handle, CURLOPT_SSLVERSION, (long)CURL_SSLVERSION_TLSv1_2);
  const char *authorities = getenv("SSL_CERT_FILE");
  if (authorities != NULL && *authorities != '\0') curl.set(session->handle, CURLOPT_CAINFO, authorities);
  CURLcode result = curl.perform(session->handle);
  return result == CURLE_OK ? NULL : curl.describe(result);
}

static bool send_to_server(http_session *session, curl_socket_t server, const char *bytes, size_t count) {
  while (count > 0) {
    size_t sent = 0;
    CURLcode result = curl.send(session->handle, bytes, count, &sent);
    if (result == CURLE_AGAIN) {
      struct pollfd room = {.fd = server, .events = POLLOUT};
      if (poll(&room, 1, SEND_TIMEOUT_MILLISECONDS) == 0) return false;
    } else if (result != CURLE_OK) {
      return false;
    }
    bytes += sent;
    count -= sent;
  }
  return true;
}

static bool send_to_client(int client, const char *bytes, size_t count) {
  while (count > 0) {
    ssize_t sent = send(client, bytes, count, MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent < 0) return false;
    bytes += sent;
    count -= (size_t)sent;
  }
  return true;
}

void http_forward(http_session *session, int client) {
  curl_socket_t server = CURL_SOCKET_BAD;
  if (curl.get(session->handle, CURLINFO_ACTIVESOCKET, &server) != CURLE_OK || server == CURL_SOCKET_BAD) return;
  char bytes[RECORD_BYTES];
  for (;;) {
    size_t received = 0;
    CURLcode result = curl.receive(session->handle, bytes, sizeof bytes, &received);
    /* Until libcurl has nothing left, it may hold bytes that no longer make its socket readable. */
    bool is_drained = result == CURLE_AGAIN;
    if (!is_drained && (result != CURLE_OK || received == 0 || !send_to_client(client, bytes, received))) return;

    struct pollfd ends[] = {{.fd = client, .events = POLLIN}, {.fd = server, .events = POLLIN}};
    if (poll(ends, 2, is_drained ? -1 : 0) < 0 && errno != EINTR) return;
    if (ends[0].revents == 0) continue;
    ssize_t count = recv(client, bytes, sizeof bytes, 0);
    if (count <= 0 || !send_to_server(session, server, bytes, (size_t)count)) return;
  }
}

void http_close(http_session *session) {
  curl.cleanup(session->handle);
  free(session->answer);
  free(session);
}
