/**
 * Stands between one run of a `--load` command and its instance. The command gets the witness's
 * port as `{listen}`. That shows the status of each HTTP request, which the command's exit code
 * often hides, and lets the test decide in which order the requests of two commands arrive.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Millis, Nanos } from '../../../../model/time.ts';
import { framedBodyOf, headOf } from '../../../../servers/http-passing.ts';
import { HttpForwarder } from './http-forwarder.ts';
import { withoutFields, withPort } from './raw-request.ts';
import type { HttpStep } from './reply.ts';
import { ASKS_FOR_UNREADABLE } from './send-http.ts';

const SILENCE_LIMIT: Millis = 2_000;

/** Waits for the turn of the next HTTP request. That turn ends when the result is disposed of. */
export type TakeTurn = () => Promise<Disposable>;

interface WitnessOptions {
  /** The port of the instance. */
  readonly port: number;
  readonly now: () => Nanos;
  readonly takeTurn?: TakeTurn | undefined;
}

interface HttpWitness extends Disposable {
  readonly port: number;
  /** The HTTP requests so far. It waits for all their answers, even if the command has not. */
  steps(): Promise<HttpStep[]>;
}

export const openWitness = async ({
  port,
  now,
  takeTurn,
}: WitnessOptions): Promise<HttpWitness> => {
  const steps: Promise<HttpStep>[] = [];
  const forwardInTurn = async (
    incoming: IncomingMessage,
    response: ServerResponse,
  ): Promise<HttpStep> => {
    using _ = await takeTurn?.();
    const from = now();
    // The instance sees the headers that it would get without the witness.
    const head = withPort(
      withoutFields(headOf(incoming), ASKS_FOR_UNREADABLE),
      forwarder.port,
      port,
    );
    const answer = await forwarder.forward({ head, body: framedBodyOf(incoming), response });
    return { from, to: now(), answer };
  };
  const forwarder = await HttpForwarder.open({
    instancePort: port,
    silenceLimit: SILENCE_LIMIT,
    onRequest: (incoming, response) => steps.push(forwardInTurn(incoming, response)),
  });
  return {
    port: forwarder.port,
    steps: () => Promise.all(steps),
    [Symbol.dispose]: () => forwarder[Symbol.dispose](),
  };
};
