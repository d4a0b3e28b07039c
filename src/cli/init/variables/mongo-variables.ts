/** Recognises the variables that lead an application to MongoDB, and leads them to the test's. */

import { urlOf } from '../../../servers/addresses.ts';
import { databaseVariables } from '../../../servers/data-server.ts';
import { SIGNS } from '../../../servers/product-signs.ts';
import type { Servers } from '../dependencies.ts';
import type { ProjectVariable } from './project-variables.ts';

const URL_NAME = /(MONGO\w*|^DATABASE|^DB)_(UR[LI]|DSN|CONNECTION(_STRING)?)$/;
const PART_NAME = /(?:MONGO_?(?:DB_)?|^DB_|^DATABASE_)(HOST|PORT)$/;

const isMongoUrl = (value: string): boolean => urlOf(value)?.product === 'mongodb';

export const namesMongo = ({ name, value }: ProjectVariable): boolean =>
  isMongoUrl(value) || SIGNS.mongodb.word.test(name);

/** It includes the variables that the test sets by itself, if the project names them. */
export const mongoValues = (
  variables: readonly ProjectVariable[],
  { hasRedis }: Servers,
): Record<string, string> => {
  const placeholderOf = (part: string): string => `{${hasRedis ? 'data.' : ''}${part}}`;
  const { MONGODB_URL: url = '' } = databaseVariables(
    'mongodb',
    placeholderOf('host'),
    placeholderOf('port'),
  );
  return Object.fromEntries(
    variables.flatMap(({ name, value }) => {
      if (isMongoUrl(value) || URL_NAME.test(name)) return [[name, url]];
      const [, part] = PART_NAME.exec(name) ?? [];
      return part ? [[name, placeholderOf(part.toLowerCase())]] : [];
    }),
  );
};
