/**
 * Gives each instance of the user's program a folder and free ports of its own. They are the values
 * of the placeholders `{folder}` and `{listen}`, as in `--env 'PORT={listen}'`. They last for one
 * run, so an instance that restarts finds them again.
 */

import { randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type { CustomLock, InstanceAssignment, Templates } from '../model/custom-lock.ts';
import { InfrastructureError } from '../model/errors.ts';
import { placeholderNamesIn } from '../model/placeholder.ts';
import { makeShortPath, removeShortPath } from '../servers/runtime/short-path.ts';
import { makeTempFolder } from '../servers/runtime/temp-folder.ts';
import { isFreePort, scriptsOf, templateTextsOf } from './drivers/placeholders.ts';
import { checkFreePorts } from './placeholder-checks.ts';
import { templatesWithPort } from './request-port.ts';

/**
 * The ports lie below those that the system hands out, so that no outgoing connection takes one
 * before its instance has started.
 */
const FIRST_PORT = 20_000;
/**
 * The ports and their twins must end below those of the proxy's listeners. A twin could otherwise
 * take the port of one that refuses connections for a while.
 */
const PORT_COUNT = 4_000;

/** Undefined if the port is taken. */
const listenOn = (port: number, host?: string): Promise<Server | undefined> => {
  const server = createServer((socket) => socket.destroy())
    .listen(port, host)
    .unref();
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
};

const isFree = async (port: number): Promise<boolean> => {
  const server = await listenOn(port);
  if (server) await once(server.close(), 'close');
  return server !== undefined;
};

/** The user's program or module, with the variables of `--env`. */
export interface UsersProgram extends Pick<CustomLock, 'source' | 'on'> {
  readonly environment: Readonly<Record<string, string>>;
  /** The name of the lock, as the run calls it. */
  readonly lockName: string;
}

export class InstanceResources implements Disposable {
  /**
   * The program gets a server's port without its host, and so expects that server on 127.0.0.1. Our
   * local proxies usually listen on other loopback addresses.
   */
  readonly needsLocalhost: boolean;
  /** The variables and files of `--env`, with their placeholders not yet filled in. */
  readonly #templates: Templates;
  /** The placeholders in use. */
  readonly #placeholders: readonly string[];
  /**
   * The parent of the instances' folders. Their files may have secrets, so it is outside the run's
   * folder.
   */
  readonly #folder: string;
  /**
   * The path by which the instances reach that folder: a short symbolic link, if they use
   * `{folder}`.
   */
  readonly #shortPath: string;
  readonly #reservations: Server[] = [];
  /**
   * A program that root starts may change to another user. That user may enter these folders, but
   * cannot list or guess their names.
   */
  readonly #isOpenToOtherUsers = process.getuid?.() === 0;

  /** @throws UsageError */
  constructor({ source, on, environment }: Omit<UsersProgram, 'lockName'>, project: string) {
    const hasUsersServers = on === 'other';
    this.#templates = templatesWithPort(source, environment, hasUsersServers);
    // The user's options were checked before, but a replay may lack a port that `--load` uses,
    // since `--env` is not stored with a run.
    checkFreePorts(source, this.#templates);
    const programPlaceholders = placeholderNamesIn(templateTextsOf(source, this.#templates));
    this.needsLocalhost = programPlaceholders.some(
      (name) =>
        /(^|\.)port$/.test(name) && !programPlaceholders.includes(name.replace(/port$/, 'host')),
    );
    this.#placeholders = [
      ...new Set([...programPlaceholders, ...placeholderNamesIn(scriptsOf(source))]),
    ];
    this.#folder = makeTempFolder(project);
    this.#shortPath = this.#placeholders.includes('folder')
      ? makeShortPath(this.#folder)
      : this.#folder;
    if (this.#isOpenToOtherUsers) chmodSync(this.#folder, 0o711);
  }

  /**
   * Makes the folders and reserves the ports of one instance, such as `c1`. `folder` is for the
   * instance to write in. `fileFolder` is for its filled-in `--env` files, which it only reads.
   */
  async create(instance: string): Promise<InstanceAssignment> {
    const values: Record<string, string> = { folder: this.#makeFolder(instance, 0o1777) };
    for (const name of this.#placeholders.filter(isFreePort)) {
      values[name] = String(await this.#reservePort());
    }
    return { ...this.#templates, values, fileFolder: this.#makeFolder(instance, 0o711) };
  }

  /** The name is short, since the path of a Unix socket in it may have only 107 bytes. */
  #makeFolder(instance: string, sharedMode: number): string {
    const path = join(this.#shortPath, `${instance}-${randomUUID().slice(-8)}`);
    mkdirSync(path);
    chmodSync(path, this.#isOpenToOtherUsers ? sharedMode : 0o700);
    return path;
  }

  /**
   * Picks a port, and keeps other redlock-chaos commands off it, even while its instance is down.
   * We cannot listen on the port itself, so we listen on a twin: 24017 for the port 20017. Every
   * command takes a port only if it gets the twin.
   */
  async #reservePort(): Promise<number> {
    for (let tried = 0; tried < PORT_COUNT; tried += 1) {
      const port = FIRST_PORT + randomInt(PORT_COUNT);
      const reservation = await listenOn(port + PORT_COUNT, '127.0.0.1');
      if (!reservation) continue;
      this.#reservations.push(reservation);
      if (await isFree(port)) return port;
    }
    throw new InfrastructureError('no port is free for {listen}');
  }

  [Symbol.dispose](): void {
    for (const reservation of this.#reservations) reservation.close();
    removeShortPath(this.#folder);
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
