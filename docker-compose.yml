# The one description of the servers: names, images, settings, links. `redlock-chaos` reads this file and starts the servers that
# a scenario needs. `docker compose up` starts the servers of Redis and Sentinel, with each source of traffic in a pod of its own, and
# others with `--profile etcd`, `postgresql`, `zookeeper`, `consul`, `kubernetes` or `cluster`.
#
# Pod: one network namespace, owned by a container that does nothing, with a Toxiproxy inside. Processes of a pod know a node by
# its name, the name leads to the pod's own Toxiproxy, and so each link (who asks → which node) is a proxy of its own.
#
#   ports 164xx  the node itself (admin link)      64xx  the node as other servers see it, through their pod's Toxiproxy
#         174xx  the node as contenders see it    18474  Toxiproxy's control
#
# REDLOCK_CHAOS_ADDRESS is set by local mode, where a pod is a loopback address and there are no containers.

x-process: &process
  user: "999:999"
  working_dir: /tmp
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  pids_limit: 128
  mem_limit: 256m

# The image of Redis 8 loads four modules, which start threads of their own.
x-redis: &redis
  <<: *process
  image: ${REDIS_IMAGE:-redis:8.8.6-trixie}
  pids_limit: 256

x-pod: &pod
  <<: *process
  image: ${REDIS_IMAGE:-redis:8.8.6-trixie}
  command: [sleep, infinity]
  stop_signal: SIGKILL
  extra_hosts:
    - "redis-6:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "redis-7:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "redis-8:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "postgres-1:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "postgres-2:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"

x-etcd: &etcd
  <<: *process
  image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.7.5}

x-etcd-pod: &etcd-pod
  <<: *pod
  extra_hosts:
    - "etcd-1:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "etcd-2:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
    - "etcd-3:${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"

# PostgreSQL refuses to run as uid 0, which servers have in local mode. An image may lack the files for time zones other than GMT. `initdb`
# takes a second, so it runs once, and its result is copied.
#
# No password is asked, and a superuser may run programs and read files. So the superuser cannot log in. `postgres` is an ordinary role that owns
# its database. It lacks CREATEROLE, with which it could grant itself those rights before PostgreSQL 16.
#
# A former primary that finds the file `follow` becomes a standby of the server in it. It drops its option to wait for a standby, since it will
# have none right after its next promotion.
#
# The log is kept in the run's folder. It leaves out failed statements and their errors, because both contain the values of rows.
x-postgresql: &postgresql
  <<: *process
  image: ${POSTGRES_IMAGE:-postgres:18.7-trixie}
  stop_signal: SIGINT
  environment:
    START: |
      set -e
      as=
      [ "$$(id -u)" != 0 ] || as='unshare --user --ipc --map-user=1 --map-group=1'
      if [ -s follow ]; then
        read -r primary <follow
        rm -r follow data
        pg_basebackup --dbname="$$primary user=standby" --pgdata=data --checkpoint=fast --no-sync --write-recovery-conf
        for option; do
          shift
          [ "$$option" != 'synchronous_standby_names=*' ] || option=synchronous_commit=on
          set -- "$$@" "$$option"
        done
        set -- "$$@" -c wal_retrieve_retry_interval=100
      fi
      if [ ! -d data ]; then
        made="${REDLOCK_CHAOS_CACHE:-.}/$$(postgres --version) without superuser, restorable, reloadable"
        if [ ! -d "$$made" ]; then
          read -r id </proc/sys/kernel/random/uuid
          new="$$made.$$id"
          $$as initdb --pgdata="$$new" --username=bootstrap --auth=trust --no-sync --no-instructions --locale=C --encoding=UTF8 --wal-segsize=1
          printf '%s\n' \
            'create role postgres login createdb in role pg_read_all_stats, pg_read_all_settings' \
            'create role standby login replication' \
            'alter database postgres owner to postgres' \
            'alter schema public owner to postgres' \
            'grant execute on function pg_promote, pg_reload_conf to postgres' \
            "create function pg_catalog.redlock_chaos_no_triggers() returns text security definer return set_config('session_replication_role', 'replica', true)" \
            "create function pg_catalog.redlock_chaos_stat() returns text security definer return pg_read_file('/proc/self/stat')" |
            $$as postgres --single -D "$$new" -c exit_on_error=on -c timezone=GMT -c dynamic_shared_memory_type=mmap -c fsync=off postgres >/dev/null
          printf 'host %s all trust\n' 'all postgres' 'replication standby' >"$$new/pg_hba.conf"
          mv --no-target-directory "$$new" "$$made" || rm -r "$$new"
        fi
        cp -r "$$made" data
      fi
      exec $$as postgres -D data -c timezone=GMT -c unix_socket_directories= -c dynamic_shared_memory_type=mmap -c shared_buffers=16MB -c jit=off -c autovacuum=off -c fsync=off -c full_page_writes=off -c log_min_messages=log -c log_min_error_statement=panic -c log_error_verbosity=terse "$$@"

# Servers tell each other their real addresses and call back there, so native/preload.c leads what they connect to through their links. A session
# may last from a second to an hour. The public image has its jars in a folder of its own, and logs every request unless logback.xml says
# otherwise. ZooKeeper makes threads for each processor, more than `pids_limit` on a large machine. A new leader sends the others a full
# snapshot: if sent only what they lack, they may answer in an order that it does not take, and then nobody leads for ten seconds and more
# (ZOOKEEPER-4685, seen on 3.8.0). Without bytecode checks and worker threads, it needs about a tenth less CPU time.
x-zookeeper: &zookeeper
  <<: *process
  image: ${ZOOKEEPER_IMAGE:-zookeeper:3.10.0}
  entrypoint: [sh, -c]
  environment:
    REDLOCK_CHAOS_LINKS: "${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 16461=6461 16462=6462 16463=6463 16471=6471 16472=6472 16473=6473"
    START: |
      [ -s kept ] || rm -rf version-2
      echo yes >kept
      echo "$$0" >myid
      printf '%s\n' "dataDir=$$PWD" clientPortAddress=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0} tickTime=500 initLimit=20 syncLimit=4 maxSessionTimeout=3600000 maxClientCnxns=0 admin.enableServer=false '4lw.commands.whitelist=*' "$$@" >zoo.cfg
      echo '<configuration><appender name="log" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %p %m%n</pattern></encoder></appender><root level="warn"><appender-ref ref="log"/></root></configuration>' >logback.xml
      set -- /apache-zookeeper-*/lib
      exec java -XX:ActiveProcessorCount=2 -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-PrintWarnings -Xlog:all=off -Dzookeeper.nio.numWorkerThreads=0 -Djava.net.preferIPv4Stack=true -Dzookeeper.forceSync=no -Dzookeeper.forceSnapshotSync=true -Dlogback.configurationFile=logback.xml -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar:$$1/*" org.apache.zookeeper.server.quorum.QuorumPeerMain ./zoo.cfg

# A session may last half a second. Without `cleanup_dead_servers = false`, sessions that were created on a server end a few seconds after it
# dies. The default metrics are fifty times as long.
x-consul: &consul
  <<: *process
  image: ${CONSUL_IMAGE:-hashicorp/consul:1.14.11}
  # Since 1.14 a server opens the port of gRPC with TLS unasked, and before that there is no such word.
  entrypoint:
    - sh
    - -c
    - |
      [ -s kept ] || rm -rf data
      echo yes >kept
      case $$(consul agent -help 2>&1) in *-grpc-tls-port=*) set -- "$$@" -grpc-tls-port=-1 ;; esac
      exec consul agent "$$@"
    - consul
x-consul-settings: &consul-settings |
  server = true
  data_dir = "data"
  bind_addr = "${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}"
  client_addr = "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}"
  ports { serf_wan = -1 dns = -1 grpc = -1 }
  performance { raft_multiplier = 1 }
  session_ttl_min = "1ms"
  autopilot { cleanup_dead_servers = false }
  connect { enabled = false }
  disable_update_check = true
  log_level = "warn"
  telemetry { prometheus_retention_time = "24h" filter_default = false prefix_filter = ["+consul.api.http", "+consul.http"] }
x-consul-three: &consul-three |
  bootstrap_expect = 3
  retry_join = ["${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16501", "${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16502", "${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16503"]
  retry_interval = "250ms"

# Each server of a cluster starts with a list of all others, so that CLUSTER MEET is not needed. The cluster bus bypasses all links. Replication,
# and the addresses that clients are given, go through one.
#
# The entrypoint of Redis 8's image loads its modules only if the command is redis-server itself, so this script loads them. In
# local mode the address before their path makes it match nothing, because the machine's modules may be of another version.
x-cluster: &cluster
  <<: *redis
  network_mode: service:nodes
  environment:
    NODES: |
      1111111111111111111111111111111111111111 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6434@26434 master - 0 0 1 connected 5461-10922
      2222222222222222222222222222222222222222 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6435@26435 master - 0 0 2 connected 0-5460
      3333333333333333333333333333333333333333 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6436@26436 master - 0 0 3 connected 10923-16383
      4444444444444444444444444444444444444444 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6437@26437 slave 1111111111111111111111111111111111111111 0 0 1 connected
      5555555555555555555555555555555555555555 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6438@26438 slave 2222222222222222222222222222222222222222 0 0 2 connected
      6666666666666666666666666666666666666666 ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:6439@26439 slave 3333333333333333333333333333333333333333 0 0 3 connected
      vars currentEpoch 3 lastVoteEpoch 0
    START: |
      [ -f nodes.conf ] || printf %s "$$NODES" | while read -r id at flags rest; do
        case $$id in $$0*) flags="myself,$$flags" ;; esac
        echo "$$id $$at $$flags $$rest"
      done >nodes.conf
      for module in ${REDLOCK_CHAOS_ADDRESS:-}/usr/local/lib/redis/modules/*.so; do
        if [ -x "$$module" ]; then set -- "$$@" --loadmodule "$$module"; fi
      done
      exec redis-server --bind ${REDLOCK_CHAOS_ADDRESS:-0.0.0.0} --protected-mode no --save "" --appendonly no --repl-diskless-sync-delay 0 --cluster-enabled yes --cluster-announce-ip ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} --cluster-node-timeout 1000 --cluster-replica-validity-factor 0 "$$@"

x-toxiproxy: &toxiproxy
  <<: *process
  image: ${TOXIPROXY_IMAGE:-ghcr.io/shopify/toxiproxy:2.13.0}
  # With more threads, it spends CPU time on handing each packet from one to another.
  environment: { GOMAXPROCS: "1" }
  entrypoint: [/toxiproxy]
  command: [-host, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", -port, "18474", -config, /etc/toxiproxy.json]

services:
  # Five Redis that know nothing of each other, and the ledger: the protected resource, which no fault ever touches.
  nodes:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    ports: ["127.0.0.1::18474", "127.0.0.1::16400", "127.0.0.1::16401", "127.0.0.1::16402", "127.0.0.1::16403", "127.0.0.1::16404", "127.0.0.1::16405", "127.0.0.1::16410", "127.0.0.1::16434", "127.0.0.1::16435", "127.0.0.1::16436", "127.0.0.1::16437", "127.0.0.1::16438", "127.0.0.1::16439", "127.0.0.1::16450", "127.0.0.1::16480", "127.0.0.1::16481", "127.0.0.1::16482", "127.0.0.1::16483", "127.0.0.1::17401", "127.0.0.1::17402", "127.0.0.1::17403", "127.0.0.1::17404", "127.0.0.1::17405", "127.0.0.1::17410", "127.0.0.1::17434", "127.0.0.1::17435", "127.0.0.1::17436", "127.0.0.1::17437", "127.0.0.1::17438", "127.0.0.1::17439", "127.0.0.1::17450", "127.0.0.1::16414", "127.0.0.1::16415", "127.0.0.1::17415", "127.0.0.1::17480", "127.0.0.1::17481", "127.0.0.1::17482", "127.0.0.1::17483"]
  toxiproxy-nodes:
    <<: *toxiproxy
    network_mode: service:nodes
    labels: { redlock-chaos.role: toxiproxy }
    configs: [{ source: links-nodes, target: /etc/toxiproxy.json }]
  ledger:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: ledger, redlock-chaos.port: "16400" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16400", --hz, "1"]
  redis-1:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: independent, redlock-chaos.port: "16401" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16401"]
  redis-2:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: independent, redlock-chaos.port: "16402" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16402"]
  redis-3:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: independent, redlock-chaos.port: "16403" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16403"]
  redis-4:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: independent, redlock-chaos.port: "16404" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16404"]
  redis-5:
    <<: *redis
    network_mode: service:nodes
    labels: { redlock-chaos.role: independent, redlock-chaos.port: "16405" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16405"]

  # A primary with two replicas, each in a pod of its own, so that replication can be cut for one and not for the other.
  pod-6:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    ports: ["127.0.0.1::18474", "127.0.0.1::16406", "127.0.0.1::17406"]
  toxiproxy-6:
    <<: *toxiproxy
    network_mode: service:pod-6
    labels: { redlock-chaos.role: toxiproxy }
    configs: [{ source: links-6, target: /etc/toxiproxy.json }]
  redis-6:
    <<: *redis
    network_mode: service:pod-6
    labels: { redlock-chaos.role: primary, redlock-chaos.port: "16406" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16406", --replica-announce-ip, redis-6, --replica-announce-port, "6406", --repl-diskless-sync-delay, "0"]
  pod-7:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    ports: ["127.0.0.1::18474", "127.0.0.1::16407", "127.0.0.1::17407"]
  toxiproxy-7:
    <<: *toxiproxy
    network_mode: service:pod-7
    labels: { redlock-chaos.role: toxiproxy }
    configs: [{ source: links-7, target: /etc/toxiproxy.json }]
  redis-7:
    <<: *redis
    network_mode: service:pod-7
    labels: { redlock-chaos.role: replica, redlock-chaos.port: "16407" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16407", --replica-announce-ip, redis-7, --replica-announce-port, "6407", --repl-diskless-sync-delay, "0", --replicaof, redis-6, "6406"]
  pod-8:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    ports: ["127.0.0.1::18474", "127.0.0.1::16408", "127.0.0.1::17408"]
  toxiproxy-8:
    <<: *toxiproxy
    network_mode: service:pod-8
    labels: { redlock-chaos.role: toxiproxy }
    configs: [{ source: links-8, target: /etc/toxiproxy.json }]
  redis-8:
    <<: *redis
    network_mode: service:pod-8
    labels: { redlock-chaos.role: replica, redlock-chaos.port: "16408" }
    command: [redis-server, --bind, "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --protected-mode, "no", --save, "", --appendonly, "no", --port, "16408", --replica-announce-ip, redis-8, --replica-announce-port, "6408", --repl-diskless-sync-delay, "0", --replicaof, redis-6, "6406"]

  # Three sentinels in one pod. They need not find each other (myid, known-*): that would take ten seconds.
  # The third detects a dead primary later, so that it can still vote for another sentinel. If all three detected it at once, each would vote
  # for itself, nobody would be elected, and the next attempt would follow only after twenty seconds.
  sentinels:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    ports: ["127.0.0.1::18474", "127.0.0.1::26401", "127.0.0.1::26402", "127.0.0.1::26403", "127.0.0.1::27401", "127.0.0.1::27402", "127.0.0.1::27403"]
  toxiproxy-sentinels:
    <<: *toxiproxy
    network_mode: service:sentinels
    labels: { redlock-chaos.role: toxiproxy }
    configs: [{ source: links-sentinels, target: /etc/toxiproxy.json }]
  sentinel-1:
    <<: *redis
    network_mode: service:sentinels
    labels: { redlock-chaos.role: sentinel, redlock-chaos.port: "26401" }
    command: [sh, -c, 'printf "%s" "$$SENTINEL_CONF" > sentinel.conf && exec redis-server sentinel.conf --sentinel']
    environment:
      SENTINEL_CONF: |
        port 26401
        bind ${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}
        protected-mode no
        sentinel announce-ip ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}
        sentinel announce-port 26401
        sentinel resolve-hostnames yes
        sentinel announce-hostnames yes
        sentinel monitor locks redis-6 6406 2
        sentinel down-after-milliseconds locks 1000
        sentinel failover-timeout locks 10000
        sentinel myid 1111111111111111111111111111111111111111
        sentinel known-replica locks redis-7 6407
        sentinel known-replica locks redis-8 6408
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26402 2222222222222222222222222222222222222222
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26403 3333333333333333333333333333333333333333
  sentinel-2:
    <<: *redis
    network_mode: service:sentinels
    labels: { redlock-chaos.role: sentinel, redlock-chaos.port: "26402" }
    command: [sh, -c, 'printf "%s" "$$SENTINEL_CONF" > sentinel.conf && exec redis-server sentinel.conf --sentinel']
    environment:
      SENTINEL_CONF: |
        port 26402
        bind ${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}
        protected-mode no
        sentinel announce-ip ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}
        sentinel announce-port 26402
        sentinel resolve-hostnames yes
        sentinel announce-hostnames yes
        sentinel monitor locks redis-6 6406 2
        sentinel down-after-milliseconds locks 1000
        sentinel failover-timeout locks 10000
        sentinel myid 2222222222222222222222222222222222222222
        sentinel known-replica locks redis-7 6407
        sentinel known-replica locks redis-8 6408
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26401 1111111111111111111111111111111111111111
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26403 3333333333333333333333333333333333333333
  sentinel-3:
    <<: *redis
    network_mode: service:sentinels
    labels: { redlock-chaos.role: sentinel, redlock-chaos.port: "26403" }
    command: [sh, -c, 'printf "%s" "$$SENTINEL_CONF" > sentinel.conf && exec redis-server sentinel.conf --sentinel']
    environment:
      SENTINEL_CONF: |
        port 26403
        bind ${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}
        protected-mode no
        sentinel announce-ip ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}
        sentinel announce-port 26403
        sentinel resolve-hostnames yes
        sentinel announce-hostnames yes
        sentinel monitor locks redis-6 6406 2
        sentinel down-after-milliseconds locks 1500
        sentinel failover-timeout locks 10000
        sentinel myid 3333333333333333333333333333333333333333
        sentinel known-replica locks redis-7 6407
        sentinel known-replica locks redis-8 6408
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26401 1111111111111111111111111111111111111111
        sentinel known-sentinel locks ${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} 26402 2222222222222222222222222222222222222222

  # A Redis Cluster: three masters with a replica each. LOCK_KEY lies on the first of them.
  cluster-1:
    <<: *cluster
    labels: { redlock-chaos.role: shard, redlock-chaos.port: "16434" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "1", --port, "16434", --cluster-announce-port, "6434"]
  cluster-2:
    <<: *cluster
    labels: { redlock-chaos.role: other-shard, redlock-chaos.port: "16435" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "2", --port, "16435", --cluster-announce-port, "6435"]
  cluster-3:
    <<: *cluster
    labels: { redlock-chaos.role: other-shard, redlock-chaos.port: "16436" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "3", --port, "16436", --cluster-announce-port, "6436"]
  cluster-4:
    <<: *cluster
    labels: { redlock-chaos.role: shard-replica, redlock-chaos.port: "16437" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "4", --port, "16437", --cluster-announce-port, "6437"]
  cluster-5:
    <<: *cluster
    labels: { redlock-chaos.role: other-shard, redlock-chaos.port: "16438" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "5", --port, "16438", --cluster-announce-port, "6438"]
  cluster-6:
    <<: *cluster
    labels: { redlock-chaos.role: other-shard, redlock-chaos.port: "16439" }
    profiles: [cluster]
    command: [sh, -c, 'eval "$$START"', "6", --port, "16439", --cluster-announce-port, "6439"]

  # Three members of one etcd, each in a pod of its own: any can be cut off from the others. A member advertises its proxy, for some clients
  # ask where the members are and go there. The page cache outlives a killed process, so nothing is lost without fsync.
  pod-etcd-1:
    <<: *etcd-pod
    labels: { redlock-chaos.role: pod }
    profiles: [etcd]
    ports: ["127.0.0.1::18474", "127.0.0.1::16411", "127.0.0.1::17411"]
  toxiproxy-etcd-1:
    <<: *toxiproxy
    network_mode: service:pod-etcd-1
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [etcd]
    configs: [{ source: links-etcd-1, target: /etc/toxiproxy.json }]
  etcd-1:
    <<: *etcd
    network_mode: service:pod-etcd-1
    labels: { redlock-chaos.role: member, redlock-chaos.port: "16411" }
    profiles: [etcd]
    command: [etcd, --name, etcd-1, --data-dir, etcd-1.data, --listen-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16411", --advertise-client-urls, "http://etcd-1:17411", --listen-peer-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16421", --initial-advertise-peer-urls, "http://etcd-1:6411", --initial-cluster, "etcd-1=http://etcd-1:6411,etcd-2=http://etcd-2:6412,etcd-3=http://etcd-3:6413", --heartbeat-interval, "50", --election-timeout, "250", --unsafe-no-fsync]
  pod-etcd-2:
    <<: *etcd-pod
    labels: { redlock-chaos.role: pod }
    profiles: [etcd]
    ports: ["127.0.0.1::18474", "127.0.0.1::16412", "127.0.0.1::17412"]
  toxiproxy-etcd-2:
    <<: *toxiproxy
    network_mode: service:pod-etcd-2
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [etcd]
    configs: [{ source: links-etcd-2, target: /etc/toxiproxy.json }]
  etcd-2:
    <<: *etcd
    network_mode: service:pod-etcd-2
    labels: { redlock-chaos.role: member, redlock-chaos.port: "16412" }
    profiles: [etcd]
    command: [etcd, --name, etcd-2, --data-dir, etcd-2.data, --listen-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16412", --advertise-client-urls, "http://etcd-2:17412", --listen-peer-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16422", --initial-advertise-peer-urls, "http://etcd-2:6412", --initial-cluster, "etcd-1=http://etcd-1:6411,etcd-2=http://etcd-2:6412,etcd-3=http://etcd-3:6413", --heartbeat-interval, "50", --election-timeout, "250", --unsafe-no-fsync]
  pod-etcd-3:
    <<: *etcd-pod
    labels: { redlock-chaos.role: pod }
    profiles: [etcd]
    ports: ["127.0.0.1::18474", "127.0.0.1::16413", "127.0.0.1::17413"]
  toxiproxy-etcd-3:
    <<: *toxiproxy
    network_mode: service:pod-etcd-3
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [etcd]
    configs: [{ source: links-etcd-3, target: /etc/toxiproxy.json }]
  etcd-3:
    <<: *etcd
    network_mode: service:pod-etcd-3
    labels: { redlock-chaos.role: member, redlock-chaos.port: "16413" }
    profiles: [etcd]
    command: [etcd, --name, etcd-3, --data-dir, etcd-3.data, --listen-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16413", --advertise-client-urls, "http://etcd-3:17413", --listen-peer-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16423", --initial-advertise-peer-urls, "http://etcd-3:6413", --initial-cluster, "etcd-1=http://etcd-1:6411,etcd-2=http://etcd-2:6412,etcd-3=http://etcd-3:6413", --heartbeat-interval, "50", --election-timeout, "250", --unsafe-no-fsync]

  # One etcd by itself.
  etcd-0:
    <<: *etcd
    network_mode: service:nodes
    labels: { redlock-chaos.role: lone-member, redlock-chaos.port: "16410" }
    profiles: [etcd]
    command: [etcd, --name, etcd-0, --data-dir, etcd-0.data, --listen-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16410", --advertise-client-urls, "http://etcd-0:17410", --listen-peer-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16420", --initial-advertise-peer-urls, "http://localhost:16420", --initial-cluster, "etcd-0=http://localhost:16420", --heartbeat-interval, "50", --election-timeout, "250", --unsafe-no-fsync]

  # A PostgreSQL, and a standby that copies it until somebody promotes it. The page cache outlives a killed process, so nothing is lost
  # without fsync.
  pod-postgres-1:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [postgresql]
    ports: ["127.0.0.1::18474", "127.0.0.1::16431", "127.0.0.1::17431"]
  toxiproxy-postgres-1:
    <<: *toxiproxy
    network_mode: service:pod-postgres-1
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [postgresql]
    configs: [{ source: links-postgres-1, target: /etc/toxiproxy.json }]
  postgres-1:
    <<: *postgresql
    network_mode: service:pod-postgres-1
    labels: { redlock-chaos.role: database, redlock-chaos.port: "16431" }
    profiles: [postgresql]
    command: [sh, -c, 'eval "$$START"', postgres, -c, "listen_addresses=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", -c, port=16431]
  pod-postgres-2:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [postgresql]
    ports: ["127.0.0.1::18474", "127.0.0.1::16432", "127.0.0.1::17432"]
  toxiproxy-postgres-2:
    <<: *toxiproxy
    network_mode: service:pod-postgres-2
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [postgresql]
    configs: [{ source: links-postgres-2, target: /etc/toxiproxy.json }]
  postgres-2:
    <<: *postgresql
    network_mode: service:pod-postgres-2
    labels: { redlock-chaos.role: standby, redlock-chaos.port: "16432" }
    profiles: [postgresql]
    command: [sh, -c, '[ -d data ] || pg_basebackup --dbname="host=postgres-1 port=6431 user=standby" --pgdata=data --checkpoint=fast --no-sync --write-recovery-conf || exit; eval "$$START"', postgres, -c, "listen_addresses=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", -c, port=16432, -c, wal_retrieve_retry_interval=100]

  # A PostgreSQL that contenders reach through PgBouncer, which gives them a connection for each transaction. It refuses uid 0 as well.
  # With `auth_type = any`, every client would be an administrator of PgBouncer, who can make it write files.
  pod-postgres-3:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [postgresql]
    ports: ["127.0.0.1::18474", "127.0.0.1::16433", "127.0.0.1::16443", "127.0.0.1::17433"]
  toxiproxy-postgres-3:
    <<: *toxiproxy
    network_mode: service:pod-postgres-3
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [postgresql]
    configs: [{ source: links-postgres-3, target: /etc/toxiproxy.json }]
  postgres-3:
    <<: *postgresql
    network_mode: service:pod-postgres-3
    labels: { redlock-chaos.role: pooled, redlock-chaos.port: "16433" }
    profiles: [postgresql]
    command: [sh, -c, 'eval "$$START"', postgres, -c, "listen_addresses=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", -c, port=16433]
  pgbouncer:
    <<: *process
    image: ${PGBOUNCER_IMAGE:-edoburu/pgbouncer:v1.26.2-p0}
    network_mode: service:pod-postgres-3
    labels: { redlock-chaos.role: pooler, redlock-chaos.port: "16443" }
    profiles: [postgresql]
    environment:
      SETTINGS: |
        [databases]
        * = host=${REDLOCK_CHAOS_ADDRESS:-127.0.0.1} port=16433 user=postgres
        [pgbouncer]
        listen_addr = ${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}
        listen_port = 16443
        unix_socket_dir =
        auth_type = trust
        auth_file = users
        pool_mode = transaction
        ignore_startup_parameters = extra_float_digits
        server_login_retry = 0.1
    entrypoint: [sh, -c]
    command: ['as=; [ "$$(id -u)" != 0 ] || as="unshare --user --map-user=1 --map-group=1"; echo "$$SETTINGS" >pgbouncer.ini; echo ''"postgres" ""'' >users; exec $$as pgbouncer pgbouncer.ini']

  # MariaDB, for `--data mysql` and `--on mysql`. A run puts it into a pod that it has anyway, and appends the port. The user `app` has no password,
  # and so its only global privilege is PROCESS, which shows who waits for a lock. The system tables are made once, and copied, so the name of their
  # folder must change whenever they do. Newer versions are set to behave as 10.11 does. Their snapshot isolation refuses a lost update that MySQL
  # allows, and the test cannot read queries through their TLS. With more warnings, the log would quote a query whose sort was aborted, and the
  # log is kept in the run's folder.
  mysql: &mariadb
    <<: *process
    image: ${MARIADB_IMAGE:-mariadb:11.8.10}
    mem_limit: 512m
    pids_limit: 512
    labels: { redlock-chaos.role: mysql, redlock-chaos.port: "3306" }
    profiles: [mysql]
    entrypoint:
      - sh
      - -c
      - |
        set -e
        set -- mariadbd --no-defaults --user="$$(id -u)" --socket= --skip-name-resolve --character-set-server=utf8mb4 --innodb-buffer-pool-size=32M \
          --innodb-log-file-size=4M --innodb-use-native-aio=0 --innodb-flush-method=fsync --debug-no-sync --innodb-flush-log-at-trx-commit=2 \
          --loose-innodb-snapshot-isolation=0 --skip-ssl --log-warnings=1 "$$@"
        if [ ! -s kept ]; then
          made="${REDLOCK_CHAOS_CACHE:-/tmp}/$$(mariadbd --version | tr -cd '[:alnum:].')-process"
          if [ ! -d "$$made" ]; then
            read -r id </proc/sys/kernel/random/uuid
            mkdir -p "$$made.$$id"
            {
              printf '%s;\n' 'create database if not exists mysql' 'use mysql'
              cat /usr/share/m*/m*_system_tables.sql
              printf '%s;\n' 'flush privileges' 'create database app' 'create user app' 'grant all on app.* to app' 'grant process on *.* to app'
            } | "$$@" --datadir="$$made.$$id" --bootstrap
            mv --no-target-directory "$$made.$$id" "$$made" || rm -r "$$made.$$id"
          fi
          rm -rf data
          cp -r "$$made" data
          echo yes >kept
        fi
        if [ -d copy ]; then
          rm -r data
          mv copy data
        fi
        if [ -n "$$FIRST_STATEMENTS" ]; then
          (umask 077 && echo "$$FIRST_STATEMENTS" >first.sql)
          set -- "$$@" --init-file="$$PWD/first.sql"
        fi
        exec "$$@" --datadir="$$PWD/data" --tmpdir="$$PWD"
      - mariadbd
    command: ["--bind-address=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}"]

  # The same MariaDB twice, for the runs in which it fails over. The test creates its own account through FIRST_STATEMENTS, with a random password,
  # and then lets the second follow the first. A former primary gets the data of its successor in the folder `copy`.
  pod-mysql:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [mysql-pair]
    ports: ["127.0.0.1::18474", "127.0.0.1::16441", "127.0.0.1::16442", "127.0.0.1::17441", "127.0.0.1::17442"]
  toxiproxy-mysql:
    <<: *toxiproxy
    network_mode: service:pod-mysql
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [mysql-pair]
    configs: [{ source: links-mysql, target: /etc/toxiproxy.json }]
  mysql-1:
    <<: *mariadb
    network_mode: service:pod-mysql
    labels: { redlock-chaos.role: mysql-primary, redlock-chaos.port: "16441" }
    profiles: [mysql-pair]
    command: ["--bind-address=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --port=16441, --log-bin=binlog, --binlog-format=ROW, --log-bin-trust-function-creators]
  mysql-2:
    <<: *mariadb
    network_mode: service:pod-mysql
    labels: { redlock-chaos.role: mysql-replica, redlock-chaos.port: "16442" }
    profiles: [mysql-pair]
    command: ["--bind-address=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}", --port=16442, --log-bin=binlog, --binlog-format=ROW, --log-bin-trust-function-creators]

  # MongoDB, for `--data mongodb` and `--on mongodb`. A run places it as it does MariaDB, and then makes it a replica set of one member. It asks for
  # no password. Its journal is small and never synced, since no fault takes the machine's cache away. Its log quotes the values of failed and slow
  # commands, so it goes to a file that is not kept in the run's folder.
  mongodb:
    <<: *process
    image: ${MONGO_IMAGE:-mongo:8.3.18}
    mem_limit: 768m
    pids_limit: 1024
    labels: { redlock-chaos.role: mongodb, redlock-chaos.port: "27017" }
    profiles: [mongodb]
    # The image sets 0, which turns on the allocator's per-CPU caches. With those, MongoDB refuses to start on some kernels since Linux 6.19.
    environment: { GLIBC_TUNABLES: glibc.pthread.rseq=1 }
    entrypoint:
      - sh
      - -c
      - |
        set -e
        [ -s kept ] || { rm -rf data; mkdir data; echo yes >kept; }
        exec mongod --dbpath=data --replSet=rs0 --oplogSize=64 --nounixsocket --logpath=log --logappend --quiet --wiredTigerCacheSizeGB=0.25 \
          --wiredTigerEngineConfigString='log=(file_max=4MB,prealloc=false),transaction_sync=(method=none)' \
          --setParameter=diagnosticDataCollectionEnabled=false "$$@"
      - mongod
    command: ["--bind_ip=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}"]

  # Three ZooKeepers that decide together, each in a pod of its own. They speak to each other over two ports: one for elections, one for all else.
  pod-zookeeper-1:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [zookeeper]
    ports: ["127.0.0.1::18474", "127.0.0.1::16451", "127.0.0.1::17451"]
  toxiproxy-zookeeper-1:
    <<: *toxiproxy
    network_mode: service:pod-zookeeper-1
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [zookeeper]
    configs: [{ source: links-zookeeper-1, target: /etc/toxiproxy.json }]
  zookeeper-1:
    <<: *zookeeper
    network_mode: service:pod-zookeeper-1
    labels: { redlock-chaos.role: voter, redlock-chaos.port: "16451" }
    profiles: [zookeeper]
    command: ['eval "$$START"', "1", clientPort=16451, "server.1=pod-zookeeper-1:16461:16471", "server.2=pod-zookeeper-2:16462:16472", "server.3=pod-zookeeper-3:16463:16473"]
  pod-zookeeper-2:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [zookeeper]
    ports: ["127.0.0.1::18474", "127.0.0.1::16452", "127.0.0.1::17452"]
  toxiproxy-zookeeper-2:
    <<: *toxiproxy
    network_mode: service:pod-zookeeper-2
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [zookeeper]
    configs: [{ source: links-zookeeper-2, target: /etc/toxiproxy.json }]
  zookeeper-2:
    <<: *zookeeper
    network_mode: service:pod-zookeeper-2
    labels: { redlock-chaos.role: voter, redlock-chaos.port: "16452" }
    profiles: [zookeeper]
    command: ['eval "$$START"', "2", clientPort=16452, "server.1=pod-zookeeper-1:16461:16471", "server.2=pod-zookeeper-2:16462:16472", "server.3=pod-zookeeper-3:16463:16473"]
  pod-zookeeper-3:
    <<: *pod
    labels: { redlock-chaos.role: pod }
    profiles: [zookeeper]
    ports: ["127.0.0.1::18474", "127.0.0.1::16453", "127.0.0.1::17453"]
  toxiproxy-zookeeper-3:
    <<: *toxiproxy
    network_mode: service:pod-zookeeper-3
    labels: { redlock-chaos.role: toxiproxy }
    profiles: [zookeeper]
    configs: [{ source: links-zookeeper-3, target: /etc/toxiproxy.json }]
  zookeeper-3:
    <<: *zookeeper
    network_mode: service:pod-zookeeper-3
    labels: { redlock-chaos.role: voter, redlock-chaos.port: "16453" }
    profiles: [zookeeper]
    command: ['eval "$$START"', "3", clientPort=16453, "server.1=pod-zookeeper-1:16461:16471", "server.2=pod-zookeeper-2:16462:16472", "server.3=pod-zookeeper-3:16463:16473"]

  # One ZooKeeper by itself.
  zookeeper-0:
    <<: *zookeeper
    network_mode: service:nodes
    labels: { redlock-chaos.role: lone-voter, redlock-chaos.port: "16450" }
    profiles: [zookeeper]
    command: ['eval "$$START"', "0", clientPort=16450]

  # Three Consuls that decide together, and one by itself. They tell each other their addresses, so no link can be put between them: all are in one pod.
  consul-1:
    <<: *consul
    network_mode: service:nodes
    labels: { redlock-chaos.role: peer, redlock-chaos.port: "16481" }
    profiles: [consul]
    command: [-hcl, *consul-settings, -hcl, *consul-three, -hcl, 'node_name = "consul-1" ports { http = 16481 server = 16491 serf_lan = 16501 }']
  consul-2:
    <<: *consul
    network_mode: service:nodes
    labels: { redlock-chaos.role: peer, redlock-chaos.port: "16482" }
    profiles: [consul]
    command: [-hcl, *consul-settings, -hcl, *consul-three, -hcl, 'node_name = "consul-2" ports { http = 16482 server = 16492 serf_lan = 16502 }']
  consul-3:
    <<: *consul
    network_mode: service:nodes
    labels: { redlock-chaos.role: peer, redlock-chaos.port: "16483" }
    profiles: [consul]
    command: [-hcl, *consul-settings, -hcl, *consul-three, -hcl, 'node_name = "consul-3" ports { http = 16483 server = 16493 serf_lan = 16503 }']
  consul-0:
    <<: *consul
    network_mode: service:nodes
    labels: { redlock-chaos.role: lone-peer, redlock-chaos.port: "16480" }
    profiles: [consul]
    command: [-hcl, *consul-settings, -hcl, 'bootstrap = true node_name = "consul-0" ports { http = 16480 server = 16490 serf_lan = 16500 }']

  # An API server of Kubernetes on an etcd of its own. The public image has no shell to make a key for service accounts, so the key of the server's own
  # certificate is used. Its program has a file capability, and does not start without it. Objects may be in namespaces that nobody has created.
  kube-etcd:
    <<: *etcd
    network_mode: service:nodes
    labels: { redlock-chaos.role: api-store, redlock-chaos.port: "16414" }
    profiles: [kubernetes]
    command: [etcd, --data-dir, data, --listen-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:16414", --advertise-client-urls, "http://${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16414", --listen-peer-urls, "http://${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16424", --heartbeat-interval, "50", --election-timeout, "250", --unsafe-no-fsync]
  kube-apiserver:
    <<: *process
    image: ${KUBE_APISERVER_IMAGE:-registry.k8s.io/kube-apiserver:v1.34.3}
    network_mode: service:nodes
    labels: { redlock-chaos.role: api-server, redlock-chaos.port: "16415" }
    profiles: [kubernetes]
    cap_add: [NET_BIND_SERVICE]
    mem_limit: 1g
    environment: { GOMAXPROCS: 2, GOGC: 200 }
    configs: [{ source: kube-tokens, target: /tmp/tokens.csv }]
    entrypoint: [kube-apiserver]
    command:
      - --etcd-servers=http://${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}:16414
      - --bind-address=${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}
      - --advertise-address=${REDLOCK_CHAOS_ADDRESS:-127.0.0.1}
      - --secure-port=16415
      - --cert-dir=certificates
      - --token-auth-file=tokens.csv
      - --anonymous-auth=false
      - --authorization-mode=AlwaysAllow
      - --service-account-issuer=https://localhost
      - --service-account-key-file=certificates/apiserver.key
      - --service-account-signing-key-file=certificates/apiserver.key
      - --service-cluster-ip-range=10.0.0.0/24
      - --disable-admission-plugins=ServiceAccount,NamespaceLifecycle
      - --endpoint-reconciler-type=none
      - --enable-priority-and-fairness=false
      # Proofs read the metrics, and these histograms are most of them.
      - --disabled-metrics=etcd_request_duration_seconds,apiserver_request_duration_seconds,apiserver_request_sli_duration_seconds,apiserver_request_body_size_bytes,apiserver_response_sizes
      - --watch-cache=false
      - --shutdown-send-retry-after=true

configs:
  kube-tokens:
    content: redlock-chaos,admin,1,system:masters

  # The links of each pod, in the form of Toxiproxy's own configuration: `<who asks>><node>`.
  links-nodes:
    content: |
      [
        {"name": "contenders>redis-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17401", "upstream": "nodes:16401", "enabled": true},
        {"name": "contenders>redis-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17402", "upstream": "nodes:16402", "enabled": true},
        {"name": "contenders>redis-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17403", "upstream": "nodes:16403", "enabled": true},
        {"name": "contenders>redis-4", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17404", "upstream": "nodes:16404", "enabled": true},
        {"name": "contenders>redis-5", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17405", "upstream": "nodes:16405", "enabled": true},
        {"name": "contenders>cluster-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17434", "upstream": "nodes:16434", "enabled": true},
        {"name": "contenders>cluster-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17435", "upstream": "nodes:16435", "enabled": true},
        {"name": "contenders>cluster-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17436", "upstream": "nodes:16436", "enabled": true},
        {"name": "contenders>cluster-4", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17437", "upstream": "nodes:16437", "enabled": true},
        {"name": "contenders>cluster-5", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17438", "upstream": "nodes:16438", "enabled": true},
        {"name": "contenders>cluster-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17439", "upstream": "nodes:16439", "enabled": true},
        {"name": "cluster-4>cluster-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6434", "upstream": "nodes:16434", "enabled": true},
        {"name": "cluster-5>cluster-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6435", "upstream": "nodes:16435", "enabled": true},
        {"name": "cluster-6>cluster-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6436", "upstream": "nodes:16436", "enabled": true},
        {"name": "cluster-1>cluster-4", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6437", "upstream": "nodes:16437", "enabled": true},
        {"name": "cluster-2>cluster-5", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6438", "upstream": "nodes:16438", "enabled": true},
        {"name": "cluster-3>cluster-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6439", "upstream": "nodes:16439", "enabled": true},
        {"name": "contenders>etcd-0", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17410", "upstream": "nodes:16410", "enabled": true},
        {"name": "contenders>kube-apiserver", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17415", "upstream": "nodes:16415", "enabled": true},
        {"name": "contenders>zookeeper-0", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17450", "upstream": "nodes:16450", "enabled": true},
        {"name": "contenders>consul-0", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17480", "upstream": "nodes:16480", "enabled": true},
        {"name": "contenders>consul-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17481", "upstream": "nodes:16481", "enabled": true},
        {"name": "contenders>consul-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17482", "upstream": "nodes:16482", "enabled": true},
        {"name": "contenders>consul-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17483", "upstream": "nodes:16483", "enabled": true}
      ]
  links-6:
    content: |
      [
        {"name": "contenders>redis-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17406", "upstream": "pod-6:16406", "enabled": true},
        {"name": "redis-6>redis-7", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6407", "upstream": "pod-7:16407", "enabled": true},
        {"name": "redis-6>redis-8", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6408", "upstream": "pod-8:16408", "enabled": true}
      ]
  links-7:
    content: |
      [
        {"name": "contenders>redis-7", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17407", "upstream": "pod-7:16407", "enabled": true},
        {"name": "redis-7>redis-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6406", "upstream": "pod-6:16406", "enabled": true},
        {"name": "redis-7>redis-8", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6408", "upstream": "pod-8:16408", "enabled": true}
      ]
  links-8:
    content: |
      [
        {"name": "contenders>redis-8", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17408", "upstream": "pod-8:16408", "enabled": true},
        {"name": "redis-8>redis-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6406", "upstream": "pod-6:16406", "enabled": true},
        {"name": "redis-8>redis-7", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6407", "upstream": "pod-7:16407", "enabled": true}
      ]
  links-sentinels:
    content: |
      [
        {"name": "sentinels>redis-6", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6406", "upstream": "pod-6:16406", "enabled": true},
        {"name": "sentinels>redis-7", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6407", "upstream": "pod-7:16407", "enabled": true},
        {"name": "sentinels>redis-8", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6408", "upstream": "pod-8:16408", "enabled": true},
        {"name": "contenders>sentinel-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:27401", "upstream": "sentinels:26401", "enabled": true},
        {"name": "contenders>sentinel-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:27402", "upstream": "sentinels:26402", "enabled": true},
        {"name": "contenders>sentinel-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:27403", "upstream": "sentinels:26403", "enabled": true}
      ]
  links-etcd-1:
    content: |
      [
        {"name": "contenders>etcd-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17411", "upstream": "pod-etcd-1:16411", "enabled": true},
        {"name": "etcd-1>etcd-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6412", "upstream": "pod-etcd-2:16422", "enabled": true},
        {"name": "etcd-1>etcd-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6413", "upstream": "pod-etcd-3:16423", "enabled": true}
      ]
  links-etcd-2:
    content: |
      [
        {"name": "contenders>etcd-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17412", "upstream": "pod-etcd-2:16412", "enabled": true},
        {"name": "etcd-2>etcd-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6411", "upstream": "pod-etcd-1:16421", "enabled": true},
        {"name": "etcd-2>etcd-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6413", "upstream": "pod-etcd-3:16423", "enabled": true}
      ]
  links-etcd-3:
    content: |
      [
        {"name": "contenders>etcd-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17413", "upstream": "pod-etcd-3:16413", "enabled": true},
        {"name": "etcd-3>etcd-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6411", "upstream": "pod-etcd-1:16421", "enabled": true},
        {"name": "etcd-3>etcd-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6412", "upstream": "pod-etcd-2:16422", "enabled": true}
      ]
  links-postgres-1:
    content: |
      [
        {"name": "contenders>postgres-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17431", "upstream": "pod-postgres-1:16431", "enabled": true},
        {"name": "postgres-1>postgres-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6432", "upstream": "pod-postgres-2:16432", "enabled": true}
      ]
  links-postgres-2:
    content: |
      [
        {"name": "contenders>postgres-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17432", "upstream": "pod-postgres-2:16432", "enabled": true},
        {"name": "postgres-2>postgres-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6431", "upstream": "pod-postgres-1:16431", "enabled": true}
      ]
  links-postgres-3:
    content: |
      [
        {"name": "contenders>postgres-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17433", "upstream": "pod-postgres-3:16443", "enabled": true}
      ]
  links-mysql:
    content: |
      [
        {"name": "contenders>mysql-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17441", "upstream": "pod-mysql:16441", "enabled": true},
        {"name": "contenders>mysql-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17442", "upstream": "pod-mysql:16442", "enabled": true},
        {"name": "mysql-2>mysql-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6441", "upstream": "pod-mysql:16441", "enabled": true},
        {"name": "mysql-1>mysql-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6442", "upstream": "pod-mysql:16442", "enabled": true}
      ]
  links-zookeeper-1:
    content: |
      [
        {"name": "contenders>zookeeper-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17451", "upstream": "pod-zookeeper-1:16451", "enabled": true},
        {"name": "zookeeper-1>zookeeper-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6462", "upstream": "pod-zookeeper-2:16462", "enabled": true},
        {"name": "zookeeper-1>zookeeper-2>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6472", "upstream": "pod-zookeeper-2:16472", "enabled": true},
        {"name": "zookeeper-1>zookeeper-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6463", "upstream": "pod-zookeeper-3:16463", "enabled": true},
        {"name": "zookeeper-1>zookeeper-3>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6473", "upstream": "pod-zookeeper-3:16473", "enabled": true}
      ]
  links-zookeeper-2:
    content: |
      [
        {"name": "contenders>zookeeper-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17452", "upstream": "pod-zookeeper-2:16452", "enabled": true},
        {"name": "zookeeper-2>zookeeper-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6461", "upstream": "pod-zookeeper-1:16461", "enabled": true},
        {"name": "zookeeper-2>zookeeper-1>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6471", "upstream": "pod-zookeeper-1:16471", "enabled": true},
        {"name": "zookeeper-2>zookeeper-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6463", "upstream": "pod-zookeeper-3:16463", "enabled": true},
        {"name": "zookeeper-2>zookeeper-3>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6473", "upstream": "pod-zookeeper-3:16473", "enabled": true}
      ]
  links-zookeeper-3:
    content: |
      [
        {"name": "contenders>zookeeper-3", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:17453", "upstream": "pod-zookeeper-3:16453", "enabled": true},
        {"name": "zookeeper-3>zookeeper-1", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6461", "upstream": "pod-zookeeper-1:16461", "enabled": true},
        {"name": "zookeeper-3>zookeeper-1>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6471", "upstream": "pod-zookeeper-1:16471", "enabled": true},
        {"name": "zookeeper-3>zookeeper-2", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6462", "upstream": "pod-zookeeper-2:16462", "enabled": true},
        {"name": "zookeeper-3>zookeeper-2>election", "listen": "${REDLOCK_CHAOS_ADDRESS:-0.0.0.0}:6472", "upstream": "pod-zookeeper-2:16472", "enabled": true}
      ]

networks:
  default:
    driver: bridge
