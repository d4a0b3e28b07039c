/** Tells whether a stack trace of the application would be of any use, before one has been seen. */

import type { ProjectFiles } from '../../../../testbed/project-files.ts';

const READABLE_COMMAND =
  /(?:^|[\s/])(?:node|tsx|ts-node|python[\d.]*|flask|gunicorn|uvicorn|celery|ruby|bundle|rails|puma|java)(?:\s|$)/;
const READABLE_PROJECT =
  /^(?:package\.json|pyproject\.toml|requirements\.txt|manage\.py|Gemfile|pom\.xml|build\.gradle(?:\.kts)?)$/;
/** A service in one of these languages often has a `package.json` too, for its pages or tests. */
const OTHER_SOURCE = /\.(?:go|rs|php|cs|fs|exs?|erl|hs|swift|dart|cpp|c)$/;
const DEEPEST_FOLDER = 3;

/** False if the language is not known to be one whose traces frames.ts reads. */
export const hasReadableTraces = (command: readonly string[], files: ProjectFiles): boolean => {
  if (READABLE_COMMAND.test(command.join(' '))) return true;
  const paths = files.list(DEEPEST_FOLDER);
  return (
    paths.some((path) => READABLE_PROJECT.test(path)) &&
    !paths.some((path) => OTHER_SOURCE.test(path))
  );
};
