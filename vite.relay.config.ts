/**
 * How the program of a relay container is built: as one script without imports of ours, since the
 * container gets it as an argument of `node --eval`.
 */
import { defineConfig } from 'vite';

export default defineConfig({
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'dist',
    emptyOutDir: false,
    minify: true,
    rolldownOptions: {
      input: 'src/servers/runtime/relay/main.ts',
      output: { format: 'cjs', entryFileNames: 'relay.cjs' },
    },
  },
});
