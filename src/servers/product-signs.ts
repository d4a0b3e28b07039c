/** The registry of the signs by which `init`, the guard and the reader of compose files know a product. */

import { PRODUCTS, type Product } from '../model/topology.ts';
import { mongoSigns } from './kinds/mongodb/signs.ts';
import { mysqlSigns } from './kinds/mysql/signs.ts';
import { postgresSigns } from './kinds/postgresql/signs.ts';
import { redisSigns } from './kinds/redis/signs.ts';
import type { Signs, UrlSigns } from './signs.ts';

export const SIGNS: Readonly<Record<Product, Signs>> = {
  redis: redisSigns,
  postgresql: postgresSigns,
  mysql: mysqlSigns,
  mongodb: mongoSigns,
};

export interface UrlProduct extends UrlSigns {
  /** Only for a product that has a folder in `kinds/`. */
  readonly product?: Product;
  readonly category: 'database' | 'redis' | 'broker' | 'web';
}

/** The products that have no folder. The test knows them only by their URLs. */
const OTHERS: readonly UrlProduct[] = [
  { category: 'database', scheme: /^(mssql|sqlserver)/, port: 1433 },
  { category: 'database', scheme: /^oracle/, port: 1521 },
  // Its clients are PostgreSQL's, and so is their default port.
  { category: 'database', scheme: /^cockroach/, port: postgresSigns.port },
  { category: 'broker', scheme: /^(py)?amqp$/, port: 5672 },
  { category: 'broker', scheme: /^(py)?amqps$/, port: 5671 },
  { category: 'broker', scheme: /^beanstalk$/, port: 11_300 },
  { category: 'broker', scheme: /^kafka$/, port: 9092 },
  { category: 'broker', scheme: /^mqtt$/, port: 1883 },
  { category: 'broker', scheme: /^nats$/, port: 4222 },
  { category: 'broker', scheme: /^sentinel$/, port: 26_379 },
  { category: 'web', scheme: /^(http|ws)$/, port: 80 },
  { category: 'web', scheme: /^(https|wss)$/, port: 443 },
];

const URL_PRODUCTS: readonly UrlProduct[] = [
  ...PRODUCTS.map(
    (product): UrlProduct => ({
      ...SIGNS[product],
      product,
      category: product === 'redis' ? 'redis' : 'database',
    }),
  ),
  ...OTHERS,
];

/** The usual ports of all databases other than Redis. */
export const DATABASE_PORTS: readonly number[] = [
  ...new Set(URL_PRODUCTS.flatMap(({ category, port }) => (category === 'database' ? port : []))),
];

/** @param word a scheme in lower case, or the name of an engine as settings have it */
export const productOfScheme = (word: string): UrlProduct | undefined =>
  URL_PRODUCTS.find(({ scheme, rareScheme }) => scheme.test(word) || rareScheme?.test(word));
