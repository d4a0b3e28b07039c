/**
 * Describes a command as data: what it does, its options in groups, and examples. `withHelpPage`
 * declares those options to commander and lays the page out for `--help`, and
 * docs/reference/commands.md is generated from the same pages.
 *
 * Texts are full sentences. They put code in backticks, which the terminal does not show.
 */

import type { OptionSpec } from '../../model/options/option.ts';

export interface Example {
  /** A sentence that says what the command does. */
  readonly purpose: string;
  /** What follows `npx redlock-chaos`, in lines that are short enough for 80 columns. */
  readonly lines: readonly string[];
}

/** A name that may be typed as the command's argument, with one line about it. */
export type Choice = readonly [name: string, meaning: string];

export interface HelpGroup {
  readonly title: string;
  readonly introduction?: string | undefined;
  readonly options: readonly OptionSpec[];
  readonly example?: Example | undefined;
}

/** What `--help` shows of a command with many options. `--help-all` then shows its whole page. */
export interface HelpOverview {
  readonly description: string;
  readonly examples: readonly Example[];
  /** The everyday options, each with a meaning that is shorter than its description. */
  readonly options: readonly Choice[];
  /** Paragraphs that end the overview. */
  readonly closing: readonly string[];
}

export interface HelpPage {
  /** One short sentence, for the list of commands and for Tab completion. */
  readonly summary: string;
  readonly overview?: HelpOverview;
  /** Paragraphs. */
  readonly description: readonly string[];
  readonly examples?: readonly Example[];
  /** The values of the command's argument, by the titles of their groups. */
  readonly choices?: Readonly<Record<string, readonly Choice[]>>;
  readonly groups?: readonly HelpGroup[];
  /** Paragraphs that end the page. */
  readonly closing?: readonly string[];
}

/** The example as it is pasted into a shell. */
export const commandOfExample = ({ lines }: Example): string =>
  `npx redlock-chaos ${lines.join(' \\\n  ')}`;

export const withoutBackticks = (text: string): string => text.replaceAll('`', '');
