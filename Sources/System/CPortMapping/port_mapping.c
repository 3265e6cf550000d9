#include "port_mapping.h"

/* First, because miniupnpc 2.3.3 uses size_t without including it. */
#include <stddef.h>

#include <miniupnpc/miniupnpc.h>
#include <miniupnpc/upnpcommands.h>
#include <miniupnpc/upnperrors.h>
#include <natpmp.h>
#include <poll.h>
#include <stdio.h>

enum {
  /* The library would repeat a request for two minutes. */
  NATPMP_POLLS = 8,
  NATPMP_POLL_MILLISECONDS = 250,
  DISCOVERY_MILLISECONDS = 2000,
  DISCOVERY_HOPS = 2,
  CONNECTED_GATEWAY = 1,
  CONFLICT_IN_MAPPING_ENTRY = 718,
  ONLY_PERMANENT_LEASES_SUPPORTED = 725,
  MOST_NEIGHBOURS = 32,
};

static const char no_answer[] = "no answer";

const char *map_port_by_natpmp(uint32_t gateway, uint16_t port, uint16_t *external, uint32_t seconds) {
  natpmp_t client;
  if (initnatpmp(&client, 1, gateway) < 0) {
    closenatpmp(&client);
    return no_answer;
  }
  natpmpresp_t response;
  int result = sendnewportmappingrequest(&client, NATPMP_PROTOCOL_TCP, port, seconds == 0 ? 0 : *external, seconds);
  if (result >= 0) result = NATPMP_TRYAGAIN;
  for (int turn = 0; turn < NATPMP_POLLS && result == NATPMP_TRYAGAIN; turn++) {
    struct pollfd readable = {.fd = client.s, .events = POLLIN};
    poll(&readable, 1, NATPMP_POLL_MILLISECONDS);
    result = readnatpmpresponseorretry(&client, &response);
  }
  closenatpmp(&client);

  if (result == NATPMP_TRYAGAIN || result == NATPMP_ERR_NOGATEWAYSUPPORT) return no_answer;
  if (result < 0) return "refused";
  *external = response.pnu.newportmapping.mappedpublicport;
  return NULL;
}

static int request_mapping(
    const char *url, const char *service, uint16_t port, uint16_t external, const char *host, uint32_t seconds) {
  char inside[8], outside[8], lifetime[16];
  snprintf(inside, sizeof inside, "%u", port);
  snprintf(outside, sizeof outside, "%u", external);
  snprintf(lifetime, sizeof lifetime, "%u", seconds);
  if (seconds == 0) return UPNP_DeletePortMapping(url, service, outside, "TCP", NULL);
  int result = UPNP_AddPortMapping(url, service, outside, inside, host, "p2pnode", "TCP", NULL, lifetime);
  if (result != ONLY_PERMANENT_LEASES_SUPPORTED) return result;
  return UPNP_AddPortMapping(url, service, outside, inside, host, "p2pnode", "TCP", NULL, "0");
}

static const char *change_mapping(
    const char *url, const char *service, uint16_t port, uint16_t *external, const char *host, uint32_t seconds) {
  int result = request_mapping(url, service, port, *external, host, seconds);
  for (int turn = 0; turn < MOST_NEIGHBOURS && result == CONFLICT_IN_MAPPING_ENTRY && *external < UINT16_MAX; turn++) {
    *external += 1;
    result = request_mapping(url, service, port, *external, host, seconds);
  }
  if (result == UPNPCOMMAND_SUCCESS) return NULL;
  const char *reason = strupnperror(result);
  return reason == NULL ? "refused" : reason;
}

const char *map_port_by_upnp(uint16_t port, uint16_t *external, uint32_t seconds) {
  struct UPNPDev *devices = upnpDiscover(DISCOVERY_MILLISECONDS, NULL, NULL, UPNP_LOCAL_PORT_ANY, 0, DISCOVERY_HOPS, NULL);
  struct UPNPUrls urls = {0};
  struct IGDdatas gateway;
  char host[64] = "";
#if MINIUPNPC_API_VERSION >= 18
  int found = UPNP_GetValidIGD(devices, &urls, &gateway, host, sizeof host, NULL, 0);
#else
  int found = UPNP_GetValidIGD(devices, &urls, &gateway, host, sizeof host);
#endif
  freeUPNPDevlist(devices);
  if (found <= 0) return no_answer;

  const char *problem = found == CONNECTED_GATEWAY
                            ? change_mapping(urls.controlURL, gateway.first.servicetype, port, external, host, seconds)
                            : "no router with a public address";
  FreeUPNPUrls(&urls);
  return problem;
}
