/** Every format in which a person reads a report. */

import { renderGithub } from './formats/github.ts';
import { renderJunit } from './formats/junit.ts';
import { renderMarkdown } from './formats/markdown.ts';
import { renderHtml } from './html/html.ts';
import type { Reported } from './report.ts';
import { renderConclusion } from './terminal/conclusion.ts';
import { renderTerminalReports } from './terminal/terminal.ts';

const joined = async (parts: AsyncIterable<string>): Promise<string> => {
  let text = '';
  for await (const part of parts) text += part;
  return text;
};

export const FORMATS: Readonly<Record<string, (all: Reported) => string | Promise<string>>> = {
  answer: (all) => renderConclusion(all, {}, all.display),
  verbose: (all) => renderConclusion(all, { verbose: true }, all.display),
  replay: ({ test: _, ...all }) => joined(renderTerminalReports(all)),
  html: (all) => joined(renderHtml(all)),
  markdown: renderMarkdown,
  junit: renderJunit,
  github: renderGithub,
};
