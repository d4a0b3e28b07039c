/** Reads a project's lists of dependencies, in any of the usual languages. */

import { type ProjectFiles, packageSectionIn } from './project-files.ts';

const MANIFEST =
  /^(requirements[\w-]*(\/\w+)?\.(txt|in)|pyproject\.toml|Pipfile|Gemfile|pom\.xml|build\.gradle(\.kts)?|go\.mod|composer\.json|mix\.exs|setup\.(py|cfg)|Cargo\.toml|build\.sbt|.*\.csproj)$/;
const COMMENT = /<!--.*?-->|(^|\s)(#|\/\/)[^\n]*/gs;

export interface Manifest {
  readonly file: string;
  /** In lower case. Only JavaScript's list is parsed, so `celery[redis]>=5` gives two words. */
  readonly words: readonly string[];
}

/** The lists in enclosing folders count too, as `requirements.txt` does for `src/manage.py`. */
export const manifestsIn = (files: ProjectFiles): Manifest[] => [
  { file: 'package.json', words: [...packageSectionIn(files, 'dependencies').keys()] },
  ...['.', ...files.outerFolders].map(files.within).flatMap(({ list, read }) =>
    list(1)
      .filter((file) => MANIFEST.test(file))
      .map((file) => ({
        file,
        words:
          read(file)
            .replace(COMMENT, ' ')
            .toLowerCase()
            .match(/[a-z][\w-]*/g) ?? [],
      })),
  ),
];
