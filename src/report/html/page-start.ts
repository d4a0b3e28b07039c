/** The beginning that all our pages share, up to their header. */

import { readFileSync } from 'node:fs';
import { reportPagePath } from '../../servers/runtime/package-root.ts';
import { html } from './text.ts';

/** The page loads nothing from the network. */
const CONTENT_SECURITY_POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'";

export const pageStart = (title: string, version: string): string => `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<title>${html(title)} · redlock-chaos</title>
<style>${readFileSync(reportPagePath('css'), 'utf8')}</style></head><body>
<div class="top"><p class="brand"><b>redlock-chaos</b> ${html(version)}</p></div>
`;
