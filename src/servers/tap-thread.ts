/** The tap's thread. It serves all runs of the process, each over a port of its own. */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { hostTap } from './links/tap/tap-host.ts';
import { KIND_TAPS } from './tap-kinds.ts';

parentPort?.on('message', (port: MessagePort) => hostTap(port, KIND_TAPS));
