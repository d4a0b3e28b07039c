import type { StoreProduct } from '../../product.ts';
import { redisStore } from './store.ts';

export const redisProduct: StoreProduct = { scheme: /^redis/, openStore: redisStore };
