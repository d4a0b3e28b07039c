/** The applications of the benchmark: a folder each, with its sources and `application.yaml`. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { QUESTION_IDS } from '../../src/model/question.ts';
import { CACHE, digestOf, once } from '../harness/build-worker.ts';

const schema = z.strictObject({
  title: z.string(),
  kind: z.string(),
  /** Stands behind its findings on the page: where their control is, or that no fix exists. */
  fix: z.string().optional(),
  /** A shell command, which runs in a copy of the folder. */
  install: z.string(),
  /** What follows `redlock-chaos test`, as typed in a shell. */
  run: z.string(),
  /** The variable MISTAKE turns it on. It is found if `question` then fails. */
  mistake: z.strictObject({ what: z.string(), question: z.enum(QUESTION_IDS) }).optional(),
});

export type Application = z.output<typeof schema> & { readonly name: string };

export const readApplications = (): Application[] =>
  readdirSync(import.meta.dirname, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => ({
      name,
      ...schema.parse(
        parse(readFileSync(join(import.meta.dirname, name, 'application.yaml'), 'utf8')),
      ),
    }));

export const subjectOf = ({ name }: Application, hasMistake: boolean): string =>
  hasMistake ? `${name}+mistake` : name;

/** @returns the folder in which it runs, and a digest of its sources */
export const install = ({
  name,
  install: command,
}: Application): { folder: string; digest: string } => {
  const sources = join(import.meta.dirname, name);
  const folder = join(CACHE, 'applications', name);
  const files = readdirSync(sources, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const digest = digestOf(
    files.map((file) => readFileSync(join(file.parentPath, file.name), 'utf8')),
  );
  once(join(folder, '.installed'), digest, () => {
    console.error(`installing ${name}`);
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    cpSync(sources, folder, { recursive: true });
    execFileSync('nice', ['-n', '15', 'sh', '-c', command], {
      cwd: folder,
      stdio: ['ignore', 'ignore', 2],
    });
  });
  return { folder, digest };
};
