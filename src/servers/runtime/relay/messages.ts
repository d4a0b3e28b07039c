/**
 * The messages between this machine and a relay. Both ends number new connections, so
 * the relay uses odd numbers and this machine even ones, and no number is given out twice.
 */

import type { Address } from '../../../model/topology.ts';

export type ToRelay =
  /** Reports the instance's failed lookups from now on, each with `looked-up`. */
  | { readonly type: 'watch-lookups' }
  /** Listens at these addresses; answered by `ready` or `failed`. */
  | { readonly type: 'listen'; readonly addresses: readonly Address[] }
  /**
   * Waits until the instance accepts connections on this port, or else on any; answered by `open`.
   */
  | { readonly type: 'await-port'; readonly port: number | undefined }
  /**
   * Drops all packets at the address with this index, or takes new connections there again; answered
   * by `switched`. `droppers` has the program for that in Base64, by the values of `process.arch`.
   */
  | {
      readonly type: 'vanish';
      readonly index: number;
      readonly droppers: Readonly<Record<string, string>>;
    }
  | { readonly type: 'reappear'; readonly index: number }
  /** Connects to the port that was found. */
  | { readonly type: 'connect'; readonly connection: number };

export type FromRelay =
  | { readonly type: 'ready' }
  | { readonly type: 'failed'; readonly reason: string }
  | { readonly type: 'switched'; readonly failure?: string }
  /** The instance has connected to the address with this index. */
  | { readonly type: 'accepted'; readonly connection: number; readonly index: number }
  /** The instance has asked for a name that no service of the stack has. */
  | { readonly type: 'looked-up'; readonly name: string }
  /** The instance has begun to accept connections, or has refused one. */
  | { readonly type: 'open' | 'closed' };
