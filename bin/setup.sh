# Sourced by the other scripts here: installs what is missing, each thing once, and says so. Starts no service.
# shellcheck shell=bash

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
programs=${XDG_CACHE_HOME:-$HOME/.cache}/redlock-chaos/bin
consul_version=1.14.11
cd "$root"
export PATH="$PATH:$programs:/usr/sbin:/usr/local/go/bin"

say() { printf '==> %s\n' "$*" >&2; }

# Exit 4: the machine lacks what the run needs.
give_up() { printf 'redlock-chaos: %s\n' "$*" >&2; exit 4; }

has() { command -v "$1" >/dev/null 2>&1; }

# As the names of release files spell it.
architecture() { case $(uname -m) in x86_64) echo amd64 ;; aarch64) echo arm64 ;; *) uname -m ;; esac; }

# download URL FILE
download() { has curl && curl --fail --silent --location --connect-timeout 5 --max-time 120 --output "$2" "$1" 2>/dev/null; }

require_node() {
  has node && has npm || give_up 'Node.js with npm is needed. Install it from https://nodejs.org.'
  node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' ||
    give_up "Node.js 26 or newer is needed, and this is $(node --version)."
}

install_node_packages() {
  if [ node_modules/.package-lock.json -nt package-lock.json ]; then return; fi
  say 'Installing what the build needs (npm ci: 250 MB, a minute or more)'
  npm ci --no-audit --no-fund --loglevel=error --ignore-scripts >&2
  touch node_modules/.package-lock.json
}

# Builds if a source has changed since the last build.
build() {
  if [ -e dist/src/index.d.ts ] && [ -z "$(find bin src chaos packaging ./*.json vite*.config.ts docker-compose.yml -newer dist/src/index.d.ts -print -quit)" ]; then return; fi
  say 'Building'
  npm run --silent build >&2
}

redlock_chaos() { node dist/bin/redlock-chaos.js "$@"; }

engine_answers() {
  node --input-type=module -e "const { engineAnswers } = await import('$root/src/servers/runtime/docker/engine.ts'); process.exit((await engineAnswers()) ? 0 : 1)"
}

# Debian's packages start their service where an init system runs; a temporary policy-rc.d prevents that.
apt_install() {
  has apt-get || give_up "Install by hand: $* (this is not Debian or Ubuntu)."
  [ "$(id -u)" = 0 ] || give_up "Install by hand, as root: apt-get install $*"
  say "Installing $* (apt-get)"
  local policy=/usr/sbin/policy-rc.d made=
  if [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
    made=yes
  fi
  local status=0
  { { [ -n "${apt_lists:-}" ] || apt-get update -qq; } && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@"; } >/dev/null 2>&1 </dev/null || status=$?
  if [ -n "$made" ]; then rm -f "$policy"; fi
  apt_lists=fresh
  [ "$status" = 0 ] || give_up "apt-get install $* failed: run it by hand to see why."
}

# Prints the Debian packages that provide this, unless the machine has it.
missing_packages() {
  case $1 in
    redis) has redis-server || echo redis-server ;;
    etcd) has etcd || echo etcd-server ;;
    # Its programs are not on the PATH.
    postgresql) has postgres || ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || echo postgresql ;;
    java) has java || echo default-jre-headless ;;
    # The package `zookeeper` would add a service and its user.
    zookeeper) [ -e /usr/share/java/zookeeper.jar ] || echo libzookeeper-java ;;
    ip) has ip || echo iproute2 ;;
    dockerd) has dockerd || echo docker.io iptables ;;
    # For tests of an engine on another machine.
    sshd) { has sshd && has openssl; } || echo openssh-server openssl ;;
    # For tests of images that need a login.
    registry) has docker-registry || echo docker-registry ;;
    # For tests of completion.
    shells) { has zsh && has fish; } || echo zsh fish ;;
    *) has "$1" || echo "$1" ;;
  esac
}

# install_from_debian NAME...: one call of apt-get for all that is missing.
install_from_debian() {
  local name packages
  packages=$(for name in "$@"; do missing_packages "$name"; done)
  # shellcheck disable=SC2086
  [ -z "$packages" ] || apt_install $packages
}

install_redis() { install_from_debian redis; }

# As `redlock-chaos setup` does, which may not be built yet.
install_toxiproxy() {
  has toxiproxy-server ||
    node --input-type=module -e "
      const { fetchToxiproxy } = await import('$root/src/servers/runtime/fetch-toxiproxy.ts');
      const say = (line) => console.error('==> ' + line);
      await fetchToxiproxy(say).catch((error) => { say(error.sentence ?? error); process.exit(4); })"
}

# Debian's build is linked dynamically, which a jump of its clock needs, so Ubuntu takes that one too.
consul_from_debian() {
  has apt-get && has dpkg-deb || return
  local main keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  # shellcheck disable=SC2016
  main=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' 'Component: main' | sed -n 1p)
  if [ ! -e "$keyring" ]; then
    apt-get download debian-archive-keyring && dpkg-deb --extract debian-archive-keyring_*.deb . || return
    keyring=$PWD$keyring
  fi
  consul_from_mirror "${main:-http://deb.debian.org/debian}" "$keyring" || consul_from_mirror http://archive.debian.org/debian "$keyring"
}

# consul_from_mirror URL KEYRING: Debian has had no package of it since release 11, and that one runs on later releases too.
# Its lists stay apart from those of the machine.
consul_from_mirror() {
  local apt
  mkdir -p lists/partial
  echo "deb [signed-by=$2] $1 bullseye main" >sources.list
  apt=(apt-get -o Dir::Etc::SourceList="$PWD/sources.list" -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists="$PWD/lists"
    -o Dir::Cache="$PWD" -o Acquire::Languages=none -o APT::Sandbox::User=root)
  "${apt[@]}" update && "${apt[@]}" download consul && dpkg-deb --fsys-tarfile consul_*.deb | tar --extract --strip-components=3 ./usr/bin/consul
}

consul_from_release() {
  has unzip && download "https://releases.hashicorp.com/consul/$consul_version/consul_${consul_version}_linux_$(architecture).zip" consul.zip &&
    unzip -q consul.zip consul
}

# fetch_optional PROGRAM COMMAND...: the command puts the program into $programs. A failure is reported, and is not fatal.
fetch_optional() {
  local program=$1 folder
  shift
  if has "$program"; then return; fi
  say "Fetching $program"
  mkdir -p "$programs"
  folder=$(mktemp -d)
  (cd "$folder" && "$@") >/dev/null 2>&1 </dev/null ||
    say "$program cannot be fetched. To run its tests, put it on the PATH."
  rm -rf "$folder"
}

fetch_consul() { { consul_from_debian || consul_from_release; } && mv consul "$programs"; }

# This package has the server alone, without a service or a database.
fetch_mariadb() { apt_install mariadb-server-core && ln -sf /usr/sbin/mariadbd "$programs"; }

# Unpacked, since the package would bring a service and its user.
fetch_nats() {
  { apt-get download nats-server || { apt-get update && apt-get download nats-server; }; } &&
    dpkg-deb --extract nats-server_*.deb . && mv usr/sbin/nats-server "$programs"
}

# link_from_conda_forge LINK PROGRAM PACKAGE...: needs micromamba, https://mamba.readthedocs.io
link_from_conda_forge() {
  local link=$1 program=$2 prefix=${programs%/bin}/conda/$1
  shift 2
  rm -rf "$prefix"
  micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "$@" && ln -sf "$prefix/bin/$program" "$programs/$link"
}

# fetch_from_conda_forge PACKAGE PROGRAM
fetch_from_conda_forge() { link_from_conda_forge "$2" "$2" "$1"; }

# fetch_mysql VERSION: MySQL itself, with its client. The link has the version in its name, since MariaDB has a `mysqld` too.
fetch_mysql() { link_from_conda_forge "mysqld-$1" mysqld "mysql-server=$1" "mysql-client=$1"; }
