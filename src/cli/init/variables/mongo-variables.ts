/** Recognises the variables that lead an application to MongoDB, and leads them to the test's. */
import type { ProjectVariable } from './project-variables.ts';

const URL_NAME = /(MONGO\w*|^DATABASE|^DB)_(UR[LI]|DSN|CONNECTION(_STRING)?)$/;

export const MONGO_URL = 'mongodb://{data}/app';

export const mongoValues = (variables: readonly ProjectVariable[]): Record<string, string> =>
  Object.fromEntries(
    variables.flatMap(({ name, value }) => {
      if (/^mongodb(\+srv)?:/.test(value) || URL_NAME.test(name)) return [[name, MONGO_URL]];
      const [, part] = /MONGO_?(?:DB_)?(HOST|PORT)$/.exec(name) ?? [];
      return part ? [[name, `{data.${part.toLowerCase()}}`]] : [];
    }),
  );
