/**
 * The entry point of a worker thread in which the proxy runs. The thread serves many runs, and
 * `open-proxy.ts` sends it a message port for each.
 */
import { type MessagePort, parentPort } from 'node:worker_threads';
import { hostProxy } from './links/proxy/proxy-host.ts';
import { KIND_PROXIES } from './proxy-kinds.ts';

parentPort?.on('message', (port: MessagePort) => hostProxy(port, KIND_PROXIES));
