/** A version of Redis or Valkey, as `--redis-version` asks for it or as a server reports it. */

export interface RedisVersion {
  readonly product: 'redis' | 'valkey';
  /** One to three numbers with dots, such as `8.4`. */
  readonly number: string;
}

/** Reads `8.4`, `redis:8.4`, `valkey:9` or `valkey 9.1.0`. Undefined for any other text. */
export const redisVersionIn = (text: string | undefined = ''): RedisVersion | undefined => {
  const [, product, number] =
    /^(?:(redis|valkey)[: ])?(\d+(?:\.\d+){0,2})$/.exec(text.toLowerCase()) ?? [];
  if (number === undefined) return undefined;
  return { product: product === 'valkey' ? 'valkey' : 'redis', number };
};

/** `8` stands for every 8.x.y, and `8.4` for every 8.4.y, as in the tags of an image. */
export const isWantedVersion = (found: RedisVersion | undefined, wanted: RedisVersion): boolean =>
  found?.product === wanted.product && `${found.number}.`.startsWith(`${wanted.number}.`);

export const versionInWords = ({ product, number }: RedisVersion): string =>
  `${product === 'valkey' ? 'Valkey' : 'Redis'} ${number}`;

/** The value of `--redis-version` that asks for this version. */
export const versionAsOption = ({ product, number }: RedisVersion): string =>
  product === 'valkey' ? `valkey:${number}` : number;
