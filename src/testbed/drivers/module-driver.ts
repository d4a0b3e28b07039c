/**
 * Loads a lock that the user has written as a JavaScript or TypeScript module, checks its exports,
 * and lets the test operate it. The module's default export gets the servers' addresses, and
 * returns an object with `acquire` and `release`.
 */

import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { contractOfClaim, isMutex, MUTEX, statedClaim } from '../../model/contract.ts';
import { UsageError } from '../../model/errors.ts';
import type { OwnLock, OwnLockContext, OwnLockModule } from '../../model/lock-module.ts';
import { MOST_ASKERS } from '../../model/scenario.ts';
import type { Contract } from '../../model/stored/contract.ts';
import type { AskerDriver, LockDriver } from './driver.ts';
import { ModuleAsker, takesSignal } from './module-asker.ts';
import { type InnerRelease, reentering } from './reentering.ts';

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
    ? async () =>
        (await import('tsx/esm/api')).tsImport(url, import.meta.url) as Promise<ModuleExports>
    : () => import(/* @vite-ignore */ url) as Promise<ModuleExports>;
  const exported = await load().catch((error: unknown) => {
    throw loadErrorOf(file, error);
  });
  // Without `"type": "module"` in its package.json, a module may be loaded as CommonJS. Then all
  // its exports are in the default export.
  const commonJs =
    typeof exported.default === 'object' ? (exported.default as ModuleExports | null) : undefined;
  return commonJs && 'default' in commonJs ? commonJs : exported;
};

/** @throws UsageError naming the file, and what is missing in it. */
export const loadModule = async (file: string): Promise<OwnLockModule> => {
  const exported = await importFile(file);
  const { default: connect, on } = exported;
  // A semaphore exports `permits`. If its value is invalid, `statedClaim` returns it as text, such
  // as `permits=0`.
  const claim = statedClaim({ ...exported });
  if (typeof claim === 'string') {
    throw new UsageError(`${file}: it exports ${claim}, and that is no number of permits`);
  }
  if (typeof connect !== 'function') {
    throw new UsageError(`${file}: its default export is not a function`, {
      hint: 'export default ({ nodes, ttl }) => ({ acquire: (key) => …, release: (lock) => … });',
    });
  }
  return {
    connect: connect as OwnLockModule['connect'],
    contract: contractOfClaim(claim),
    // The export `on` names the kinds of servers that the lock is for.
    ...(on !== undefined && { on: [on].flat().map(String) }),
  };
};

/** Names the missing package, or the line of the error. */
const loadErrorOf = (file: string, error: unknown): UsageError => {
  const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
  const [first = ''] = message.split('\n');
  const missing = /Cannot find (?:package|module) '((?:@[^/']+\/)?[^./'][^/']*)/.exec(first)?.[1];
  if (missing !== undefined) {
    return new UsageError(`${file}: the package ${missing} is not installed`, {
      hint: `npm install ${missing}`,
    });
  }
  const line = /^\S*?:(\d+)$/m.exec(stack)?.[1];
  return new UsageError(`${file}${line === undefined ? '' : `, line ${line}`}: ${first}`);
};

interface ModuleUse {
  /** The contender is a reader of a read-write lock. */
  readonly shared?: boolean;
  /**
   * Set if each acquire takes the lock twice, to test that it is reentrant. It says when the inner
   * of the two is released.
   */
  readonly innerRelease?: InnerRelease | undefined;
}

export class ModuleDriver implements LockDriver {
  readonly #lock: OwnLock;
  readonly #key: string;
  readonly #askers = new Map<number, ModuleAsker>();

  readonly #contract: Contract;
  readonly #use: ModuleUse;

  /** `contract`: what the module's exports promise. */
  constructor(lock: OwnLock, key: string, contract = MUTEX, use: ModuleUse = {}) {
    this.#contract = contract;
    this.#use = use;
    this.#lock = lock;
    this.#key = key;
  }

  get traits(): LockDriver['traits'] {
    // The lock object may limit how many callers use it at once.
    const { askers = MOST_ASKERS, acquire, release } = this.#lock;
    const unreadable = this.#askers.get(1)?.unreadable;
    const readWrite = this.#askers.get(1)?.hasReadShared || undefined;
    const contract = { ...this.#contract, ...(readWrite && { readWrite }) };
    // `innerRelease` is set for a reentrant lock, whose lock object would take several askers for
    // one holder.
    const allowsSeveralAskers = askers >= 2 && !this.#use.innerRelease;
    // A function supports cancelling if it declares a second parameter, for the signal. In the
    // `acquire` of a read-write lock, that parameter may be there only for `shared`.
    const operationsThatMayCancel = readWrite ? [release] : [acquire, release];
    return {
      word: this.#key, // the lock's name
      ...(!isMutex(contract) && { contract }),
      asks: true, // it acquires only when the test tells it to
      ...(allowsSeveralAskers && { askers: Math.min(Math.floor(askers), MOST_ASKERS) }),
      ...(operationsThatMayCancel.some(takesSignal) && { cancels: true }),
      ...(unreadable !== undefined && { unreadable }),
    };
  }

  static async connect(
    file: string,
    context: OwnLockContext,
    key: string,
    use: ModuleUse = {},
  ): Promise<ModuleDriver> {
    const { connect, contract } = await loadModule(file);
    const lock = await connect(context);
    if (typeof lock?.acquire !== 'function' || typeof lock.release !== 'function') {
      throw new UsageError(`${file}: the lock that its function returns needs acquire and release`);
    }
    return new ModuleDriver(lock, key, contract, use);
  }

  asker(number: number): AskerDriver {
    const asker = this.#askers.getOrInsertComputed(
      number,
      () => new ModuleAsker(this.#lock, this.#key, this.#use.shared),
    );
    const { shared, innerRelease } = this.#use;
    return innerRelease
      ? reentering(asker, new ModuleAsker(this.#lock, this.#key, shared), innerRelease)
      : asker;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#lock.close?.();
  }
}
