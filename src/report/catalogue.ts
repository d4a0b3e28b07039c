/**
 * The built-in report formats, by the name that `--report` takes. The rarer formats are loaded only
 * when they are requested.
 */
import { renderJson } from './formats/json.ts';
import type { Report } from './report.ts';
import { renderTerminalReports } from './terminal/terminal.ts';

export const REPORTS: Readonly<Record<string, () => Report | Promise<Report>>> = {
  terminal: () => renderTerminalReports,
  json: () => renderJson,
  junit: async () => (await import('./formats/junit.ts')).renderJunit,
  markdown: async () => (await import('./formats/markdown.ts')).renderMarkdown,
  github: async () => (await import('./formats/github.ts')).renderGithub,
  mermaid: async () => (await import('./formats/mermaid.ts')).renderMermaid,
  html: async () => (await import('./html/html.ts')).renderHtml,
  perfetto: async () => (await import('./formats/perfetto.ts')).renderPerfetto,
};
