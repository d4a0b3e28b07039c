/**
 * How the package is built. Every run starts its command once and Node five times more for the
 * contenders, so what a program loads is in few files, libraries included: to look for hundreds
 * takes several times as long as to run them.
 */
import { readFileSync } from 'node:fs';
import { build, defineConfig, type Plugin } from 'vite';
import { pageAndNotices } from './packaging/notice-plugins.ts';
import { readComposeText } from './src/servers/runtime/compose/file.ts';

/**
 * The servers' description as data: each command needs it, and the YAML parser is slow to start.
 */
const readComposeFile: Plugin = {
  name: 'read-compose-file',
  generateBundle() {
    const text = readFileSync('docker-compose.yml', 'utf8');
    this.emitFile({
      type: 'asset',
      fileName: 'docker-compose.json',
      source: JSON.stringify({ text, tree: readComposeText(text) }),
    });
  },
};

/**
 * BuildKit and dockerode's own SSH: nothing here uses them, and they take four times as long to
 * load as all the rest of it.
 */
const UNUSED = ['dockerode/lib/session.js', 'dockerode/lib/buildkit.js', 'docker-modem/lib/ssh.js'];
const leaveOutUnused: Plugin = {
  name: 'leave-out-unused',
  load: (id) =>
    UNUSED.some((file) => id.endsWith(`/node_modules/${file}`))
      ? 'module.exports = undefined;'
      : undefined,
  generateBundle(_, files) {
    const inside = Object.values(files).flatMap((file) =>
      file.type === 'chunk' ? file.moduleIds : [],
    );
    for (const file of UNUSED) {
      if (!inside.some((id) => id.endsWith(file))) {
        this.error(`${file} is no part of dockerode any more.`);
      }
    }
  },
};

const buildRelay: Plugin = {
  name: 'build-relay',
  async generateBundle() {
    await build({ configFile: 'vite.relay.config.ts', logLevel: 'warn' });
  },
};

const ENTRIES = [
  'bin/redlock-chaos',
  'bin/run-for-test',
  'src/testbed/contender/main',
  'src/testbed/contender/supervisor',
  'src/testbed/contender/clock-steps',
  'src/testbed/docker-guard/stand-in',
  'src/testbed/privacy/store-after-kill',
  'src/cli/server-host/main',
  'src/servers/proxy-thread',
  'src/logs/log-thread',
  'src/index',
];

export default defineConfig({
  plugins: [readComposeFile, leaveOutUnused, buildRelay, pageAndNotices('vite.page.config.ts')],
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'dist',
    // Somebody may be running what is there.
    emptyOutDir: false,
    reportCompressedSize: false,
    rolldownOptions: {
      input: Object.fromEntries(ENTRIES.map((name) => [name, `${name}.ts`])),
      output: { entryFileNames: '[name].js', chunkFileNames: 'chunks/[name].js' },
    },
  },
  // It reads files of its own, and is loaded by few runs.
  ssr: { noExternal: true, external: ['tsx'] },
});
