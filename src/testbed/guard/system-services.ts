/** Knows the services of the operating system that any program may use, and that hold no data. */

import type { Destination } from './address.ts';

const NAME_LOOKUP_PORTS = [53, 5353];
const SOCKETS = [
  // Lookups of host names and users.
  /^\/run\/(nscd|avahi-daemon|systemd\/(resolve|userdb))\/|^\/var\/lib\/sss\/pipes\//,
  // The system's log.
  /^\/dev\/log$|^\/run\/systemd\/journal\//,
  // What a browser needs of the desktop.
  /^@?\/tmp\/\.X11-unix\/|^\/run\/dbus\/|^\/run\/user\/\d+\/(bus|wayland-\d+|pulse\/native|pipewire-\d+|at-spi\/.*)$/,
];

export const isSystemService = (destination: Destination): boolean =>
  'path' in destination
    ? SOCKETS.some((pattern) => pattern.test(destination.path))
    : NAME_LOOKUP_PORTS.includes(destination.port);
