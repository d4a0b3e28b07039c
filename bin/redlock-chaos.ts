#!/usr/bin/env node
/** The composition root: hands the scenarios of chaos/ to the command line. */
try {
  const { SCENARIOS } = await import('../chaos/catalogue.ts');
  const { main } = await import('../src/cli/main.ts');
  const { exitAfterLingering } = await import('../src/cli/exit-after-lingering.ts');
  await main(process.argv, SCENARIOS);
  exitAfterLingering();
} catch (cause) {
  // Its own modules cannot be read: a broken installation, or no file may be opened any more.
  // Node's exit code would mean a violation.
  process.stderr.write(
    `redlock-chaos: cannot be started: ${cause instanceof Error ? cause.message : String(cause)}\n`,
  );
  process.exitCode = 4;
}
