#ifndef P2PNODE_VERSION_H
#define P2PNODE_VERSION_H

/// The commit that the program was built from, or `development` in a developer's build.
const char *p2pnode_commit(void);

#endif
