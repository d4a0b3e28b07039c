/** The arguments that give a worker its servers. */

/** Servers that redlock-chaos has not built in. Their programs must be on the PATH. */
const OWN_SERVERS: Readonly<Record<string, { readonly start: string; readonly address: string }>> =
  {
    'etcd-v2': {
      start:
        'etcd --enable-v2 --data-dir {folder}/data --listen-client-urls http://{host}:{port} --advertise-client-urls http://{host}:{port} --listen-peer-urls http://{host}:{peer-port}',
      address: 'ETCD_V2={server}',
    },
    memcached: { start: 'memcached -u nobody -l {host} -p {port}', address: 'MEMCACHED={server}' },
    mongodb: {
      start: 'mongod --bind_ip {host} --port {port} --dbpath {folder} --nounixsocket',
      address: 'MONGODB_URI=mongodb://{server}/?directConnection=true',
    },
  };

/** `on`: a value of `--on`, or one of the servers above. */
export const serverArguments = (on: string): string[] => {
  const own = OWN_SERVERS[on];
  return own ? ['--server', own.start, '--env', own.address] : ['--on', on];
};
