/**
 * The data's workload as the situation `recovery` needs it. The service only gets a stream of its
 * requests, so nothing is learned, restored or compared.
 */

import { openTogether } from '../../../model/open-together.ts';
import type { Stage } from '../../../run/stage.ts';
import type { Workload, WorkloadContext } from '../../../run/workload.ts';
import { requestCaller, startInstances } from '../calls/callers.ts';
import { DataBed } from '../calls/data-bed.ts';
import type { DataService } from '../data-service.ts';
import { dataWorkload, serviceRunOf } from '../data-workload.ts';
import { storyOfCases } from '../plan/plan-data.ts';
import { RequestStream } from './request-stream.ts';

const openStreamStage = (
  { source, on }: DataService,
  context: WorkloadContext,
): Promise<Stage & AsyncDisposable> =>
  openTogether(async (open, close) => {
    const bed = open(await DataBed.open({ ...context, source, on }));
    // With the serial check, the test sees the status of each HTTP request of a `--load`.
    bed.options = { ...bed.options, verifySerial: true };
    context.bed.work.onCall = (call) => call.answer(bed.options.callAnswer ?? '{}');
    const caller = open(await requestCaller(bed));
    await startInstances(bed, caller);
    const stream = open(new RequestStream(bed, caller, (line) => bed.write(line)));
    return {
      whyNoRollCall: await stream.prepare(),
      go: async () => stream.start(),
      askToWork: (instance, isAsked) => stream.askToWork(instance, isAsked),
      [Symbol.asyncDispose]: close,
    };
  });

export const streamWorkload = (service: DataService): Workload => {
  const workload = dataWorkload(service);
  const story = storyOfCases([], service);
  return {
    ...workload,
    plan: () => ({ topology: service.on, story, expectation: story.expect, lockOptions: {} }),
    keysIn(plan, names) {
      const keys = workload.keysIn(plan, names);
      // The stream lasts for minutes, and a sample of its queries is enough.
      return { ...keys, proxied: { ...keys.proxied, mode: 'recovery', concernsAllKeys: true } };
    },
    open: async (context) => serviceRunOf(service, context, openStreamStage),
  };
};
