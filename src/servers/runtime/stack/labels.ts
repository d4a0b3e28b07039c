/**
 * Reads the labels by which the user corrects our guesses about a service of their compose file,
 * such as `redlock-chaos.role: setup` and `redlock-chaos.port: "8000"`.
 */
import { UsageError } from '../../../model/errors.ts';
import type { Project } from './project.ts';

export const ROLE_LABEL = 'redlock-chaos.role';
const PORT_LABEL = 'redlock-chaos.port';
const KINDS = ['application', 'server', 'setup', 'support', 'unused'] as const;

export type LabelledKind = (typeof KINDS)[number];

export const isPort = (text: string): boolean => /^[1-9]\d*$/.test(text) && Number(text) <= 65_535;

/** @throws UsageError */
export const labelledKindOf = (
  { file, services }: Project,
  name: string,
): LabelledKind | undefined => {
  const label = services[name]?.labels[ROLE_LABEL];
  if (label === undefined) return undefined;
  const kind = KINDS.find((known) => known === label);
  if (kind !== undefined) return kind;
  throw new UsageError(`${file}: services.${name}.labels: ${ROLE_LABEL} "${label}" is not known`, {
    hint: `One of: ${KINDS.join(', ')}.`,
  });
};

/** @throws UsageError */
export const labelledPortOf = ({ file, services }: Project, name: string): number | undefined => {
  const label = services[name]?.labels[PORT_LABEL];
  if (label === undefined) return undefined;
  if (isPort(label)) return Number(label);
  throw new UsageError(
    `${file}: services.${name}.labels: ${PORT_LABEL} is "${label}", which is not a port`,
  );
};
