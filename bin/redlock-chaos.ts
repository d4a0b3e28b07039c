#!/usr/bin/env node
/** The composition root: hands the scenarios of chaos/ to the command line. */
import { setFlagsFromString } from 'node:v8';

// By default, V8 lets garbage pile up to three times the live data before it collects it. A long
// test would then take hundreds of megabytes from the application and its servers.
setFlagsFromString('--heap-growing-percent=50');

// Node.js would take the bundled libraries for the user's code, and warn of their old calls, such
// as the `url.parse` in dockerode.
process.noDeprecation = true;

try {
  // An older Node.js would report a syntax error in our code.
  if (Number.parseInt(process.versions.node, 10) < 26) {
    throw new Error(`this is Node.js ${process.versions.node}. Install Node.js 26 or newer.`);
  }
  const { SCENARIOS } = await import('../chaos/catalogue.ts');
  const { main } = await import('../src/cli/main.ts');
  const { exitAfterLingering } = await import('../src/cli/exit-after-lingering.ts');
  await main(process.argv, SCENARIOS);
  exitAfterLingering();
} catch (cause) {
  // The modules cannot be loaded, for example because the installation is broken.
  // Node would exit with 1, which means a violation.
  process.stderr.write(
    `redlock-chaos: cannot be started: ${cause instanceof Error ? cause.message : String(cause)}\n`,
  );
  process.exitCode = 4;
}
