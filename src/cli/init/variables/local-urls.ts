/**
 * Finds the variables with a web address on this machine, such as `APP_URL=http://localhost:3000`.
 * An application puts those into its redirects and pages, and so leads a client past the test.
 */
import { LISTEN } from '../../../model/service.ts';
import { firstFew } from '../clients/client.ts';
import { isLocal, originOf, pathOf } from '../clients/url-parts.ts';
import type { ProjectVariable } from './project-variables.ts';

/** A bundler writes these into the pages, so a value at the application's start comes too late. */
const BUILT_IN = /^(NEXT_PUBLIC|VITE|REACT_APP|VUE_APP|GATSBY|EXPO_PUBLIC)_/;
const OWN_ADDRESS =
  /^(((APP(LICATION)?|SITE|BASE|ROOT|PUBLIC|SERVER|BACKEND|WEB(APP)?|HOST|NEXTAUTH|BETTER_AUTH)_)+(URL|URI|DOMAIN|ORIGIN|HOST)|(DEFAULT_)?DOMAIN|ORIGIN|URL)$/;
const OWN_PORT = /^((APP|SERVER|HTTP)_)?PORT$/;
/** These say who may call the application, and lead nobody anywhere. */
const PERMISSION = /CORS|ALLOWED|TRUSTED|ORIGINS/;
/** Any other path may have a token in it, so it is not copied. */
export const PLAIN_PATH = /^(\/([a-z_-]{0,15}|v\d|oauth2))*$/;

export interface LocalUrls {
  /** The values that lead to the instance. */
  readonly env: Readonly<Record<string, string>>;
  /** What may lead a browser past the test, and cannot be mended by a placeholder. */
  readonly pageChanges: readonly string[];
  readonly todo: readonly string[];
}

/** Without a scheme, only the name tells a web server from a database. */
const isWebAddress = (name: string, value: string): boolean =>
  /^https?:\/\/[^,\s]+$/.test(value) || (OWN_ADDRESS.test(name) && /^[\w.]+:\d+$/.test(value));

const INSTANCE = `localhost:${LISTEN}`;

const atInstance = (address: string): string =>
  address.includes('://') ? `http://${INSTANCE}${pathOf(address)}` : INSTANCE;

const portOf = ({ value }: ProjectVariable): string => /:(\d+)$/.exec(originOf(value))?.[1] ?? '80';

const advice = (variables: readonly ProjectVariable[], remedy: string): string[] => {
  const names = variables.map(({ name, value, file }) => `${name} (${originOf(value)} in ${file})`);
  const verb = names.length === 1 ? 'leads' : 'lead';
  return names.length > 0
    ? [`${firstFew(names)} ${verb} to this machine, past the test. ${remedy}`]
    : [];
};

/** The variables for the application's own port, besides PORT, which the test sets itself. */
export const portValues = (variables: readonly ProjectVariable[]): Record<string, string> =>
  Object.fromEntries(
    variables
      .filter(({ name }) => name !== 'PORT' && OWN_PORT.test(name))
      .map(({ name }) => [name, LISTEN]),
  );

/** In a container, `{listen}` would also change the port on which the test expects the service. */
export const localUrlsIn = (
  variables: readonly ProjectVariable[],
  runsIn: 'processes' | 'containers',
): LocalUrls => {
  const local = variables.filter(
    ({ name, value }) => isWebAddress(name, value) && isLocal(value) && !PERMISSION.test(name),
  );
  const ownPorts = [
    ...local.filter(({ name }) => OWN_ADDRESS.test(name)).map(portOf),
    ...variables.filter(({ name }) => OWN_PORT.test(name)).map(({ value }) => value),
  ];
  const builtIn = local.filter(({ name }) => BUILT_IN.test(name));
  const own = local.filter((one) => !builtIn.includes(one) && ownPorts.includes(portOf(one)));
  const builtInChanges = advice(
    builtIn,
    'Such an address is built into your pages. Where it means your application, build them with a relative path, or stop your own server and set `record-port` to its port.',
  );
  if (runsIn === 'containers') {
    const remedy =
      'A client may follow a redirect or a link there. Stop your own containers, and set `record-port` to that port.';
    return { env: {}, pageChanges: [...builtInChanges, ...advice(own, remedy)], todo: [] };
  }
  const movable = own.filter(({ value }) => PLAIN_PATH.test(value.replace(originOf(value), '')));
  return {
    env: Object.fromEntries(movable.map(({ name, value }) => [name, atInstance(value)])),
    pageChanges: builtInChanges,
    todo: advice(
      local.filter((one) => !builtIn.includes(one) && !movable.includes(one)),
      `Where that means your application, set it to "http://${INSTANCE}" under \`env\`.`,
    ),
  };
};
