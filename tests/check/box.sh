#!/usr/bin/env bash
# box.sh own|machine IMAGES COMMAND...: runs the command with its own processes and temporary files, and with its own network or the machine's.
# All of that ends with the command. Needs root, and an empty folder as TMPDIR.
# IMAGES: empty for no Docker engine. Otherwise the box starts an engine, with a copy of the data in that folder. If the folder does not exist
# yet, it receives the data that the command leaves in the engine.
set -eu
network=$1 images=$2
shift 2
if [ "$network" = own ]; then net=--net; else net=; fi
export network images
# setpriv: the box ends if its parent is killed.
# shellcheck disable=SC2016,SC2086
exec setpriv --pdeathsig KILL unshare --mount --pid --fork --mount-proc --kill-child $net bash -c '
  set -eu
  # In memory, so that no server waits for a shared disk.
  mount -t tmpfs redlock-chaos-check "$TMPDIR"
  # Also without an engine: the engine of the machine has the containers of other boxes.
  export DOCKER_HOST=unix://$TMPDIR/docker.sock
  # dockerd would use the containerd of the machine, which cannot see our mounts, and a daemon.json that may contradict our options.
  for folder in /run/containerd /etc/docker; do
    if [ -d "$folder" ]; then mount -t tmpfs redlock-chaos-check "$folder"; fi
  done
  if [ "$network" = own ]; then
    ip link set lo up
    # No other host can be reached, and each Node process would take up to 0.2 s to read the certificates.
    unset NODE_EXTRA_CA_CERTS
  fi
  if [ -n "$images" ]; then
    if [ -d "$images" ]; then cp -a "$images" "$TMPDIR/engine"; fi
    # cgroupfs: systemd is in another PID namespace, and would not find our processes.
    dockerd --host "$DOCKER_HOST" --data-root "$TMPDIR/engine" --exec-root "$TMPDIR/exec" --pidfile "$TMPDIR/dockerd.pid" \
      --exec-opt native.cgroupdriver=cgroupfs >"$TMPDIR/dockerd.log" 2>&1 </dev/null &
    engine=$!
    # dockerd listens first, and answers when it is ready.
    until [ -S "$TMPDIR/docker.sock" ]; do kill -0 "$engine" 2>/dev/null || break; sleep 0.05; done
    docker version >/dev/null 2>&1 || { tail -n 20 "$TMPDIR/dockerd.log" >&2; echo "dockerd does not start" >&2; exit 4; }
  fi
  status=0
  "$@" || status=$?
  if [ -n "$images" ]; then
    kill "$engine"
    wait "$engine" || true
    if [ ! -d "$images" ]; then cp -a "$TMPDIR/engine" "$images"; fi
  fi
  exit "$status"
' box "$@"
