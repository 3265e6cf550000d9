# shellcheck shell=bash
# Installing with apt, for scripts/setup.

# The packages that this system does not have. Without this list, each `make test` would ask for root to look again.
apt_unavailable_list=.build/unavailable-packages
apt_longest_wait_seconds=1800
apt_lists=unknown

as_root() {
  if is_root; then "$@"; else sudo "$@"; fi
}

# Unattended upgrades hold apt's locks on a new machine. apt's own timeout covers neither its lists nor its downloads.
apt_get() {
  local output deadline=$((SECONDS + apt_longest_wait_seconds)) has_waited=false
  # Nobody would see a question, so dpkg keeps any configuration file that was changed here.
  local options=(-qq -o Dpkg::Options::=--force-confold)
  # With SYSTEMD_OFFLINE, systemctl ignores a package's request to start its service.
  local variables=(LC_ALL=C DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1)
  until output=$(as_root env "${variables[@]}" apt-get "${options[@]}" "$@" 2>&1); do
    if [[ $output != *'Could not get lock'* ]] || ((SECONDS > deadline)); then
      echo "$output" >&2
      return 1
    fi
    $has_waited || echo 'setup: another program is using apt; waiting up to 30 minutes for it to finish' >&2
    has_waited=true
    sleep 3
  done
}

apt_is_updated() { [ "$apt_lists" = updated ]; }

# The lists of a new machine are empty or old. This tries once, and fails without root.
apt_update() {
  if [ "$apt_lists" = unknown ]; then
    apt_lists=unreachable
    is_root || has sudo || return 1
    is_root || echo 'setup: some system packages are missing. Installing them needs root, so apt-get runs through sudo.' >&2
    if apt_get update; then apt_lists=updated; fi
  fi
  apt_is_updated
}

apt_has_candidate() { [[ $(LC_ALL=C apt-cache policy "$1") == *'Candidate: '[0-9]* ]]; }

apt_note_unavailable() {
  mkdir -p "$(dirname "$apt_unavailable_list")"
  echo "$1" >> "$apt_unavailable_list"
}

apt_is_unavailable() { grep -qsxF "$1" "$apt_unavailable_list"; }

# Prints the installed development packages that installing these packages would upgrade.
apt_headers_upgraded_by() {
  local known=()
  mapfile -t known < <(LC_ALL=C apt-cache policy "$@" | awk '/^[^ ]/ { name = $1 } /Candidate: [0-9]/ { print name }')
  apt-get --simulate --no-install-recommends install "${known[@]%:}" 2> /dev/null \
    | sed -n 's/^Inst \([^ ]*-dev\) \[.*/\1/p' || true
}

enabled_units() { find /etc/systemd/system/*.wants -type l -printf '%f\n' 2> /dev/null | sort -u || true; }

# Debian starts a package's services at once and at every boot. The tests start their own, so this prevents both.
apt_install() {
  local before status=0 units=()
  apt_update || return 1
  echo "setup: installing $*" >&2
  before=$(enabled_units)
  apt_get install --yes --no-install-recommends --no-remove "$@" || status=$?
  mapfile -t units < <(enabled_units | grep -vxF "$before")
  if [ ${#units[@]} -gt 0 ] && has systemctl; then as_root systemctl --quiet disable "${units[@]}" || status=$?; fi
  return "$status"
}
