/**
 * Builds network faults from toxics. The proof requires both that the effect is seen and that
 * Toxiproxy still has the toxics.
 */

import { z } from 'zod';
import { timeSchema } from '../model/time-schema.ts';
import type { Direction, Link, Toxic } from '../servers/links/links.ts';
import type { FaultActions, Proof } from './fault.ts';
import { LEAST_DELAY } from './slower.ts';

/** Toxiproxy takes no fractions. */
export const wholeMillis = z.number().int('whole milliseconds only').nonnegative();
export const delay = timeSchema(
  wholeMillis.min(LEAST_DELAY, `at least ${LEAST_DELAY} ms, or it cannot be proved`),
);

/** `toxics` is one list for every link, or a function of the link. `prove` checks their effect. */
export const withToxics = (
  links: readonly Link[],
  toxics: readonly Toxic[] | ((link: Link) => readonly Toxic[]),
  prove: () => Promise<Proof>,
): FaultActions => {
  /** The names of the added toxics, by link. */
  const added = new Map<Link, string[]>(links.map((link) => [link, []]));
  const onEachLink = async (act: (link: Link, names: string[]) => Promise<void>): Promise<void> => {
    await Promise.all([...added].map(([link, names]) => act(link, names)));
  };
  return {
    inject: () =>
      onEachLink(async (link, names) => {
        const all = typeof toxics === 'function' ? toxics(link) : toxics;
        await Promise.all(all.map(async (toxic) => names.push(await link.add(toxic))));
      }),
    async prove() {
      const gone: string[] = [];
      const listed = onEachLink(async (link, names) => {
        const present = await link.toxics();
        gone.push(
          ...names
            .filter((name) => !present.includes(name))
            .map((name) => `${name} on ${link.name}`),
        );
      });
      const [proof] = await Promise.all([prove(), listed]);
      return gone.length === 0
        ? proof
        : { proved: false, detail: `${proof.detail}; Toxiproxy no longer has ${gone.join(', ')}` };
    },
    // Toxics that could not be removed stay in the list, for another try.
    heal: () =>
      onEachLink(async (link, names) => {
        for (const name of [...names]) {
          await link.remove(name);
          names.shift();
        }
      }),
    async proveHealed() {
      return { proved: true, detail: `no longer on ${links.map(({ name }) => name).join(', ')}` };
    },
  };
};

export const eachWay = (way: Direction | 'both', toxic: (stream: Direction) => Toxic): Toxic[] =>
  (way === 'both' ? (['upstream', 'downstream'] as const) : [way]).map(toxic);

/**
 * Lets nothing pass, and keeps connections open. Data between contenders and servers arrives after
 * the healing. Data between servers is lost, because otherwise a replica would receive the very key
 * that the fault was meant to keep from it.
 */
export const blackHole = (
  links: readonly Link[],
  name: string,
  way: Direction | 'both',
  prove: () => Promise<Proof>,
): FaultActions =>
  withToxics(
    links,
    ({ ofContenders }) =>
      eachWay(way, (direction) => ({
        name: `${name}-${direction}`,
        direction,
        // `outage` is our own kind of toxic, which holds data back. Toxiproxy's `timeout` drops
        // data, and with 0 it never closes the connection.
        ...(ofContenders ? { type: 'outage' } : { type: 'timeout', attributes: { timeout: 0 } }),
      })),
    prove,
  );
