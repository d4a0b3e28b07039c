/**
 * Reads from a project's compose files whether its Redis evicts keys. That matters if the test
 * starts servers of its own in place of those, since they would not show the policy.
 */

import { posix } from 'node:path';
import { isRecord } from '../../model/is-record.ts';
import { readComposeText } from '../../servers/runtime/compose/file.ts';
import type { ProjectFiles } from '../../testbed/project-files.ts';

const COMPOSE_FILE = /(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/;
const REDIS_IMAGE = /(^|\/)(redis|valkey)(-stack(-server)?)?(:|@|$)/;
/** As an argument, as a variable, or as a line of redis.conf that is no comment. */
const EVICTING_POLICY = /^[^#\n]*maxmemory.policy\W+(volatile|allkeys)-/im;
const MOUNTED_SETTINGS = /(?<=")[^":]+\.conf(?=[":])/g;

const redisServicesIn = (text: string): unknown[] => {
  try {
    const { services } = readComposeText(text) as { readonly services: object };
    return Object.values(services).filter(
      (service) => isRecord(service) && REDIS_IMAGE.test(String(service['image'])),
    );
  } catch {
    // The test does not use this file, so a mistake in it is no reason to refuse the command.
    return [];
  }
};

/** Every Redis of a file must evict, since a project may have one for its cache and one for locks. */
export const evictsKeys = (project: ProjectFiles): boolean =>
  project
    .list(1)
    .filter((path) => COMPOSE_FILE.test(path))
    .some((path) => {
      const evicts = (service: unknown): boolean => {
        const settings = JSON.stringify(service);
        const mounted = (settings.match(MOUNTED_SETTINGS) ?? [])
          .filter((file) => !posix.isAbsolute(file))
          .map((file) => project.read(posix.join(posix.dirname(path), file)));
        return [settings, ...mounted].some((text) => EVICTING_POLICY.test(text));
      };
      const services = redisServicesIn(project.read(path));
      return services.length > 0 && services.every(evicts);
    });
