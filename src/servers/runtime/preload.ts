/**
 * The interface to the preload library. It reads the process controls from a small file that it
 * maps into memory, with one 64-bit number of nanoseconds for each. So writing to that file changes
 * them while the process runs.
 */
import { closeSync, existsSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { UsageError } from '../../model/errors.ts';
import { type Millis, millisToNanos } from '../../model/time.ts';
import { preloadPath } from './package-root.ts';

/** The order is that of the file that native/preload.c reads. */
export const PROCESS_CONTROLS = ['clock', 'fdatasync'] as const;
export type ProcessControl = (typeof PROCESS_CONTROLS)[number];

const BYTES_PER_CONTROL = 8;
export const CONTROLS_FILE_SIZE = PROCESS_CONTROLS.length * BYTES_PER_CONTROL;

/** Tells a process where its controls are. `file` must exist, and begin with zeros. */
export const controlsFileVariable = (file: string): Readonly<Record<string, string>> => ({
  REDLOCK_CHAOS_KNOBS: file,
});

/**
 * The environment variables that make a process load the library, and read its controls from
 * `file`.
 */
export const controlsEnvironment = (
  library: string,
  file: string,
): Readonly<Record<string, string>> => ({
  LD_PRELOAD: library,
  ...controlsFileVariable(file),
});

export const controlBytes = (value: Millis): Buffer => {
  const bytes = Buffer.alloc(BYTES_PER_CONTROL);
  bytes.writeBigInt64LE(BigInt(Math.round(millisToNanos(value))));
  return bytes;
};

export const controlOffset = (control: ProcessControl): number =>
  PROCESS_CONTROLS.indexOf(control) * BYTES_PER_CONTROL;

/** Creates the file with all controls at zero, unless it exists. */
export const createControls = (file: string): void => {
  if (!existsSync(file)) writeFileSync(file, Buffer.alloc(CONTROLS_FILE_SIZE));
};

/** Writes in place, since the process has mapped the file. */
export const setProcessControl = (file: string, control: ProcessControl, value: Millis): void => {
  const fd = openSync(file, 'r+');
  try {
    writeSync(fd, controlBytes(value), 0, BYTES_PER_CONTROL, controlOffset(control));
  } finally {
    closeSync(fd);
  }
};

/**
 * The path of the library for an architecture, named as container images name it. The library is
 * not linked with a C library, so it works with glibc and musl alike.
 * @throws UsageError that names `program` if there is no library for that architecture
 */
export const preloadLibrary = (architecture: string, program: string): string => {
  const library = preloadPath(architecture);
  if (existsSync(library)) return library;
  throw new UsageError(
    `${program} is for ${architecture}, and the library that this run loads into servers is made for amd64 and arm64`,
    {
      hint: 'Run it on one of these.',
    },
  );
};

/** This machine's architecture, as container images name it. */
export const OWN_ARCHITECTURE: string = process.arch === 'x64' ? 'amd64' : process.arch;

/**
 * The library for programs of this machine.
 * @throws UsageError, as `preloadLibrary` does
 */
export const ownPreload = (): string => preloadLibrary(OWN_ARCHITECTURE, 'this machine');
