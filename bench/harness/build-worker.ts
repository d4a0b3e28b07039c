/**
 * Builds a worker of `starters/libraries/` or `bench/workers/` against one version of a library,
 * which comes from its registry.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { basename, extname, join, parse } from 'node:path';
import { z } from 'zod';
import { adapted, type Packages } from '../../src/cli/init/locks/adaptations.ts';
import { shellWords } from '../../src/model/shell-words.ts';

const WORKERS = join(import.meta.dirname, '..', 'workers');
/** The programs that `init` writes. */
const SHIPPED = join(import.meta.dirname, '..', '..', 'starters', 'libraries');
export const CACHE = join(homedir(), '.cache', 'redlock-chaos', 'bench');

/** Old libraries need old runtimes, which come from conda-forge. */
const OLD_RUNTIMES = {
  'python-3.6': ['python=3.6.15', 'pip=21.3.1'],
  'python-3.7': ['python=3.7', 'pip'],
  'python-3.11': ['python=3.11', 'pip'],
  'java-11': ['openjdk=11.0.30'],
} as const;

export const recipeSchema = z.strictObject({
  /** Files of a language's folder in `starters/libraries/` or `bench/workers/`. The first is the program. */
  sources: z.tuple([z.string()], z.string()),
  /** A crate's features follow its name: `tokio+macros`. */
  package: z.string(),
  /** Further packages, with their versions. A Maven classifier follows its artifact and a colon. */
  with: z.record(z.string(), z.string()).default({}),
  runtime: z.enum(['python-3.6', 'python-3.7', 'java-11']).optional(),
});
export interface Recipe extends z.output<typeof recipeSchema> {
  /** Texts to replace in the sources. */
  readonly edits?: Readonly<Record<string, string>>;
}

export interface Worker {
  /** An executable. Its arguments name variants. */
  readonly path: string;
  /** Changes with the sources and the packages. */
  readonly digest: string;
}

interface Build {
  readonly folder: string;
  readonly sources: Recipe['sources'];
  readonly packages: readonly (readonly [name: string, version: string])[];
  /** The path of a program of the recipe's runtime, if it names one. */
  readonly ofRuntime: (program: string) => string | undefined;
}

interface Language {
  readonly folder: string;
  /** The program protocol, which every worker gets. */
  readonly protocol: readonly string[];
  readonly install: (build: Build) => void;
  /** @returns the command that starts the worker */
  readonly compile: (build: Build) => readonly string[];
}

const run = (cwd: string, program: string, ...args: string[]): void => {
  execFileSync('nice', ['-n', '15', program, ...args], {
    cwd,
    stdio: ['ignore', 2, 2],
    env: { ...process.env, GOWORK: 'off' },
  });
};

/** Many of the pinned releases have no build for a later Python. */
const pythonOf = ({ ofRuntime }: Build): string =>
  ofRuntime('python') ?? join(installRuntime('python-3.11'), 'bin', 'python');

const pomOf = ({ packages }: Build): string => {
  const dependencies = packages.map(([name, version]) => {
    const [group, artifact, platform] = name.split(':');
    const classifier = platform ? `<classifier>${platform}</classifier>` : '';
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>${classifier}</dependency>`;
  });
  return `<project><modelVersion>4.0.0</modelVersion><groupId>bench</groupId><artifactId>worker</artifactId><version>1</version>
<dependencies>${dependencies.join('\n')}</dependencies></project>`;
};

const installWithNpm = ({ folder, packages }: Build): void => {
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ private: true, dependencies: Object.fromEntries(packages) }),
  );
  run(folder, 'npm', 'install', '--loglevel=error', '--no-audit', '--no-fund', '--ignore-scripts');
};

const LANGUAGES: Readonly<Record<string, Language>> = {
  '.py': {
    folder: 'python',
    protocol: ['protocol.py'],
    install: (build) => {
      const pins = build.packages.map((pin) => pin.join('=='));
      run(
        build.folder,
        pythonOf(build),
        '-m',
        'pip',
        'install',
        '--quiet',
        '--disable-pip-version-check',
        '--target',
        '.',
        ...pins,
      );
    },
    // -S hides the machine's own packages.
    compile: (build) => [pythonOf(build), '-S', join(build.folder, build.sources[0])],
  },
  '.mjs': {
    folder: 'node',
    protocol: ['protocol.mjs'],
    install: installWithNpm,
    compile: ({ folder, sources }) => [process.execPath, join(folder, sources[0])],
  },
  // A starter in TypeScript, such as `wallet/wallet.mts`. Its recipe must have the package `tsx`.
  '.mts': {
    folder: '../../starters',
    protocol: [],
    install: installWithNpm,
    compile: ({ folder, sources }) => {
      const program = join(folder, basename(sources[0]));
      return [process.execPath, '--import', createRequire(program).resolve('tsx'), program];
    },
  },
  '.go': {
    folder: 'go',
    protocol: ['protocol.go'],
    install: ({ folder, packages }) =>
      writeFileSync(
        join(folder, 'go.mod'),
        `module worker\n\ngo 1.27\n\n${packages.map((pin) => `require ${pin.join(' ')}\n`).join('')}`,
      ),
    compile: ({ folder, sources }) => {
      const program = join(folder, parse(sources[0]).name);
      run(folder, 'go', 'build', '-mod=mod', '-buildvcs=false', '-o', program, ...sources);
      return [program];
    },
  },
  '.java': {
    folder: 'java',
    protocol: ['Protocol.java', 'Asker.java'],
    install: (build) => {
      writeFileSync(join(build.folder, 'pom.xml'), pomOf(build));
      const goal = 'org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies';
      run(build.folder, 'mvn', '--batch-mode', '--quiet', goal, '-DoutputDirectory=lib');
    },
    compile: ({ folder, sources, ofRuntime }) => {
      run(
        folder,
        ofRuntime('javac') ?? 'javac',
        '-proc:none',
        '-cp',
        'lib/*',
        '-d',
        'classes',
        ...sources,
      );
      const quickStart = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx128m'];
      return [
        ofRuntime('java') ?? 'java',
        ...quickStart,
        '-cp',
        `${folder}/classes:${folder}/lib/*`,
        parse(sources[0]).name,
      ];
    },
  },
  '.rs': {
    folder: 'rust',
    protocol: [],
    // Cargo installs the packages when it compiles.
    install: () => {},
    compile: ({ folder, sources, packages }) => {
      const { name: program } = parse(sources[0]);
      const dependencies = packages.map(([spec, version]) => {
        const [name, ...features] = spec.split('+');
        return `${name} = { version = "=${version}", features = ${JSON.stringify(features)} }\n`;
      });
      const head = `[package]\nname = "program"\nedition = "2024"\n[[bin]]\nname = "${program}"\npath = "${sources[0]}"\n`;
      writeFileSync(
        join(folder, 'Cargo.toml'),
        `${head}[profile.dev]\ndebug = false\n[dependencies]\n${dependencies.join('')}`,
      );
      run(folder, 'cargo', 'build', '--quiet', '--target-dir', 'target');
      return [join(folder, 'target', 'debug', program)];
    },
  },
};

export const digestOf = (inputs: unknown): string =>
  createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 12);

/** Skips a step whose stamp has this digest. An interrupted step leaves no stamp. */
export const once = (stamp: string, digest: string, step: () => void): void => {
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === digest) return;
  rmSync(stamp, { force: true });
  step();
  writeFileSync(stamp, digest);
};

const installRuntime = (runtime: keyof typeof OLD_RUNTIMES): string => {
  const prefix = join(CACHE, runtime);
  const packages = OLD_RUNTIMES[runtime];
  once(join(prefix, '.installed'), digestOf(packages), () => {
    rmSync(prefix, { recursive: true, force: true });
    run(
      CACHE,
      'micromamba',
      'create',
      '--quiet',
      '--yes',
      '--prefix',
      prefix,
      '--override-channels',
      '-c',
      'conda-forge',
      ...packages,
    );
  });
  return prefix;
};

const languageOf = (source: string): Language => {
  const language = LANGUAGES[extname(source)];
  if (language) return language;
  throw new Error(`${source}: a worker ends in ${Object.keys(LANGUAGES).join(', ')}`);
};

/** Where a source file of a recipe is in the repository. */
export const sourcePath = (source: string): string => {
  const { folder } = languageOf(source);
  const own = join(WORKERS, folder, source);
  return existsSync(own) ? own : join(SHIPPED, folder, source);
};

/** `init` knows a package without its group in Maven, and without its extras in pip. */
const packagesAmong = (pins: Build['packages']): Packages => {
  const versions = new Map(
    pins.map(([name, version]) => [name.replace(/^.*:|\[.*/g, ''), version]),
  );
  return { has: (name) => versions.has(name), versionOf: (name) => versions.get(name) };
};

/** A shipped program is adapted to the packages, as `init` would adapt it. */
const textOf = (source: string, pins: Build['packages']): string => {
  const path = sourcePath(source);
  const text = readFileSync(path, 'utf8');
  return path.startsWith(SHIPPED) ? adapted(text, packagesAmong(pins)) : text;
};

/**
 * Programs with the same packages share one folder, so that those are installed once.
 * @param text is built in the place of the program's own text
 */
export const buildWorker = (recipe: Recipe, version: string, text?: string): Worker => {
  const [program] = recipe.sources;
  const language = languageOf(program);
  const sources: Recipe['sources'] = [...recipe.sources, ...language.protocol];
  const packages = [[recipe.package, version] as const, ...Object.entries(recipe.with)];
  const edits = Object.entries(recipe.edits ?? {});
  const texts = sources.map((source) =>
    edits.reduce(
      (edited, [before, after]) => edited.replace(before, after),
      source === program && text !== undefined ? text : textOf(source, packages),
    ),
  );
  // Edited sources have the same names, so they need a folder of their own.
  const installed = digestOf([packages, recipe.runtime, ...edits]);
  const digest = digestOf([installed, texts]);
  const folder = join(
    CACHE,
    `${recipe.package.replace(/^@|\+.*/g, '').replace(/[/:]/g, '-')}-${version}`,
    `${basename(language.folder)}-${installed}`,
  );
  const launcher = join(folder, 'launchers', parse(program).name);
  const path = join(launcher, 'worker');
  once(join(launcher, '.compiled'), digest, () => {
    console.error(`building ${program} with ${recipe.package} ${version}`);
    mkdirSync(CACHE, { recursive: true });
    const prefix = recipe.runtime && installRuntime(recipe.runtime);
    const build = {
      folder,
      sources,
      packages,
      ofRuntime: (name: string) => prefix && join(prefix, 'bin', name),
    };
    once(join(folder, '.installed'), installed, () => {
      rmSync(folder, { recursive: true, force: true });
      mkdirSync(folder, { recursive: true });
      language.install(build);
    });
    for (const [index, source] of sources.entries()) {
      writeFileSync(join(folder, basename(source)), texts[index] ?? '');
    }
    mkdirSync(launcher, { recursive: true });
    writeFileSync(path, `#!/bin/sh\nexec ${shellWords(language.compile(build))} "$@"\n`, {
      mode: 0o755,
    });
  });
  return { path, digest };
};
