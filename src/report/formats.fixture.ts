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

export const FORMATS: Readonly<Record<string, (reported: Reported) => string | Promise<string>>> = {
  answer: (reported) => renderConclusion(reported, {}, reported.display),
  verbose: (reported) => renderConclusion(reported, { verbose: true }, reported.display),
  replay: ({ test: _, ...reported }) => joined(renderTerminalReports(reported)),
  html: (reported) => joined(renderHtml(reported)),
  markdown: renderMarkdown,
  junit: renderJunit,
  github: renderGithub,
};
