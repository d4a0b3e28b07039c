/** Projects in the form that `docker compose config` prints. */
import { type Project, parseProject } from './project.ts';

export const projectOf = (services: object): Project =>
  parseProject(['compose.yml'], { name: 'shop', services });

export const after = (service: string, condition = 'service_started') => ({
  depends_on: { [service]: { condition } },
});
