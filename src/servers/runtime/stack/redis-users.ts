/** Chooses the user as which the test logs in to a Redis of the user's compose file. */
import { type Directive, valueAmong } from './redis-directives.ts';

export interface RedisUser {
  /** Undefined for the default user. */
  readonly username: string | undefined;
  readonly password: string | undefined;
  /** Whether it may run commands such as CONFIG and REPLICAOF. */
  readonly isAdmin: boolean;
}

const GRANTS_ADMIN = /^(\+@(all|admin|dangerous)|allcommands)$/i;
const REVOKES_ADMIN =
  /^(-@(all|admin|dangerous)|nocommands|-(config|replicaof|psync|client)\b.*)$/i;

/** Empty if the user is off, or if its rules have only the hash of its password. */
const userOf = ([, name, ...rules]: Directive): RedisUser[] => {
  const lastOf = (...patterns: RegExp[]): string =>
    rules.findLast((rule) => patterns.some((pattern) => pattern.test(rule))) ?? '';
  const secret = lastOf(/^>/, /^nopass$/);
  if (lastOf(/^(on|off)$/) !== 'on' || secret === '') return [];
  const username = name === 'default' ? undefined : name;
  // AUTH needs a password beside a name, and a user with `nopass` accepts any.
  const password = secret === 'nopass' ? username && secret : secret.slice(1);
  return [{ username, password, isAdmin: GRANTS_ADMIN.test(lastOf(GRANTS_ADMIN, REVOKES_ADMIN)) }];
};

/**
 * The most privileged user whose password is known, and among equals the default user.
 * @param imagePassword the password that the image sets, unless a directive does
 */
export const redisUserAmong = (
  directives: readonly Directive[],
  imagePassword?: string,
): RedisUser => {
  const definitions = directives.filter(([name]) => name === 'user');
  // Loading an ACL file resets the default user, so Redis then ignores `requirepass`.
  const hasAclFile = definitions.length > 0 && valueAmong(directives, 'aclfile') !== undefined;
  const password = hasAclFile
    ? undefined
    : (valueAmong(directives, 'requirepass') ?? imagePassword);
  const plainDefault = { username: undefined, password, isAdmin: true };
  const users = [
    ...(definitions.some(([, name]) => name === 'default') ? [] : [plainDefault]),
    ...definitions.flatMap(userOf),
  ];
  const rankOf = ({ isAdmin, username }: RedisUser): number =>
    2 * Number(isAdmin) + Number(username === undefined);
  return users.toSorted((one, other) => rankOf(other) - rankOf(one))[0] ?? plainDefault;
};
