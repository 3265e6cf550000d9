#ifndef P2PNODE_PARTITION_H
#define P2PNODE_PARTITION_H

// Cuts a process off from some TCP ports, without root. Preload the library (LD_PRELOAD), and name a file in
// `TESTNET_CUT_PORTS`. A port is cut off if the byte at its offset in that file is not zero.
//
// A connection to such a port fails, and one that is open is shut down as soon as the file changes. Every connection has
// one side that dialled, so it is enough that each node is cut off from the ports on which the others listen.

#endif
