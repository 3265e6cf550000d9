#include <secp256k1.h>
#include <secp256k1_ecdh.h>
#include <secp256k1_recovery.h>
#include <secp256k1_schnorrsig.h>
#include <string.h>

/* Versions before 0.2 need both flags, and later ones ignore them. */
static inline secp256k1_context *node_secp256k1_context(void) {
  return secp256k1_context_create(SECP256K1_CONTEXT_SIGN | SECP256K1_CONTEXT_VERIFY);
}

static const unsigned int node_secp256k1_uncompressed = SECP256K1_EC_UNCOMPRESSED;

static inline int node_secp256k1_copy_x(unsigned char *out, const unsigned char *x, const unsigned char *y, void *data) {
  memcpy(out, x, 32);
  return 1;
}

/* ECDH as Nostr defines it: the shared point's x coordinate, which is not hashed. */
static inline int node_secp256k1_shared_x(
    const secp256k1_context *context, unsigned char *out, const secp256k1_pubkey *other, const unsigned char *secret) {
  return secp256k1_ecdh(context, out, other, secret, node_secp256k1_copy_x, NULL);
}
