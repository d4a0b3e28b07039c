/** What the containers of the user's application need from the run to which they belong. */

import type Docker from 'dockerode';
import type { Container, ContainerCreateOptions } from 'dockerode';

export interface EngineAccess {
  readonly docker: Docker;
  /** The name of the run. */
  readonly run: string;
  /** Creates a container with the run's labels, which the end of the run removes in any case. */
  create(service: string, options: ContainerCreateOptions): Promise<Container>;
  start(name: string, container: Container): Promise<void>;
}

/** Only a test of the application's containers needs the image of the relays. */
export interface RelayAccess extends EngineAccess {
  readonly relayImage: string;
}

/** The image for relays, as a compose file would name it. */
export const RELAY_IMAGE = '${NODE_IMAGE:-node:26-slim}';

/** The settings of a container of ours that runs a script with Node.js, and needs no privileges. */
export const nodeScriptOptions = (
  { relayImage }: RelayAccess,
  script: string,
  hostConfig: ContainerCreateOptions['HostConfig'],
): ContainerCreateOptions => ({
  Image: relayImage,
  Entrypoint: ['node', '--eval', script],
  Cmd: [],
  StopSignal: 'SIGKILL',
  HostConfig: {
    CapDrop: ['ALL'],
    SecurityOpt: ['no-new-privileges:true'],
    // A relay's output is the application's traffic, which must not be written to a log.
    LogConfig: { Type: 'none', Config: {} },
    ...hostConfig,
  },
});
