/** Writes and builds the compose project that the benchmarks time: a bicycle rental. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lookForCompose } from '../../src/servers/runtime/stack/compose-program.ts';
import {
  COMPOSE_ENVIRONMENT,
  type Files,
  openImages,
  rentalInContainers,
} from '../../tests/services/compose/projects.fixture.ts';
import { env } from './product.ts';

export const writeProject = (folder: string, files: Files): void => {
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
};

/** Later commands of the benchmark use the images. Disposing of the result removes them. */
export const buildRental = async (cwd: string): Promise<AsyncDisposable> => {
  writeProject(cwd, rentalInContainers());
  const images = await openImages();
  Object.assign(env, COMPOSE_ENVIRONMENT);
  const [compose = 'docker-compose', ...words] = lookForCompose() ?? [];
  try {
    execFileSync(compose, [...words, 'build'], { cwd, env, stdio: 'ignore' });
  } catch (error) {
    await images[Symbol.asyncDispose]();
    throw error;
  }
  return images;
};
