/**
 * Gives each run of `recovery` the requests of a recorded client. The first run chooses them, and
 * records the client unless the test has done that. Every run begins on the client's last data.
 */

import { SIDES, type Side } from '../../../../../model/app-request.ts';
import { abortedAfter } from '../../../../../model/deadline.ts';
import { startLimitOf } from '../../../../../model/service.ts';
import type { StreamedRoutes } from '../../../../../model/stored/recovery-facts.ts';
import { Slots } from '../../../../../testbed/slots.ts';
import { asStoreError, StoreError } from '../../../../../testbed/stores.ts';
import type { Recording } from '../../../learn/recording/recording.ts';
import type { Recordings } from '../../../learn/recording/recordings.ts';
import type { Caller } from '../../../service/calls/callers.ts';
import type { DataBed } from '../../../service/calls/data-bed.ts';
import { isUnavailable, untilAvailable } from '../../../service/calls/late-start.ts';
import { HOMES } from '../../../service/clients/clients.ts';
import { sendRaw } from '../../../service/clients/raw-request.ts';
import type { RequestStream } from '../request-stream.ts';
import { candidatesIn } from './candidates.ts';
import { type Choice, chooseRequests } from './choose-requests.ts';
import { RepeatabilityCheck } from './repeatability.ts';
import { type Connection, type Repeatable, RepeatedRequest } from './repeated-request.ts';

const ADVICE = 'let your client send one that can, or name one with --request';
const ONLY_READS =
  'no recorded request changes data; let your client send one that does, or name one with --request';
const NOTHING_REPEATS = `no recorded request that changes data can be repeated; ${ADVICE}`;

const connectionTo = (bed: DataBed, caller: Caller): Connection => ({
  transportTo: (side: Side, signal) => (request) =>
    sendRaw(caller.portOf(HOMES[side]), request, signal),
  now: () => bed.now,
  refusedIf: bed.options.refusedIf,
  newestSessions: new Map(),
});

interface Listeners {
  readonly onChoice?: (routes: StreamedRoutes) => void;
  /** Gets a remark that the user should read, such as that the client has failed. */
  readonly onWarning?: (warning: string) => void;
}

export class StreamedClient {
  readonly onWarning: Listeners['onWarning'];
  readonly #recordings: Recordings;
  readonly #onChoice: Listeners['onChoice'];
  readonly #turns = new Slots(1);
  #choice: (Choice & { readonly recording: Recording }) | undefined;

  constructor(recordings: Recordings, { onChoice, onWarning }: Listeners = {}) {
    this.onWarning = onWarning;
    this.#recordings = recordings;
    this.#onChoice = onChoice;
  }

  async #choiceFor(bed: DataBed, caller: Caller) {
    using _ = await this.#turns.take();
    if (this.#choice) return this.#choice;
    const { recording } = await this.#recordings.forRun(bed, false);
    bed.showStep('trying which recorded requests can be repeated');
    const { requests, leftOut } = await chooseRequests(
      candidatesIn(recording, ({ before, after }) => bed.stores.changesBetween(before, after)),
      new RepeatabilityCheck(bed, recording, () => connectionTo(bed, caller)),
    );
    this.#choice = { recording, requests, leftOut };
    this.#onChoice?.({ routes: requests.map(({ route }) => route), leftOut });
    return this.#choice;
  }

  async #restoreFor(bed: DataBed, caller: Caller): Promise<Choice> {
    await this.#recordings.awaitLoading(bed);
    const choice = await this.#choiceFor(bed, caller);
    await bed.stores.advanceGenerators(choice.recording.generators);
    await bed.stores.restore(choice.recording.end);
    return choice;
  }

  /**
   * Call it when all instances are ready.
   * @returns why the stream has nothing to send, as a clause. Undefined if it has.
   * @throws UsageError if the client cannot be recorded
   */
  async fill(stream: RequestStream, bed: DataBed, caller: Caller): Promise<string | undefined> {
    const choice = await this.#restoreFor(bed, caller).catch(asStoreError);
    if (choice instanceof StoreError)
      return `recorded requests need their data, but ${choice.message}`;
    if (choice.requests.length === 0)
      return choice.leftOut.length > 0 ? NOTHING_REPEATS : ONLY_READS;
    const connection = connectionTo(bed, caller);
    const logIn = async (repeatable: Repeatable): Promise<RepeatedRequest> => {
      const request = new RepeatedRequest(repeatable, connection);
      for (const side of SIDES) {
        const send = () =>
          request.sendFirst(side, abortedAfter(startLimitOf(bed.options), bed.signal));
        await untilAvailable(bed, send, isUnavailable);
      }
      return request;
    };
    for (const repeatable of choice.requests) {
      const whyNot = await stream.add(await logIn(repeatable));
      if (whyNot !== undefined) return whyNot;
    }
    return undefined;
  }
}
