#include "http.h"

#define CURL_DISABLE_TYPECHECK
#include <curl/curl.h>
#include <dlfcn.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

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
  const char *(*describe)(CURLcode);
  void (*cleanup)(CURL *);
  /* NULL unless the library is loaded. */
  struct curl_slist *headers;
} curl;

static void load_curl(void) {
  void *library = dlopen("libcurl.so.4", RTLD_NOW | RTLD_LOCAL);
  if (library == NULL) return;
  CURLcode (*start)(long) = dlsym(library, "curl_global_init");
  struct curl_slist *(*append)(struct curl_slist *, const char *) = dlsym(library, "curl_slist_append");
  curl.init = dlsym(library, "curl_easy_init");
  curl.set = dlsym(library, "curl_easy_setopt");
  curl.perform = dlsym(library, "curl_easy_perform");
  curl.get = dlsym(library, "curl_easy_getinfo");
  curl.describe = dlsym(library, "curl_easy_strerror");
  curl.cleanup = dlsym(library, "curl_easy_cleanup");
  bool is_complete = start && append && curl.init && curl.set && curl.perform && curl.get && curl.describe && curl.cleanup;
  if (!is_complete || start(CURL_GLOBAL_DEFAULT) != CURLE_OK) return;
  /* The empty header keeps libcurl from waiting for "100 Continue" before a large request. */
  curl.headers = append(append(NULL, "Content-Type: application/json"), "Expect:");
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

void http_close(http_session *session) {
  curl.cleanup(session->handle);
  free(session->answer);
  free(session);
}
