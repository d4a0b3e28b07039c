/** The preflight of a service: opens a test bed for it, and a second one if its work is done only once. A refusal keeps the output of its copies. */
import { type CustomLock, type LockTraits, PREFLIGHT_TTL, type Source } from '../../../model/custom-lock.ts';
import { RedlockChaosError } from '../../../model/errors.ts';
import type { ServiceTraits } from '../../../model/service.ts';
import type { TopologyKind } from '../../../model/topology.ts';
import { shortLockName } from '../../../report/text/lock-name.ts';
import { sourceInWords } from '../../planning/custom-lock-definition.ts';
import { checkBytesWereSent, checkLinksAreUsed } from '../../preflight/bypass-checks.ts';
import { PreflightBed, type PreflightOptions } from '../../preflight/preflight-bed.ts';
import type { ServersInUse } from '../../preflight/server-inspector.ts';
import { serverNamesOf, sharesLinks } from '../../testbed/users-servers.ts';
import type { ServiceWitness } from '../witness/witnesses.ts';
import { WorkIsDone } from './measure-application.ts';
import { observeApplication, observeService } from './observe-service.ts';

type Program = Extract<Source, { readonly kind: 'program' }>;

interface ObservedService {
  readonly customLock: CustomLock;
  readonly servers: ServersInUse;
}

/** `done`: the witness of work that an earlier test bed has seen done for good. */
const observe = async (source: Program, on: TopologyKind, options: PreflightOptions, done?: ServiceTraits): Promise<ObservedService> => {
  const { service: serviceOptions = {}, command } = source;
  const { contract, environment, say, signal, deployment, ttl: askedTtl = PREFLIGHT_TTL } = options;
  const name = shortLockName(sourceInWords(source));
  await using bed = await PreflightBed.open(options);
  let witness: ServiceWitness | undefined;
  try {
    // The witness must be there before the first call.
    await bed.prepare(source, on, { contenders: done ? 2 : 1, ttl: askedTtl, hold: [0, 0], think: [0, 0], retry: [0, 0] }, async () => {
      witness = await bed.openWitness(done ?? { hasOwnWork: true, callsWork: true }, serviceOptions);
    });
    if (!witness) throw new Error('the test bed has no witness');
    const context = {
      bed,
      name,
      on,
      options: serviceOptions,
      contract,
      texts: [...command, ...Object.values(environment)],
      askedTtl,
      say,
      signal,
    };
    const found = await (done
      ? observeApplication(context, { service: done, witness, worksOnce: true })
      : observeService(context, witness));
    await checkLinksAreUsed(bed, name, say);
    checkBytesWereSent(bed, name, options);
    const { usersServers } = deployment;
    const traits: LockTraits =
      on === 'other'
        ? { ...found, serverNames: serverNamesOf(usersServers), ...(sharesLinks(usersServers) && { sharesLinks: true }) }
        : found;
    return { customLock: { source, on, traits }, servers: await bed.servers.serversInUse(undefined) };
  } catch (error) {
    if (error instanceof RedlockChaosError && !signal.aborted) say(`The output of its copies is in ${bed.keepLogs()}.`);
    throw error;
  } finally {
    witness?.[Symbol.dispose]();
  }
};

/** @throws UsageError if the service shows no hold that can be judged, InfrastructureError if it does not run */
export const preflightOfService = (source: Program, on: TopologyKind, options: PreflightOptions): Promise<ObservedService> =>
  observe(source, on, options).catch((error: unknown) => {
    if (!(error instanceof WorkIsDone)) throw error;
    options.say('Its work is done only once, so its copies start together, and again when they end.');
    return observe(source, on, options, error.service);
  });
