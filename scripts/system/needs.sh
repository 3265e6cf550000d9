# shellcheck shell=bash
# What each task needs of the system, for scripts/setup. Each `missing_` function prints package names, one on a line.
# Those that a build needs have this system's names, and the others have Debian's.

package_manager=$(basename "$(type -P apt-get dnf pacman | head -n 1)")

is_root() { [ "$(id -u)" -eq 0 ]; }

# The programs of sbin are not on everybody's path.
has() { command -v "$1" > /dev/null || [ -x "/usr/sbin/$1" ]; }

# program NAME [PACKAGE]
program() { has "$1" || echo "${2-$1}"; }

# path PATTERN PACKAGE
path() { compgen -G "$1" > /dev/null || echo "$2"; }

# package DEBIAN FEDORA ARCH
package() {
  case $package_manager in
    dnf) echo "$2" ;;
    pacman) echo "$3" ;;
    *) echo "$1" ;;
  esac
}

# header NAME DEBIAN FEDORA ARCH
header() {
  local folder
  for folder in /usr/include /usr/include/*-linux-* /usr/local/include; do
    [ ! -e "$folder/$1" ] || return 0
  done
  package "${@:2}"
}

# Swift links to these, and to some that the build needs anyway.
swift_libraries() {
  package libncurses6 ncurses-libs ncurses
  echo libxml2
}

missing_for_build() {
  program git
  # Swift's linker needs its start files.
  program gcc
  # Swift for Debian and Ubuntu links with gold, which their latest releases package separately.
  if [ "$package_manager" = apt-get ]; then program ld.gold binutils-gold; fi
  header stdlib.h libc6-dev glibc-devel glibc
  header sodium.h libsodium-dev libsodium-devel libsodium
  header secp256k1_schnorrsig.h libsecp256k1-dev libsecp256k1-devel libsecp256k1
  header openssl/aes.h libssl-dev openssl-devel openssl
  header curl/curl.h libcurl4-openssl-dev libcurl-devel curl
  header sqlite3.h libsqlite3-dev sqlite-devel sqlite
  header histedit.h libedit-dev libedit-devel libedit
  header qrencode.h libqrencode-dev qrencode-devel qrencode
  header miniupnpc/miniupnpc.h libminiupnpc-dev miniupnpc-devel miniupnpc
  header natpmp.h libnatpmp-dev libnatpmp-devel libnatpmp
  has pkg-config || package pkg-config pkgconf-pkg-config pkgconf
}

# scripts/build has the compiler use it.
missing_allocator() { path '/usr/lib/*/libmimalloc.so.*' libmimalloc-dev; }

missing_python() { has python3 || package python3 python3 python; }

missing_venv() { python3 -c 'import venv, ensurepip' 2> /dev/null || package python3-venv python3-pip python; }

missing_ssh() {
  program ssh openssh-client
  program rsync
}

# What runs a lease's container and lets its renter in.
missing_for_containers() {
  missing_ssh
  program podman
  path '/usr/lib*/podman/netavark' netavark
  # The runtime that podman would bring refuses some machines' control groups.
  program runc
  # Podman's networks, what the worker and the partition test close of networks, and the leases' disks.
  program iptables
  program nft nftables
  program losetup mount
  program mkfs.ext4 e2fsprogs
  program dropbear dropbear-bin
  program dtach
  compgen -G '/usr/lib64/libnss_wrapper.so' > /dev/null || path '/usr/lib/*/libnss_wrapper.so' libnss-wrapper
  path '/usr/lib*/openssh/sftp-server' openssh-sftp-server
}

missing_for_tests() {
  missing_venv
  missing_ssh
  program curl
  # A stranger's way to verify a receipt, which a test follows. The first python3 on the path need not be the one that
  # the system's packages are for.
  python3 -c 'import nacl' 2> /dev/null || /usr/bin/python3 -c 'import nacl' 2> /dev/null || echo python3-nacl
  # The terminal on which the console is tested, and the browser in which the dashboard is.
  program tmux
  path "${P2PNODE_CHROMIUM:-/usr/bin/chromium-headless-shell}" chromium-headless-shell
  # Copies the buckets of jobs.
  program rclone
  # Reads the QR code of a payment, as a phone would.
  program zbarimg zbar-tools
  # For scripts/generate-proto --check.
  program protoc protobuf-compiler
  # `ip` makes the hosts of network tests, and `ss` says how much an idle node's connections have carried.
  program ss iproute2
  # `make regressions` counts instructions under it.
  path /usr/include/valgrind/callgrind.h valgrind
  # Only root runs the tests with containers and network namespaces.
  is_root || return 0
  missing_for_containers
  # Runs on the routers between their hosts.
  program miniupnpd miniupnpd-nftables
  # The proxy in front of a team's node.
  program nginx
  # The other engine, a sandbox, and OpenCL on the processor in the place of a GPU's.
  program dockerd docker.io
  program runsc
  program pgrep procps
  path /etc/OpenCL/vendors/pocl.icd pocl-opencl-icd
  path '/usr/lib/*/libOpenCL.so.1' ocl-icd-libopencl1
}

missing_for_benchmarks() {
  missing_venv
  path "${P2PNODE_CHROMIUM:-/usr/bin/chromium-headless-shell}" chromium-headless-shell
  # The floor of the benchmark of services, which runs only as root.
  if is_root; then program haproxy; fi
  # The rival, and the libraries of the script that compares with it.
  [ "$package_manager" = apt-get ] || return 0
  program etcd etcd-server
  local module
  for module in aiohttp etcd3 nacl; do
    /usr/bin/python3 -I -c "import $module" 2> /dev/null || echo "python3-$module"
  done
}

missing_for_package() {
  local module
  missing_python
  program dh_builddeb debhelper
  # The release links its archive.
  program g++
  for module in build setuptools wheel; do
    /usr/bin/python3 -I -c "import $module" 2> /dev/null || echo "python3-$module"
  done
}

missing_for_test_package() {
  missing_for_package
  program lintian
  program strace
  program ip iproute2
  program mmdebstrap
  /usr/bin/python3 -c 'import pip' 2> /dev/null || echo python3-pip
}

missing_for_systemd() {
  missing_for_package
  program mmdebstrap
  program qemu-system-x86_64 qemu-system-x86
  program mke2fs e2fsprogs
  program podman
}

missing_for_docker() {
  missing_venv
  program mmdebstrap
  program dockerd docker.io
  program docker-compose
  program tmux
  program curl
  program ip iproute2
}
