/** Starts an instance of the user's service, with the addresses of the test's servers. */

import { dirname, join } from 'node:path';
import { type CustomLockAssignment, commandOf, leaseToRequest } from '../../model/custom-lock.ts';
import { openTogether } from '../../model/open-together.ts';
import { runsInContainers } from '../../model/roles.ts';
import { serviceOutputOf, startLimitOf } from '../../model/service.ts';
import { clientAddressesOf } from '../../servers/client-addresses.ts';
import { type ContenderContext, type ProgramHost, variablesOf } from './contender-context.ts';
import { fillPlaceholders } from './placeholders.ts';
import { ServiceProcess } from './service-process.ts';

/** `onDiscovery` is called when the service asks a Redis Sentinel for the primary. */
export const startService = (
  {
    name,
    history,
    logs = dirname(history),
    servers,
    workload,
    host,
  }: ContenderContext & { readonly logs?: string; readonly host: ProgramHost },
  lock: CustomLockAssignment,
  onDiscovery: () => void,
): Promise<{ readonly service: ServiceProcess } & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const { source, on, traits, resources } = lock;
    if (source.kind !== 'program') throw new Error('a module is no service');
    const addresses = await clientAddressesOf(on, servers, open, onDiscovery);
    const ttl = traits ? leaseToRequest(traits, workload.ttl) : workload.ttl;
    const { environment, fill } = fillPlaceholders(lock, { servers, addresses });
    const variables = variablesOf({ name, workload }, lock, { addresses, ttl });
    // A container can use neither the addresses nor the files of this machine.
    const portableVariables = Object.entries(variables).filter(
      ([variable]) => !(variable in addresses.variables) && variable !== 'REDLOCK_CHAOS_EVENTS',
    );
    const service = open(
      await ServiceProcess.start(host.family, {
        command: commandOf(source, name).map(fill),
        containerDefaults: runsInContainers(source)
          ? { ...Object.fromEntries(portableVariables), PYTHONUNBUFFERED: '1' }
          : undefined,
        load: source.service?.load && fill(source.service.load),
        onlySubmits: workload.roles?.[name]?.onlySubmits === true,
        getsRequests: source.service?.requests !== undefined,
        port: resources.values['listen'],
        startLimit: startLimitOf(source.service ?? {}),
        environment: { ...environment, ...variables },
        guard: resources.guard,
        output: join(logs, serviceOutputOf(name)),
      }),
    );
    return { service, [Symbol.asyncDispose]: close };
  });
