/**
 * The data's workload as the situation `recovery` needs it. The service gets a stream of its
 * requests, and the test counts what they have stored. No query is held back.
 */

import { openTogether } from '../../../../model/open-together.ts';
import type { CountLine } from '../../../../model/stored/recovery-lines.ts';
import type { Stage } from '../../../../run/stage.ts';
import type { Workload, WorkloadContext } from '../../../../run/workload.ts';
import { WorkCounter } from '../../judge/count/work-counter.ts';
import { HealthChecks } from '../../play/stream/health-checks.ts';
import type { StreamedClient } from '../../play/stream/recorded/streamed-client.ts';
import {
  playRefusalControl,
  type RefusalOptions,
  refusalHookOf,
} from '../../play/stream/refusal-control.ts';
import { RequestStream } from '../../play/stream/request-stream.ts';
import { addWrittenRequests } from '../../play/stream/written-requests.ts';
import { type OnReady, requestCaller, startInstances } from '../../service/calls/callers.ts';
import { DataBed } from '../../service/calls/data-bed.ts';
import { awaitLateWorkers } from '../../service/calls/late-start.ts';
import type { DataService } from '../../service/data-service.ts';
import { storyOfCases } from '../plan/plan-data.ts';
import { dataWorkload, serviceRunOf } from './data-workload.ts';

/** Makes a run a control, which sends the same stream and injects no fault. */
export interface StreamControl {
  readonly requests: number;
  readonly onCount: (count: CountLine) => void;
}

export interface StreamedService extends DataService {
  /** Undefined unless the requests come from a recorded client. */
  readonly client?: StreamedClient | undefined;
  /** An earlier run has prepared and sent the same requests. */
  readonly hasWorkedBefore?: boolean;
  /** Its requests come at a slower pace. A control must have the pace of the run that it explains. */
  readonly isGentle?: boolean;
}

export interface StreamOptions extends RefusalOptions {
  readonly control?: StreamControl;
  readonly onReady?: OnReady;
  /** An invariant is false after so many requests, unless late work mends it. */
  readonly onDoubt?: (requests: number) => void;
}

const playControl = async (
  stream: RequestStream,
  counter: WorkCounter,
  { requests, onCount }: StreamControl,
  bed: DataBed,
): Promise<Stage> => {
  stream.start();
  await bed.until(() => stream.sentCount >= requests || stream.hasEnded, Number.POSITIVE_INFINITY);
  onCount(await counter.count());
  return { whyNoRollCall: 'this run is a control without a fault' };
};

const stageOf = (
  stream: RequestStream,
  counter: WorkCounter,
  health: HealthChecks,
  bed: DataBed,
  onDoubt: StreamOptions['onDoubt'],
): Stage => ({
  go: async () => stream.start(),
  health,
  async beginLap() {
    await health.runBeforeFault();
    await counter.beginAnew();
  },
  async whileCuring(cure, isNeedless) {
    stream.resume();
    if (!(await cure())) return false;
    bed.showStep('waiting for the work that is left over');
    return counter.settle(isNeedless);
  },
  askToWork: (instance, isAsked) => stream.askToWork(instance, isAsked),
  whileAtRest: (kill) => counter.whileAtRest(kill),
  async afterRollCall() {
    const { rollCall } = bed.run;
    // The work of an instance that is still stuck is only waiting.
    const haveAllAnswered =
      rollCall.afterFailover && rollCall.idle.size + rollCall.killedIdle.size === 0;
    if (!haveAllAnswered || rollCall.step('skipped')) return;
    bed.showStep('counting the stored work');
    // A later line replaces this one, unless the time of `--for` ends first.
    const work = {
      kind: 'uncounted',
      why: 'the test ended while it was waiting for that',
      reason: 'out-of-time',
    } as const;
    bed.write({ type: 'count', work, requests: stream.sentCount });
    bed.write(await counter.count({ onDoubt }));
  },
});

const openStreamStage = (
  {
    source,
    on,
    client,
    profile,
    hasWorkedBefore = profile !== undefined,
    isGentle,
  }: StreamedService,
  context: WorkloadContext,
  { control, onReady, onDoubt, refusalTrial, onRefusal }: StreamOptions,
): Promise<Stage & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const bed = open(
      await DataBed.open({
        ...context,
        source,
        on,
        hasWorkedBefore,
        onWarning: client?.onWarning,
      }),
    );
    // With the serial check, the test sees the status of each HTTP request of a `--load`.
    bed.options = { ...bed.options, verifySerial: true };
    context.bed.work.onCall = (call) => {
      bed.workCalls.add(call.instance, call, bed.now);
      call.answer(bed.options.callAnswer ?? '{}');
    };
    const caller = open(await requestCaller(bed));
    await startInstances(bed, caller, onReady);
    const stream = open(new RequestStream(bed, (line) => bed.write(line), { isGentle }));
    const counter = new WorkCounter(bed, stream);
    // A recorded client also sends requests that the stream does not count.
    if (!client) await counter.watch();
    bed.showStep('sending the first requests');
    const whyNoRollCall = await (client?.fill(stream, bed, caller) ??
      addWrittenRequests(stream, bed, caller));
    if (whyNoRollCall !== undefined) return { whyNoRollCall, [Symbol.asyncDispose]: close };

    await awaitLateWorkers(bed);
    const health = open(new HealthChecks(bed, caller));
    await health.runBeforeFault();
    bed.showStep('learning what each request stores');
    await counter.learn();
    if (refusalTrial) {
      const stage = await playRefusalControl(stream, bed, refusalTrial);
      return { ...stage, [Symbol.asyncDispose]: close };
    }
    const stage = control
      ? await playControl(stream, counter, control, bed)
      : stageOf(stream, counter, health, bed, onDoubt);
    const tryWithoutFault = refusalHookOf(bed, onRefusal);
    const awaitReplies = () => stream.awaitReplies();
    return { ...stage, tryWithoutFault, awaitReplies, [Symbol.asyncDispose]: close };
  });

export const streamWorkload = (service: StreamedService, options: StreamOptions = {}): Workload => {
  const workload = dataWorkload(service);
  const story = storyOfCases([], service);
  return {
    ...workload,
    plan: () => ({ topology: service.on, story, expectation: story.expect, lockOptions: {} }),
    keysIn(plan, names) {
      const keys = workload.keysIn(plan, names);
      // Its queries show who writes the counted rows, and whether a recorded request does so again.
      const includesDataServer = true;
      // The stream lasts for minutes, and a sample of its queries is enough.
      return {
        ...keys,
        proxied: {
          ...keys.proxied,
          mode: 'recovery',
          concernsAllKeys: true,
          includesDataServer,
          isOfStream: true,
        },
      };
    },
    open: async (context) =>
      serviceRunOf(service, context, ({ on }) =>
        openStreamStage({ ...service, on }, context, options),
      ),
  };
};
