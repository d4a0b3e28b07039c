/** Drives a custom lock that is a JavaScript or TypeScript module. */

import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../../model/errors.ts';
import type { OwnLock, OwnLockContext, OwnLockModule } from '../../model/lock-module.ts';
import { MOST_ASKERS } from '../../model/scenario.ts';
import { sharedLockError, sharingIn } from '../../model/sharing.ts';
import type { AskerDriver, LockDriver } from './driver.ts';
import { ModuleAsker, takesSignal } from './module-asker.ts';

interface ModuleExports {
  readonly default?: unknown;
  readonly on?: unknown;
  readonly __esModule?: boolean;
}

/** @throws UsageError naming the file, and why it cannot be loaded. */
export const importFile = async (file: string): Promise<ModuleExports> => {
  const url = pathToFileURL(file).href;
  // The TypeScript compiler is only loaded where a module needs it.
  const load = /^\.[mc]?ts$/.test(extname(file))
    ? async () => (await import('tsx/esm/api')).tsImport(url, import.meta.url) as Promise<ModuleExports>
    : () => import(/* @vite-ignore */ url) as Promise<ModuleExports>;
  const exported = await load().catch((error: unknown) => {
    throw unloadable(file, error);
  });
  // Without `"type": "module"` in its package.json, a module may be loaded as CommonJS. Then all its exports are in the default export.
  const commonJs = typeof exported.default === 'object' ? (exported.default as ModuleExports | null) : undefined;
  return commonJs && 'default' in commonJs ? commonJs : exported;
};

/** @throws UsageError naming the file, and what is missing in it. */
export const loadModule = async (file: string): Promise<OwnLockModule> => {
  const exported = await importFile(file);
  const { default: connect, on } = exported;
  const sharing = sharingIn({ ...exported });
  if (sharing !== undefined) throw sharedLockError(file, sharing);
  if (typeof connect !== 'function')
    throw new UsageError(`${file}: its default export is not a function`, {
      hint: 'export default ({ nodes, ttl }) => ({ acquire: (key) => …, release: (lock) => … });',
    });
  return { connect: connect as OwnLockModule['connect'], ...(on !== undefined && { on: [on].flat().map(String) }) };
};

/** Names the missing package, or the line of the error. */
const unloadable = (file: string, error: unknown): UsageError => {
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  const [first = ''] = message.split('\n');
  const missing = /Cannot find (?:package|module) '((?:@[^/']+\/)?[^./'][^/']*)/.exec(first)?.[1];
  if (missing !== undefined) return new UsageError(`${file}: the package ${missing} is not installed`, { hint: `npm install ${missing}` });
  const line = /^\S*?:(\d+)$/m.exec(stack)?.[1];
  return new UsageError(`${file}${line === undefined ? '' : `, line ${line}`}: ${first}`);
};

export class ModuleDriver implements LockDriver {
  readonly #lock: OwnLock;
  readonly #key: string;
  readonly #askers = new Map<number, ModuleAsker>();

  constructor(lock: OwnLock, key: string) {
    this.#lock = lock;
    this.#key = key;
  }

  get traits(): LockDriver['traits'] {
    const { askers = MOST_ASKERS, acquire, release } = this.#lock;
    const unreadable = this.#askers.get(1)?.unreadable;
    return {
      word: this.#key,
      asks: true,
      ...(askers >= 2 && { askers: Math.min(Math.floor(askers), MOST_ASKERS) }),
      ...([acquire, release].some(takesSignal) && { cancels: true }),
      ...(unreadable !== undefined && { unreadable }),
    };
  }

  static async connect(file: string, context: OwnLockContext, key: string): Promise<ModuleDriver> {
    const { connect } = await loadModule(file);
    const lock = await connect(context);
    if (typeof lock?.acquire !== 'function' || typeof lock.release !== 'function')
      throw new UsageError(`${file}: the lock that its function returns needs acquire and release`);
    return new ModuleDriver(lock, key);
  }

  asker(number: number): AskerDriver {
    const asker = this.#askers.get(number) ?? new ModuleAsker(this.#lock, this.#key);
    this.#askers.set(number, asker);
    return asker;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#lock.close?.();
  }
}
