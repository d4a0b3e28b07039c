/**
 * The two sides, as clients of the user's service. Before each experiment they are given a request
 * each, and prepare for it. Then each can send its request to any instance, and can repeat it as a
 * retrying client would.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AppRequest,
  type FollowUp,
  type Pair,
  type RequestIdentity,
  SIDES,
  type Side,
} from '../../../../model/app-request.ts';
import { JOB } from '../../../../model/delivery.ts';
import { withPlaceholder } from '../../../../model/placeholder.ts';
import { appRequestsOf, LISTEN, type ServiceOptions } from '../../../../model/service.ts';
import type { Nanos } from '../../../../model/time.ts';
import { RIVAL, VICTIM } from '../../../../model/trial.ts';
import { newJobNumber } from '../../../../testbed/drivers/service-process.ts';
import type { Shell } from '../../../../testbed/shell.ts';
import { withBodyRead } from './body-file.ts';
import { filledRequest } from './fill-request.ts';
import { openWitness, type TakeTurn } from './http-witness.ts';
import { type Prepared, runPreparation, UNPREPARED } from './preparation.ts';
import { type RawRequest, sendRaw } from './raw-request.ts';
import { type CallReply, looksOf, replyOfCommand, replyOfSteps } from './reply.ts';
import {
  httpWithNewKey,
  identityOf,
  recordedWithNewKey,
  textWithNewKey,
} from './request-identity.ts';
import { type HttpMessage, sendHttp } from './send-http.ts';

export interface SendOptions {
  readonly side: Side;
  /** How this sending relates to the side's previous one. */
  readonly followUp?: FollowUp | undefined;
  /** The number for `{job}`. Default: a new one, or for a retry, that of the previous sending. */
  readonly job?: string | undefined;
  /** Abandons the request. */
  readonly signal: AbortSignal;
  /** Is called when all is ready, and the request goes out when it resolves. */
  readonly startsWhen?: (() => Promise<void>) | undefined;
  /** Decides when each HTTP request of a command may go on. */
  readonly takeTurn?: TakeTurn | undefined;
}

export type Homes = Readonly<Record<Side, string>>;
/** Each side usually has an instance to itself. */
export const HOMES: Homes = { 1: VICTIM, 2: RIVAL };

interface ClientsOptions {
  readonly options: ServiceOptions;
  /** A shell with the variables and placeholders of this instance. */
  readonly shellOf: (instance: string) => Shell;
  readonly now: () => Nanos;
  readonly signal: AbortSignal;
}

type LoadedRequest = Pick<AppRequest, 'name' | 'prepare' | 'refusedIf'> &
  ({ readonly http: HttpMessage } | { readonly command: string });

interface Client {
  readonly request: LoadedRequest;
  readonly prepared: Prepared;
  /** The number that `{job}` had in its latest sending. */
  job?: string;
}

/** What each side knows after its preparation. */
export type Sessions = Readonly<Record<Side, Prepared>>;

export const portOf = (shell: Shell): number => Number(shell.fill(LISTEN));

/** The variables that lead to the instance, such as `PORT`, with another port in them. */
export const redirected = (shell: Shell, port: number): Record<string, string> => {
  const instancePort = new RegExp(`(?<=^|(?:localhost|127\\.0\\.0\\.1):)${portOf(shell)}\\b`);
  return Object.fromEntries(
    Object.entries(shell.variables).flatMap(([name, value]) =>
      instancePort.test(value) ? [[name, value.replace(instancePort, String(port))]] : [],
    ),
  );
};

export class Clients {
  readonly #options: ClientsOptions;
  /** Files are read once, so that an edit during the run cannot look like a race. */
  readonly #requests: readonly LoadedRequest[];
  readonly #clients = new Map<Side, Client>();

  /** @throws UsageError if the file of a body cannot be read */
  constructor(options: ClientsOptions) {
    this.#options = options;
    this.#requests = appRequestsOf(options.options).map((request) =>
      'http' in request ? { ...request, http: withBodyRead(request.name, request.http) } : request,
    );
  }

  /** The file needs no cleaning up, since the instance's folder is removed with its run. */
  #cookieFile(instance: string, side: Side): string {
    return join(this.#options.shellOf(instance).fill('{folder}'), `.cookies-${side}`);
  }

  /**
   * Runs `--prepare` once, and then each side's own preparation.
   * @throws PreparationError
   */
  async prepare(pair: Pair, homes: Homes): Promise<Sessions> {
    const { options, shellOf, signal } = this.#options;
    const run = (name: string, command: string | undefined, side: Side, known: Prepared) => {
      if (command === undefined) return known;
      const shell = shellOf(homes[side]);
      const cookieFile = this.#cookieFile(homes[side], side);
      const variables = { SIDE: String(side) };
      const filled = withPlaceholder(command, JOB, newJobNumber());
      return runPreparation({ command: filled, name, shell, variables, cookieFile, signal }, known);
    };
    const shared = await run('--prepare', options.prepare, 1, UNPREPARED);
    const runOwn = (side: Side) => {
      const { name, prepare } = this.#requests[pair[side - 1] as number] as LoadedRequest;
      return run(`the preparation of "${name}"`, prepare, side, shared);
    };
    const sessions = { 1: await runOwn(1), 2: await runOwn(2) };
    this.assign(pair, sessions);
    return sessions;
  }

  assign(pair: Pair, sessions: Sessions): void {
    for (const side of SIDES) {
      const request = this.#requests[pair[side - 1] as number] as LoadedRequest;
      this.#clients.set(side, { request, prepared: sessions[side] });
    }
  }

  /** @param index the position of the `--request` */
  identityOf(index: number): RequestIdentity | undefined {
    return identityOf(this.#requests[index] as LoadedRequest);
  }

  /**
   * Each sending but a retry gets a new number in place of `{job}`.
   * @throws PreparationError if the request uses a value that it has not got
   */
  async send(instance: string, sending: SendOptions): Promise<CallReply> {
    const { options, shellOf, now } = this.#options;
    const client = this.#clients.get(sending.side) as Client;
    const { request, prepared } = client;
    const job = sending.job ?? ((sending.followUp === 'retry' && client.job) || newJobNumber());
    client.job = job;
    const isNew = sending.followUp === 'new';
    const shell = shellOf(instance);
    if (prepared.recorded) {
      const recorded = isNew ? recordedWithNewKey(prepared.recorded, job) : prepared.recorded;
      return this.#sendRecorded(portOf(shell), recorded, sending);
    }
    const refusedIf = request.refusedIf ?? options.refusedIf;
    const variables = { SIDE: String(sending.side) };
    if ('http' in request) {
      const port = portOf(shell);
      const filled = filledRequest(request.name, request.http, prepared, {
        variables: { ...process.env, ...shell.variables, ...variables },
        fillPlaceholders: (text) =>
          withPlaceholder(withPlaceholder(text, JOB, job), LISTEN, String(port)),
      });
      const http = isNew ? httpWithNewKey(filled, job) : filled;
      const from = now();
      const answer = await sendHttp(port, http, sending.signal, sending.startsWhen);
      return replyOfSteps([{ from, to: now(), answer }], refusedIf);
    }
    const cookieFile = this.#cookieFile(instance, sending.side);
    writeFileSync(cookieFile, prepared.cookies, { mode: 0o600 });
    const written = isNew ? textWithNewKey(request.command, job) : request.command;
    const command = withPlaceholder(written, JOB, job);
    const ownVariables = { ...prepared.values, ...variables, COOKIES: cookieFile };
    return this.#runCommand(command, shell, { ...sending, variables: ownVariables, refusedIf });
  }

  async #sendRecorded(port: number, request: RawRequest, sending: SendOptions): Promise<CallReply> {
    const { options, now } = this.#options;
    const from = now();
    const answer = await sendRaw(port, request, sending.signal, sending.startsWhen);
    const reply = replyOfSteps([{ from, to: now(), answer }], options.refusedIf);
    const sentCookies = request.head.fields.filter(([name]) => /^cookie$/i.test(name)).join();
    return { ...reply, sentCookies, ...(answer && { looks: looksOf(answer) }) };
  }

  /**
   * Only the serial check needs the status of a command's HTTP requests. So only then do they pass
   * through a port of the test, the `witness`.
   */
  async #runCommand(
    command: string,
    shell: Shell,
    sending: SendOptions & { variables: Prepared['values']; refusedIf: string | undefined },
  ): Promise<CallReply> {
    const { options, now } = this.#options;
    const { signal, startsWhen, takeTurn, variables, refusedIf } = sending;
    const port = portOf(shell);
    if (!options.verifySerial || !port) {
      const result = await shell.run(command, signal, { name: '--load', startsWhen, variables });
      return replyOfCommand(result, [], refusedIf);
    }
    using witness = await openWitness({ port, now, takeTurn });
    const result = await shell.run(withPlaceholder(command, LISTEN, String(witness.port)), signal, {
      name: '--load',
      startsWhen,
      variables: { ...redirected(shell, witness.port), ...variables },
    });
    return replyOfCommand(result, await witness.steps(), refusedIf);
  }
}
