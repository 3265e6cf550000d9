#include "aes_cbc.h"

/* The EVP interface would link most of the library, which is linked statically. */
#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/aes.h>
#include <string.h>

void node_aes256_cbc(
    bool encrypts, const unsigned char *key, const unsigned char *iv, const unsigned char *input, unsigned char *output,
    size_t count) {
  AES_KEY schedule;
  unsigned char chained[AES_BLOCK_SIZE];
  memcpy(chained, iv, sizeof chained);
  if (encrypts) {
    AES_set_encrypt_key(key, 256, &schedule);
  } else {
    AES_set_decrypt_key(key, 256, &schedule);
  }
  AES_cbc_encrypt(input, output, count, &schedule, chained, encrypts ? AES_ENCRYPT : AES_DECRYPT);
  explicit_bzero(&schedule, sizeof schedule);
}
