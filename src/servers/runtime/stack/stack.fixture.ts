/**
 * Builds the user's compose project for tests of `--stack`, from services in the form that
 * `docker compose config` prints.
 */
import { type Project, parseProject } from './project.ts';

export const projectOf = (services: object): Project =>
  parseProject(['compose.yml'], { name: 'shop', services });

/** The `depends_on` of a service that starts after this one. */
export const after = (service: string, condition = 'service_started') => ({
  depends_on: { [service]: { condition } },
});

/** The `build` of a service with this Dockerfile. */
export const built = (dockerfile: string, context = '.') => ({
  build: { context, dockerfile_inline: dockerfile },
});
