/**
 * Finds the *migrations* of a stack: the setups that only fill its servers. A test of the data runs
 * those after the stack has started, together with `--setup`, so that one dump can stand for both.
 */

import { dependenciesOf, imageOf } from './project.ts';
import { runsOwnCode } from './purposes.ts';
import type { Stack } from './stack.ts';

const COPIED_PRODUCTS: readonly unknown[] = ['postgresql', 'mysql', 'redis'];

/**
 * Why this setup must run while the stack starts, as a clause that follows "because".
 * @returns undefined if it is a migration
 */
export const whyRunsAtStart = (stack: Stack, setup: string): string | undefined => {
  const { project, servers, setups, support } = stack;
  const uncopied = servers.find(({ product }) => !COPIED_PRODUCTS.includes(product));
  if (uncopied) return `the test cannot copy the data of ${uncopied.name}`;
  // A scheduler may need the tables without saying so in `depends_on`.
  const scheduler = support.find((name) => runsOwnCode(stack, name));
  if (scheduler) return `${scheduler} may need its result, and starts with the servers`;
  const serverImages = servers.map(({ name }) => imageOf(project, name));
  const withServerImage = setups.filter((name) => serverImages.includes(imageOf(project, name)));
  if (withServerImage.includes(setup)) {
    return 'it has the image of a server, and may create the account with which the test connects';
  }
  const dependent = [...servers.map(({ name }) => name), ...support, ...withServerImage].find(
    (name) => dependenciesOf(project, name).includes(setup),
  );
  return dependent && `${dependent} depends on it`;
};

export const migrationsOf = (stack: Stack): string[] =>
  stack.setups.filter((setup) => whyRunsAtStart(stack, setup) === undefined);
