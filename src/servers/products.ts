/** The registry of the products whose data the test can save, restore and compare. */

import type { Product } from '../model/topology.ts';
import { mongoProduct } from './kinds/mongodb/product.ts';
import { mysqlProduct } from './kinds/mysql/product.ts';
import { postgresProduct } from './kinds/postgresql/product.ts';
import { redisProduct } from './kinds/redis/product.ts';
import type { DatabaseProduct } from './product.ts';

export const STORE_PRODUCTS: Readonly<Record<Product, DatabaseProduct>> = {
  redis: redisProduct,
  postgresql: postgresProduct,
  mysql: mysqlProduct,
  mongodb: mongoProduct,
};
