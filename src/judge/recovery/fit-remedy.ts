/** Chooses the form of a remedy that the project can use, and compares its versions. */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import {
  type Form,
  type Remedy,
  type RemedyQuestion,
  remedyFor,
} from '../../model/clients/remedy.ts';
import { isOlder } from '../../model/clients/versions.ts';
import type { ProjectTraits, RecoveryAdvice } from '../../model/recovery-advice.ts';

type FittedRemedy = Pick<RecoveryAdvice, 'remedy' | 'places' | 'olderVersions' | 'isOutsideCode'>;

const isOutsideCode = (client: ClientId, project: ProjectTraits | undefined): boolean =>
  project !== undefined && !project.clientsInCode.includes(client);

const formsFor = (client: ClientId, project: ProjectTraits | undefined): Form[] => {
  // Without the prefix, Celery would ignore what Django's settings say.
  if (client === 'celery') return project?.celerySettings ? ['django', 'code'] : ['code'];
  return isOutsideCode(client, project) ? ['django', 'url', 'code'] : ['django', 'code', 'url'];
};

const placesOf = (form: Form, client: ClientId, project: ProjectTraits | undefined): string[] => {
  if (!project || form === 'code') return [];
  const { urlVariables, cacheSettings, celerySettings } = project;
  if (form === 'django')
    return [(client === 'celery' ? celerySettings : cacheSettings) ?? []].flat();
  return urlVariables.flatMap(({ name, product }) =>
    product === CLIENTS[client].product ? name : [],
  );
};

const olderVersionsOf = (
  remedy: Remedy,
  client: ClientId,
  versions: ProjectTraits['versions'],
): [string, string][] => {
  if (remedy.kind === 'unmeasured' || remedy.kind === 'none-helps') return [];
  const since = remedy.kind === 'settings' ? Object.entries(remedy.since ?? {}) : [];
  // Where the oldest release is not known, the measured one is all that we can vouch for.
  const wanted = since.length > 0 ? since : [[client, remedy.version] as const];
  return wanted.flatMap(([id, oldest]): [string, string][] => {
    const own = versions[id];
    return own !== undefined && isOlder(own, oldest) ? [[id, own]] : [];
  });
};

/** @param announced by client: the version that its connection has named, which is the true one */
export const fitRemedy = (
  question: Omit<RemedyQuestion, 'forms'>,
  project: ProjectTraits | undefined,
  announced: ProjectTraits['versions'],
): FittedRemedy => {
  const { client } = question;
  const remedy = remedyFor({ ...question, forms: formsFor(client, project) });
  const older = olderVersionsOf(remedy, client, { ...project?.versions, ...announced });
  const form = remedy.kind === 'settings' ? remedy.form : undefined;
  const places = form ? placesOf(form, client, project) : [];
  return {
    remedy,
    ...(places.length > 0 && { places }),
    ...(older.length > 0 && { olderVersions: Object.fromEntries(older) }),
    ...(form === 'code' && isOutsideCode(client, project) && { isOutsideCode: true }),
  };
};
