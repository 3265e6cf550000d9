#ifndef P2PNODE_AES_CBC_H
#define P2PNODE_AES_CBC_H

#include <stdbool.h>
#include <stddef.h>

/* OpenSSL's AES-256 in CBC mode, which libsodium lacks. The key has 32 bytes, the IV has 16, and `count` is a multiple
 * of 16. */
void node_aes256_cbc(
    bool encrypts, const unsigned char *key, const unsigned char *iv, const unsigned char *input, unsigned char *output,
    size_t count);

#endif
