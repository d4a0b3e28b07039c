/**
 * Handles typed options that exchange the two servers of the configuration, such as
 * `--on postgresql --data redis` for a file with `on: single` and `data: postgresql`. The file was
 * written for its own order, so its placeholders must stay with their servers.
 */

import { DATA_NODE } from '../../model/data.ts';
import { UsageError } from '../../model/errors.ts';
import { placeholderNamesIn, withPlaceholders } from '../../model/placeholder.ts';
import { PRODUCT_NAMES, productOfOn } from '../../model/topology.ts';
import { templatesOf } from '../../testbed/drivers/placeholders.ts';
import type { Configuration } from './read-configuration.ts';

type Flags = Configuration['flags'];

const PAIRS = [
  ['server', DATA_NODE],
  ['host', `${DATA_NODE}.host`],
  ['port', `${DATA_NODE}.port`],
] as const;

const COUNTERPARTS = new Map<string, string>(
  PAIRS.flatMap(([first, second]) => [
    [first, `{${second}}`],
    [second, `{${first}}`],
  ]),
);

/** The products that the file has as `on` and as `data`. Undefined unless they are exchanged. */
const exchangeIn = (typed: Flags, configured: Flags) => {
  const first = productOfOn(configured.on);
  const second = productOfOn(typed.on);
  if (!first || !second || first === second) return undefined;
  return typed.data === first && configured.data === second ? { first, second } : undefined;
};

/** Whether a typed `--on` names the product that the file has as the second of two servers. */
export const takesPlaceOfData = (typed: Flags, { on, data }: Flags): boolean =>
  on !== undefined &&
  data !== undefined &&
  productOfOn(on) !== data &&
  productOfOn(typed.on) === data;

const exchanged = (value: unknown): unknown => {
  if (typeof value === 'string') return withPlaceholders(value, (name) => COUNTERPARTS.get(name));
  if (Array.isArray(value)) return value.map(exchanged);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, exchanged(item)]));
};

/** @throws UsageError if such a placeholder is in a file of `env`, which only a run reads */
export const withExchangedServers = (configured: Configuration, typed: Flags): Configuration => {
  if (!exchangeIn(typed, configured.flags)) return configured;
  const { files } = templatesOf(configured.flags.env ?? {}, false);
  for (const [variable, { name, text }] of Object.entries(files)) {
    const placeholder = placeholderNamesIn([text]).find((one) => COUNTERPARTS.has(one));
    if (placeholder === undefined || typed.env?.[variable] !== undefined) continue;
    throw new UsageError(
      `--on and --data exchange the servers of the configuration, so {${placeholder}} in ${name} would lead to the wrong one`,
      { hint: 'Leave out both options. With --only recovery, both servers fail over as they are.' },
    );
  }
  return exchanged(configured) as Configuration;
};

export const exchangeNotices = (typed: Flags, configured: Flags): string[] => {
  const exchange = exchangeIn(typed, configured);
  if (!exchange) return [];
  return [
    `--on and --data exchange the servers of the configuration. In that file, {server} still means ${PRODUCT_NAMES[exchange.first]}, and {${DATA_NODE}} ${PRODUCT_NAMES[exchange.second]}.`,
  ];
};
