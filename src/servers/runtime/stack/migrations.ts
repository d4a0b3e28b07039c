/**
 * Finds the *migrations* of a stack: the setups that only fill its servers. A test of the data runs
 * those after the stack has started, together with `--setup`, so that one dump can stand for both.
 */

import { dependenciesOf, imageOf } from './project.ts';
import { runsOwnCode } from './purposes.ts';
import type { Stack } from './stack.ts';

const COPIED_PRODUCTS: readonly unknown[] = ['postgresql', 'mysql', 'redis'];

export const migrationsOf = (stack: Stack): string[] => {
  const { project, servers, setups, support } = stack;
  // A scheduler may need the tables without saying so in `depends_on`.
  const mustRunAtStart =
    servers.some(({ product }) => !COPIED_PRODUCTS.includes(product)) ||
    support.some((name) => runsOwnCode(stack, name));
  if (mustRunAtStart) return [];
  // A setup with the tools of a server may create the account with which the test connects.
  const serverImages = servers.map(({ name }) => imageOf(project, name));
  const atStart = [
    ...servers.map(({ name }) => name),
    ...support,
    ...setups.filter((name) => serverImages.includes(imageOf(project, name))),
  ].flatMap((name) => [name, ...dependenciesOf(project, name)]);
  return setups.filter((name) => !atStart.includes(name));
};
