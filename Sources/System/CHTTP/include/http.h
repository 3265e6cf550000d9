#ifndef P2PNODE_HTTP_H
#define P2PNODE_HTTP_H

#include <stdbool.h>
#include <stddef.h>

/* HTTP and HTTPS through the system's libcurl. The library is loaded on first use: it brings some thirty others with it,
 * which every command would otherwise load and every lease's container would need. */

/* A connection that is kept open between requests. One thread at a time may use it. */
typedef struct http_session http_session;

/* Returns NULL if libcurl cannot be loaded. With `direct`, the environment's proxy settings are ignored. */
http_session *http_open(const char *url, long timeout_seconds, size_t maximum_bytes, bool direct);

/* Posts JSON, or with NULL gets the URL. Returns NULL, or else why there is no answer; the text never contains the URL.
 * The answer is valid until the session's next request. */
const char *http_request(http_session *session, const char *json, long *status, const char **answer, size_t *count);

/* Gets the URL with these header lines, of which the second may be NULL. The answer begins with its own headers. */
const char *http_get_whole(http_session *session, const char *accept, const char *authorization, long *status,
                           const char **answer, size_t *count);

/* Connects to the URL's server, with TLS for https, and sends no request. Besides the system's folder of authorities, it
 * trusts the file in SSL_CERT_FILE, as OpenSSL does. Returns NULL, or else why there is no connection. */
const char *http_connect(http_session *session);

/* After http_connect, copies bytes between the server and a blocking socket, and returns when either has closed. */
void http_forward(http_session *session, int client);

void http_close(http_session *session);

#endif
