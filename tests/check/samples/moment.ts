/** Events that samples share across processes and reruns, stored as files. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../../src/model/deadline.ts';

const path = (name: string): string => join(process.env['REDLOCK_CHAOS_SAMPLES'] ?? '', name);

export const hasHappened = (name: string): boolean => existsSync(path(name));
export const happen = (name: string, detail = ''): void => writeFileSync(path(name), detail);
export const waitFor = (name: string): Promise<true> =>
  until(50_000, name, async () => hasHappened(name) || undefined, undefined, 20);
