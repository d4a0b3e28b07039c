/**
 * Says which instances belong to which role. Each role has instances of its own, so that a fault
 * can hit a worker and leave the web process alone.
 *
 * The instances are numbered through all roles. `c1` and `c2` belong to the first role, which gets
 * the requests, and `c3` and `c4` to the second.
 */

export const INSTANCES_PER_ROLE = 2;
/** Every instance costs memory and time at each start. */
export const MOST_ROLES = 6;

export interface Role {
  readonly name: string;
  /**
   * The shell command that starts an instance, as in a Procfile. Absent if the role is the service
   * of this name in the user's compose file, whose instances are containers.
   */
  readonly command?: string;
  /** The port in such a container, if the user has named it. */
  readonly port?: number;
}

/** A `Source`, as far as roles are concerned. `roles` is absent for a single command. */
interface HasRoles {
  readonly kind: string;
  readonly roles?: readonly Role[];
}

export const rolesOf = ({ roles = [] }: HasRoles): readonly Role[] => roles;

export const runsInContainers = (source: HasRoles): boolean =>
  rolesOf(source).some(({ command }) => command === undefined);

/** The instances that a test of the data starts. A single command has `c1` and `c2`. */
export const instancesOf = (source: HasRoles): string[] =>
  Array.from(
    { length: INSTANCES_PER_ROLE * Math.max(1, rolesOf(source).length) },
    (_, index) => `c${index + 1}`,
  );

/** Counts from 0, so it is 2 for `c3`. */
export const positionOf = (instance: string): number => Number.parseInt(instance.slice(1), 10) - 1;

export const roleIndexOf = (instance: string): number =>
  Math.floor(positionOf(instance) / INSTANCES_PER_ROLE);

/**
 * The role of an instance such as `c3`, or undefined for a single command. A scenario of the lock
 * may start more than two instances, and then there is only one role.
 */
export const roleOf = (source: HasRoles, instance: string): Role | undefined => {
  const roles = rolesOf(source);
  return roles[roleIndexOf(instance)] ?? roles[0];
};

/** Matches a command that is more than one program, or that has its own `exec`. */
const NEEDS_SHELL = /[;&|(\n]|^\s*(?:\w+=\S*\s+)*exec\s/;

/**
 * The words that run a role's command. Where it can, the shell replaces itself with the program, so
 * that the program gets the SIGTERM of a deploy.
 */
export const wordsOfCommand = (command: string): string[] => {
  // `exec` cannot run a command that begins with `NAME=value`, but `env` can.
  const exec = /^\s*\w+=/.test(command) ? 'exec env' : 'exec';
  return ['sh', '-c', NEEDS_SHELL.test(command) ? command : `${exec} ${command}`];
};
