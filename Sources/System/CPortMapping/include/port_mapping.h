#ifndef P2PNODE_PORT_MAPPING_H
#define P2PNODE_PORT_MAPPING_H

#include <stdint.h>

/* Each function asks the router to forward a TCP port to this machine. `external` is the port to ask for, and becomes
 * another one if a neighbour has it. A lifetime of 0 removes the mapping.
 * They block for a few seconds at most if no router answers, and return NULL or a static text that says why not. */

/* The gateway's IPv4 address is in network byte order. */
const char *map_port_by_natpmp(uint32_t gateway, uint16_t port, uint16_t *external, uint32_t seconds);

const char *map_port_by_upnp(uint16_t port, uint16_t *external, uint32_t seconds);

#endif
