/** Collects the versions that the servers under test report, for the answer and for error messages. */

import { PRODUCT_NAMES, PRODUCTS, type Product } from '../model/topology.ts';
import type { ServerVersion } from './cluster.ts';
import type { ReadyServers, StartedKind } from './kind.ts';
import { knownServerOf } from './known-servers.ts';
import { SIGNS } from './product-signs.ts';
import { STORE_PRODUCTS } from './products.ts';
import type { ClusterPlan, NodePlan } from './runtime/plan.ts';
import type { Runtime } from './runtime/runtime.ts';

/** By the name of a kind or of a product. */
const TITLES: Readonly<Record<string, string>> = {
  ...PRODUCT_NAMES,
  pgbouncer: 'PgBouncer',
  zookeeper: 'ZooKeeper',
  consul: 'Consul',
  kubernetes: 'Kubernetes',
};

/** Valkey and MariaDB name themselves, as in `valkey 9.1.0` and `11.8.9-MariaDB-log`. */
export const serverVersionInWords = (kind: string, reported: string): string | undefined => {
  const [number] = /\d+(?:\.\d+)*/.exec(reported) ?? [];
  const fork = ['Valkey', 'MariaDB'].find((name) => new RegExp(name, 'i').test(reported));
  return number && `${fork ?? TITLES[kind] ?? kind} ${number}`;
};

const remedyFor = (product: Product, { stack, service }: NodePlan, { mode }: Runtime) => {
  if (stack) return 'change its image in your compose file';
  if (service.userCommand) return undefined;
  if (product === 'redis') return 'use --redis-version';
  const [, variable] = /^\$\{(\w+)/.exec(service.image) ?? [];
  const inDocker = `name its image in the variable ${variable}`;
  if (mode === 'docker') return variable && inDocker;
  const onPath = `put its \`${SIGNS[product].programs[0]}\` first on the PATH`;
  return variable ? `${onPath}, or use --infra docker and ${inDocker}` : onPath;
};

/**
 * A kind reports the version of its own nodes. The others are asked here if their product is known,
 * and are left out if they do not tell, since no run depends on the answer.
 */
export const serverVersionsOf = async (
  plan: ClusterPlan,
  ready: readonly (readonly [StartedKind, ReadyServers])[],
  runtime: Runtime,
): Promise<ServerVersion[]> => {
  const versionOf = (kind: string, reported: string | undefined, node: NodePlan | undefined) => {
    const words = reported && serverVersionInWords(kind, reported);
    const product = PRODUCTS.find((name) => name === kind);
    return words ? [{ words, remedy: product && node && remedyFor(product, node, runtime) }] : [];
  };
  const ask = async (node: NodePlan): Promise<ServerVersion[]> => {
    const { product = node.database, username, password } = knownServerOf(node) ?? {};
    if (!product) return [];
    const login = { ...(username && { username }), ...(password && { password }) };
    const endpoint = { ...runtime.address(node.namespace, node.port), ...login };
    const reported = await STORE_PRODUCTS[product].versionAt(endpoint).catch(() => undefined);
    return versionOf(product, reported, node);
  };
  // The ledger belongs to the test.
  const nodes = plan.nodes.filter(({ role }) => role !== 'ledger');
  const reporting = ready.filter(([, { version }]) => version !== undefined);
  const ofKinds = reporting.flatMap(([{ name, roles }, { version }]) => {
    const node = nodes.find(({ role }) => roles.includes(role));
    const isTested = node || plan.externalNodes.some(({ role }) => roles.includes(role));
    return isTested ? versionOf(name, version, node) : [];
  });
  const unasked = nodes.filter(
    ({ role }) => !reporting.some(([{ roles }]) => roles.includes(role)),
  );
  const ofOthers = await Promise.all(
    [...unasked, ...(plan.dataNode ? [plan.dataNode] : [])].map(ask),
  );
  return [...new Map([...ofKinds, ...ofOthers.flat()].map((one) => [one.words, one])).values()];
};

/** For the error of a setup, whose schema may need a newer database. Empty without a database. */
export const versionAdvice = (versions: readonly ServerVersion[]): string[] =>
  versions.flatMap(({ words, remedy }) =>
    remedy ? `It ran on ${words}; for another version, ${remedy}.` : [],
  );
