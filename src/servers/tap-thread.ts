/**
 * The entry point of the worker thread in which the tap runs, the relay that records clients'
 * requests. The thread serves all runs of the process: `open-tap.ts` sends it a message port for
 * each.
 */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { hostTap } from './links/tap/tap-host.ts';
import { KIND_TAPS } from './tap-kinds.ts';

parentPort?.on('message', (port: MessagePort) => hostTap(port, KIND_TAPS));
