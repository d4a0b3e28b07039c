/**
 * The labels that a run puts on its Docker containers and networks. Our own labels name the run and
 * the process that created it, so that leftovers can be found and removed. The labels of Compose
 * are set too, so that the user can inspect a run with `docker compose -p`.
 */
import { dirname } from 'node:path';

export const RUN_LABEL = 'redlock-chaos.run';
export const KEPT_LABEL = 'redlock-chaos.kept';
export const OWNER_LABEL = 'redlock-chaos.owner';

export interface LabelOptions {
  readonly project: string;
  readonly kept: boolean;
  readonly owner: string;
  /** The path of the compose file. */
  readonly file: string;
}

export const runLabels = ({ project, kept, owner }: LabelOptions): Record<string, string> => ({
  [RUN_LABEL]: project,
  [OWNER_LABEL]: owner,
  ...(kept && { [KEPT_LABEL]: 'true' }),
});

export const networkLabels = (
  options: LabelOptions,
  network = 'default',
): Record<string, string> => ({
  ...runLabels(options),
  'com.docker.compose.project': options.project,
  'com.docker.compose.network': network,
});

/**
 * The config-hash is a dummy. `docker compose ps`, `logs` and `down` ignore containers without one,
 * and only `up` looks at its value.
 */
export const containerLabels = (
  options: LabelOptions,
  service: string,
): Record<string, string> => ({
  ...runLabels(options),
  'com.docker.compose.project': options.project,
  'com.docker.compose.service': service,
  'com.docker.compose.container-number': '1',
  'com.docker.compose.oneoff': 'False',
  'com.docker.compose.config-hash': 'redlock-chaos',
  'com.docker.compose.project.config_files': options.file,
  'com.docker.compose.project.working_dir': dirname(options.file),
});
