/** Tells the user what the guard has stopped, and how to go on. */

import { relative } from 'node:path';
import { BypassError } from '../../model/errors.ts';
import { list } from '../../model/phrases.ts';
import { shellWords } from '../../model/shell-words.ts';
import { addressInWords, leadsTo, realPathOf } from './database-address.ts';
import type { Trespass } from './guard-server.ts';
import { mentionsOfDatabases, mentionsOfRedis } from './project-databases.ts';

const MOST_FILES = 4;

/**
 * A sentence that lists the project's files with this address, or nothing if there are none. It
 * lists several, since the guard cannot tell which of them the command has read.
 */
const originOf = async ({ protocol, destination }: Trespass): Promise<string> => {
  const mentions = protocol === 'Redis' ? mentionsOfRedis() : mentionsOfDatabases();
  const fits = await Promise.all(mentions.map(({ address }) => leadsTo(address, destination)));
  const files = [...new Set(mentions.filter((_, index) => fits[index]).map(({ file }) => file))];
  if (files.length === 0) return '';
  const more = files.length > MOST_FILES ? ['other files'] : [];
  return `That address is in ${list([...files.slice(0, MOST_FILES), ...more])}. `;
};

/** @param advice how to lead the application to the test's database */
export const trespassError = async (trespass: Trespass, advice: string): Promise<BypassError> => {
  const { by, protocol, destination, action } = trespass;
  const hintFor = (address: string): string =>
    `${advice} If it is meant to use that database, and the test may change the data there, add --allow-database ${shellWords([address])}.`;
  const address = addressInWords(destination);
  if (action === undefined) {
    const [verb, step] =
      protocol === 'Redis' ? ['use', 'its first command'] : ['log in to', 'the login'];
    return new BypassError(
      `${by} tried to ${verb} ${protocol} at ${address}, which the test did not start. The test stopped it before ${step}`,
      { hint: `${await originOf(trespass)}${hintFor(address)}` },
    );
  }
  const file = relative(realPathOf('.'), address);
  const reason = action === 'open' ? ', since in WAL mode it cannot tell a read from a write' : '';
  return new BypassError(
    `${by} tried to ${action} the SQLite file ${file}, which is not the test's database. The test stopped it before any change${reason}`,
    { hint: hintFor(file) },
  );
};
