#include <secp256k1.h>
#include <secp256k1_recovery.h>

/* Versions before 0.2 need both flags, and later ones ignore them. */
static inline secp256k1_context *node_secp256k1_context(void) {
  return secp256k1_context_create(SECP256K1_CONTEXT_SIGN | SECP256K1_CONTEXT_VERIFY);
}

static const unsigned int node_secp256k1_uncompressed = SECP256K1_EC_UNCOMPRESSED;
