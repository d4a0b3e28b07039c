/** Chooses the settings that fit a project's client, its versions and its way to configure it. */

import { CLIENTS, type ClientId } from '../../model/clients/clients.ts';
import {
  type Form,
  keepalivesFor,
  type Misfit,
  type RemedyQuestion,
  remedyWithoutSettings,
  type SettingsRemedy,
  settingsFor,
} from '../../model/clients/remedy.ts';
import { isOlder } from '../../model/clients/versions.ts';
import type { FittedRemedy, RecoveryAdvice } from '../../model/stored/recovery-advice.ts';
import type { ProjectTraits } from '../../model/stored/recovery-lines.ts';
import { type Neighbours, urlPlacesOf } from './url-places.ts';

type Versions = ProjectTraits['versions'];

/** All that the history shows of the project whose client is stuck. */
export interface ProjectEvidence {
  /** Undefined if the history does not describe it. */
  readonly project: ProjectTraits | undefined;
  /** By client: the version that its connection has named, which is the true one. */
  readonly announced: Versions;
  readonly neighbours: Neighbours;
}

const isOutsideCode = (client: ClientId, project: ProjectTraits | undefined): boolean =>
  project !== undefined && !project.clientsInCode.includes(client);

/** The best comes first. */
const formsFor = (client: ClientId, project: ProjectTraits | undefined): Form[] => {
  // Without the prefix, Celery would ignore what Django's settings say.
  if (client === 'celery') return project?.celerySettings ? ['django', 'code'] : ['code'];
  if (client === 'redis-py' && project?.usesAsyncio) return ['asyncio'];
  // Only the parameters of a Redis URL can harm its other readers, so elsewhere they come first.
  const prefersCode = CLIENTS[client].product === 'redis' && !isOutsideCode(client, project);
  return prefersCode ? ['django', 'code', 'url'] : ['django', 'url', 'code'];
};

/** The other clients with lines for Django's settings are caches. */
const DJANGO_FILES: Partial<Record<ClientId, 'celerySettings' | 'databaseSettings'>> = {
  celery: 'celerySettings',
  django: 'databaseSettings',
};

/** Undefined if there is no place at which the settings would be safe. */
const placesOf = (
  { form }: SettingsRemedy,
  client: ClientId,
  { project, neighbours }: ProjectEvidence,
): string[] | undefined => {
  if (form === 'url') return urlPlacesOf(client, project, neighbours);
  if (form !== 'django') return [];
  return [project?.[DJANGO_FILES[client] ?? 'cacheSettings'] ?? []].flat();
};

const olderVersionsOf = (
  oldest: Versions,
  { project, announced }: ProjectEvidence,
): Pick<FittedRemedy, 'olderVersions'> => {
  const versions = { ...project?.versions, ...announced };
  const older = Object.entries(oldest).flatMap(([id, wanted]) => {
    const own = versions[id];
    return own !== undefined && isOlder(own, wanted) ? [[id, own]] : [];
  });
  return older.length > 0 ? { olderVersions: Object.fromEntries(older) } : {};
};

const fitSettings = (
  settings: SettingsRemedy,
  client: ClientId,
  evidence: ProjectEvidence,
): FittedRemedy => {
  const { form, since = {} } = settings;
  const unfit = (reason: Misfit) => ({ remedy: { kind: 'unfit', reason, since } }) as const;
  const places = placesOf(settings, client, evidence);
  if (!places) return unfit('shared-url');
  const older = olderVersionsOf(since, evidence);
  if (older.olderVersions) return { ...unfit('version'), ...older };
  return {
    remedy: settings,
    ...(places.length > 0 && { places }),
    ...(form === 'code' && isOutsideCode(client, evidence.project) && { isOutsideCode: true }),
  };
};

const bestOffer = (
  helpful: readonly SettingsRemedy[],
  client: ClientId,
  evidence: ProjectEvidence,
): FittedRemedy | undefined => {
  const offers = formsFor(client, evidence.project)
    .flatMap((form) => helpful.filter((settings) => settings.form === form))
    .map((settings) => fitSettings(settings, client, evidence));
  // The second choice is an offer whose settings need a newer version of the client, since the user
  // can upgrade the client.
  return (
    offers.find(({ remedy }) => remedy.kind === 'settings') ??
    offers.find(({ olderVersions }) => olderVersions) ??
    offers[0]
  );
};

export const fitRemedy = (
  question: RemedyQuestion,
  evidence: ProjectEvidence,
): FittedRemedy & Pick<RecoveryAdvice, 'measuredIn'> => {
  const { client, failover } = question;
  const best = bestOffer(settingsFor(question), client, evidence);
  if (best) return best;
  const remedy = remedyWithoutSettings(question);
  if (failover === 'vanished' && remedy.kind === 'unmeasured') {
    // Few clients are measured on a vanished host, whose silence is like that of a frozen server.
    const alike = bestOffer(settingsFor({ ...question, failover: 'frozen' }), client, evidence);
    if (alike?.remedy.kind === 'settings') return { ...alike, measuredIn: 'frozen' };
  }
  if (remedy.kind !== 'defaults-recover') return { remedy };
  // This run has refuted that the defaults suffice, unless it has used an older release.
  const older = olderVersionsOf({ [client]: remedy.version }, evidence);
  return older.olderVersions ? { remedy, ...older } : { remedy: { kind: 'unmeasured' } };
};

export const fitKeepalives = (
  question: Pick<RemedyQuestion, 'client' | 'setup'>,
  evidence: ProjectEvidence,
): FittedRemedy =>
  bestOffer(keepalivesFor(question), question.client, evidence) ?? {
    remedy: { kind: 'unmeasured' },
  };
