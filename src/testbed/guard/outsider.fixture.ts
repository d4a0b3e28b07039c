/** An echo server in a process that does not descend from this one, as a user's own server is. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

/** It answers when a client has finished, and says at the end of its input what each has sent. */
const SCRIPT = `
const { echoesAtOnce, takesDatagrams, ...place } = JSON.parse(process.argv[1]);
const sizes = [];
const onClient = (client) => {
  const chunks = [];
  sizes.push(new Promise((resolve) => client.on('close', () => resolve(Buffer.concat(chunks).length))));
  client.on('data', (chunk) => chunks.push(chunk) && echoesAtOnce && client.write(chunk)).on('error', () => {});
  client.on('end', () => client.end(echoesAtOnce ? '' : Buffer.concat(chunks)));
};
const server = takesDatagrams
  ? dgram.createSocket('udp4', (message) => sizes.push(message.length)).bind(0, place.host)
  : net.createServer({ allowHalfOpen: true }, onClient).listen(place);
server.on('listening', () => console.log(server.address().port ?? 0));
process.stdin.resume().on('end', () => setImmediate(() => {
  server.close(async () => console.log(JSON.stringify(await Promise.all(sizes))));
}));`;

export class Outsider implements AsyncDisposable {
  port = 0;
  readonly #input;
  readonly #lines;
  #received: Promise<number[]> | undefined;

  private constructor(place: object) {
    // The shell ends at once, so the server loses its parent. Node.js would then close its standard
    // input, and so descriptor 3 takes the place of that.
    const shell = spawn(
      'sh',
      ['-c', '"$@" <&3 &', 'sh', process.execPath, '-e', SCRIPT, JSON.stringify(place)],
      { stdio: ['ignore', 'pipe', 'inherit', 'pipe'] },
    );
    this.#input = shell.stdio[3] as Writable;
    this.#lines = createInterface({ input: shell.stdout as Readable });
  }

  static async start(
    place: { host: string; echoesAtOnce?: true; takesDatagrams?: true } | { path: string },
  ): Promise<Outsider> {
    const outsider = new Outsider('host' in place ? { ...place, port: 0 } : place);
    const [port] = await once(outsider.#lines, 'line');
    outsider.port = Number(port);
    return outsider;
  }

  /** Ends the server. Resolves to the number of bytes that it received on each connection. */
  received(): Promise<number[]> {
    this.#received ??= once(this.#lines, 'line').then(([line]) => JSON.parse(line));
    this.#input.end();
    return this.#received;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.received();
  }
}
