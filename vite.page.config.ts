/**
 * How the scripts and the style of the HTML report's page are built: each one file, which the
 * report takes in whole.
 */
import { defineConfig } from 'vite';
import { inlineNotices } from './packaging/notice-plugins.ts';

export default defineConfig({
  plugins: [inlineNotices],
  build: {
    outDir: 'dist/report-page',
    emptyOutDir: true,
    cssCodeSplit: false,
    reportCompressedSize: false,
    rolldownOptions: {
      input: 'src/report/html/page/main.ts',
      output: { format: 'iife', entryFileNames: 'page.js', assetFileNames: 'page.[ext]' },
    },
  },
});
