/** Lets a TCP listener and its connections drop every packet, as if their host had vanished. */

import { spawnSync } from 'node:child_process';
import { accessSync, constants, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ClientObserver, watchClientOf } from './client-sockets.ts';

/** Makes a hop repeat what its client has done. The next hop drops it, so any bytes will do. */
const PASS_ON: ClientObserver = {
  onLostData(socket, byteCount) {
    socket.push(Buffer.alloc(byteCount));
  },
  onGivenUp(socket) {
    // Otherwise Node.js would confirm the close, which a vanished host cannot.
    socket.allowHalfOpen = true;
    socket.push(null);
  },
};

/** Node.js has no public way to it. Empty if the socket is closed. */
const descriptorOf = (socket: Server | Socket): number[] => {
  const { fd = -1 } = (socket as { _handle?: { fd?: number } | null })._handle ?? {};
  return fd < 0 ? [] : [fd];
};

const isExecutable = (file: string): boolean => {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
};

/** It blocks, so that no descriptor can be closed and given to another socket meanwhile. */
const runDropper = (
  program: string,
  mode: 'on' | 'off',
  sockets: readonly (Server | Socket)[],
): void => {
  const descriptors = sockets.flatMap(descriptorOf);
  const { status, stderr, error } = spawnSync(program, [mode, String(descriptors.length)], {
    stdio: ['ignore', 'ignore', 'pipe', ...descriptors],
  });
  if (status !== 0) {
    throw new Error(`the test cannot drop packets here: ${error?.message ?? stderr}`, {
      cause: error,
    });
  }
};

export class VanishingPort {
  readonly #server: Server;
  readonly #programPath: () => string;
  /** The connections that still get their packets. */
  readonly #living = new Set<Socket>();
  /** Undefined while the port takes new connections. */
  #observer: ClientObserver | undefined;

  /** @param programPath gives the program of native/drop-packets.c */
  constructor(server: Server, programPath: () => string) {
    this.#server = server;
    this.#programPath = programPath;
    server.on('connection', (socket) => {
      this.#living.add(socket.once('close', () => this.#living.delete(socket)));
      try {
        // The kernel has accepted this one just before the port vanished.
        if (this.#observer) this.vanish(this.#observer);
      } catch {
        socket.destroy();
      }
    });
  }

  /** @throws Error if this system does not drop the packets */
  vanish(observer = PASS_ON): void {
    this.#switch('on', [this.#server, ...this.#living]);
    for (const socket of this.#living) watchClientOf(socket, observer);
    this.#living.clear();
    this.#observer = observer;
  }

  /** Takes new connections again. The old ones stay dead. */
  reappear(): void {
    if (this.#observer) this.#switch('off', [this.#server]);
    this.#observer = undefined;
  }

  #switch(mode: 'on' | 'off', sockets: readonly (Server | Socket)[]): void {
    const program = this.#programPath();
    if (isExecutable(program)) {
      runDropper(program, mode, sockets);
      return;
    }
    // Some package managers drop the permission to execute a file.
    using folder = mkdtempDisposableSync(join(tmpdir(), 'redlock-chaos-'));
    const copy = join(folder.path, 'drop-packets');
    writeFileSync(copy, readFileSync(program), { mode: 0o700 });
    runDropper(copy, mode, sockets);
  }
}
