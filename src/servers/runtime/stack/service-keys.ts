/**
 * Classifies the keys of a service in the user's compose file. A run's copy of the service must not
 * be able to reach the user's real containers or this machine. So each key is either copied, or
 * replaced, or copied only with a safe value. A key that is not listed here, such as `privileged`,
 * is refused.
 */
import type { Service } from './project.ts';

/** Keys that act only inside the container, so the copy gets them as they are. */
const HARMLESS_KEYS = [
  'command',
  'entrypoint',
  'environment',
  'env_file',
  'working_dir',
  'user',
  'group_add',
  'init',
  'platform',
  'stdin_open',
  'healthcheck',
  'stop_signal',
  'stop_grace_period',
  'read_only',
  'tmpfs',
  'sysctls',
  'cap_drop',
  'configs',
  'secrets',
  'cpus',
  'cpuset',
  'cpu_count',
  'cpu_percent',
  'cpu_shares',
  'cpu_quota',
  'cpu_period',
  'cpu_rt_period',
  'cpu_rt_runtime',
  'mem_limit',
  'mem_reservation',
  'mem_swappiness',
  'memswap_limit',
  'oom_kill_disable',
  'oom_score_adj',
  'shm_size',
  'pids_limit',
  'ulimits',
  'blkio_config',
  'storage_opt',
];

/** Keys that must be set on the container that owns the service's network namespace. */
export const NETWORK_KEYS = [
  'hostname',
  'domainname',
  'extra_hosts',
  'dns',
  'dns_opt',
  'dns_search',
];

/**
 * Keys for which the copy has its own value, or none. With `logging` or `tty`, the engine's log
 * would be missing or in another format.
 */
const REPLACED_KEYS = [
  'image',
  'build',
  'pull_policy',
  'pull_refresh_after',
  'container_name',
  'restart',
  'depends_on',
  'volumes',
  'scale',
  'networks',
  'network_mode',
  'ports',
  'expose',
  'links',
  'mac_address',
  'labels',
  'label_file',
  'annotations',
  'profiles',
  'extends',
  'develop',
  'attach',
  'logging',
  'tty',
  'cgroup_parent',
];

/**
 * The capabilities that a copy may add: Docker's default set, and four that databases ask for.
 * Others are unsafe. NET_ADMIN, for example, could add a route out of the run's network.
 */
const CAPABILITIES = [
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'KILL',
  'MKNOD',
  'NET_BIND_SERVICE',
  'NET_RAW',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
  'IPC_LOCK',
  'SYS_NICE',
  'SYS_PTRACE',
  'SYS_RESOURCE',
];

const matches =
  (pattern: RegExp) =>
  (value: unknown): boolean =>
    pattern.test(String(value));
const isUnprivileged = (hook: unknown): boolean =>
  !(hook as { readonly privileged?: boolean }).privileged;

/** Keys that the copy gets if their value, or each item of their list, passes the test. */
const SAFE_VALUES = new Map<string, (value: unknown) => boolean>([
  ['cap_add', (name) => CAPABILITIES.includes(String(name).toUpperCase().replace(/^CAP_/, ''))],
  ['security_opt', matches(/^(no-new-privileges|seccomp|apparmor|label)\b/)],
  ['pid', matches(/^service:/)],
  ['ipc', matches(/^(service:|(none|private|shareable)$)/)],
  ['cgroup', matches(/^private$/)],
  ['runtime', matches(/^(runc|crun|runsc)$/)],
  ['post_start', isUnprivileged],
  ['pre_stop', isUnprivileged],
  // Reserving devices, such as a GPU, would give the copy hardware of this machine.
  ['deploy', (deploy) => !(deploy as Service['deploy'])?.resources?.reservations?.['devices']],
]);

export const isCopiedKey = (key: string): boolean =>
  HARMLESS_KEYS.includes(key) || SAFE_VALUES.has(key);

/**
 * The first setting that is not known to be safe, such as `pid: host`, or undefined. The values of
 * unknown keys may be secrets, and are left out.
 */
export const unsafeSettingOf = (service: Service): string | undefined => {
  for (const [key, value] of Object.entries(service)) {
    const isSafeWithAnyValue = [HARMLESS_KEYS, NETWORK_KEYS, REPLACED_KEYS].some((keys) =>
      keys.includes(key),
    );
    // `privileged: false` asks for nothing, and Compose ignores keys that begin with `x-`.
    if (!value || key.startsWith('x-') || isSafeWithAnyValue) continue;
    // An unknown key has no test, so each of its values counts as unsafe.
    const isSafe = SAFE_VALUES.get(key);
    const unsafe = [value].flat().find((item) => !isSafe?.(item));
    if (unsafe === undefined) continue;
    if (!isSafe) return key;
    if (typeof unsafe === 'string') return `${key}: ${unsafe}`;
    // Only `deploy` and the two hooks have objects as values.
    return key === 'deploy' ? 'devices under deploy' : `a privileged ${key} hook`;
  }
  return undefined;
};
