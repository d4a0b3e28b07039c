/**
 * The labels of all containers and networks of a run: those of compose, so that `docker compose -p`
 * works on them, and ours.
 */
import { dirname } from 'node:path';

export const RUN_LABEL = 'redlock-chaos.run';
export const KEPT_LABEL = 'redlock-chaos.kept';
export const OWNER_LABEL = 'redlock-chaos.owner';

export interface LabelOptions {
  readonly project: string;
  readonly kept: boolean;
  readonly owner: string;
  /** The compose file. */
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
 * `docker compose ps`, `logs` and `down` ignore containers without a config-hash. Its value matters
 * to `up` alone.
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
