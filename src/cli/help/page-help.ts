/**
 * Lays out a `HelpPage` for `--help`. commander orders the sections and groups the options. This
 * adds each group's introduction and example, and puts an option's description below its name,
 * where a full sentence has room at 80 columns.
 */
import { type Command, Help, type Option } from 'commander';
import { wrap } from '../../report/text/wrap.ts';
import {
  type Choice,
  commandOfExample,
  type Example,
  type HelpOverview,
  type HelpPage,
  withoutBackticks,
} from './help-page.ts';

/** Longer lines are hard to read, however wide the terminal is. */
const LONGEST_LINE = 100;
const USUAL_WIDTH = 80;
const INDENT = '  ';
const DESCRIPTION_INDENT = ' '.repeat(6);

/** Stands for a space at which no line may end. `wrap` would break at a no-break space too. */
const TIE = '\u2423';

export class PageHelp extends Help {
  readonly page: HelpPage;

  constructor(page: HelpPage) {
    super();
    this.page = page;
  }

  get #width(): number {
    return Math.min(this.helpWidth || USUAL_WIDTH, LONGEST_LINE);
  }

  /** Keeps each piece of code on one line if it fits, so that it can be copied. */
  #paragraph(text: string, indent = ''): string {
    const room = this.#width - indent.length;
    const tied = text.replaceAll(/`[^`]+`/g, (code) =>
      code.length < room ? code.replaceAll(' ', TIE) : code,
    );
    return wrap(withoutBackticks(tied), this.#width, indent).join('\n').replaceAll(TIE, ' ');
  }

  /** A command is never wrapped, since it could not be pasted then. */
  #example(example: Example, indent: string): string {
    const command = commandOfExample(example).replaceAll(/^/gm, indent + INDENT);
    return `${this.#paragraph(example.purpose, indent)}\n${command}`;
  }

  #row(name: string, nameWidth: number, meaning: string): string {
    const start = `${INDENT}${name.padEnd(nameWidth)}${INDENT}`;
    return start + this.#paragraph(meaning, ' '.repeat(start.length)).trimStart();
  }

  override commandDescription(): string {
    const { description, examples = [] } = this.page;
    return [
      ...description.map((text) => this.#paragraph(text)),
      ...examples.map((example) => this.#example(example, '')),
    ].join('\n\n');
  }

  /**
   * Turns commander's own wrapping off, because `commandDescription` has wrapped the text already.
   */
  override boxWrap(text: string): string {
    return text;
  }

  override subcommandTerm(command: Command): string {
    return command.name();
  }

  /** Options are left out, because their descriptions do not stand beside them. */
  override padWidth(command: Command, helper: Help): number {
    return Math.max(
      this.longestSubcommandTermLength(command, helper),
      this.longestArgumentTermLength(command, helper),
    );
  }

  override optionDescription({ description, defaultValueDescription }: Option): string {
    return defaultValueDescription === undefined
      ? description
      : `${description} Default: ${defaultValueDescription}.`;
  }

  override formatItem(term: string, termWidth: number, description: string): string {
    return term.startsWith('-')
      ? `${INDENT}${term}\n${this.#paragraph(description, DESCRIPTION_INDENT)}`
      : this.#row(term, termWidth, description);
  }

  #list(title: string, choices: readonly Choice[]): string {
    const nameWidth = Math.max(...choices.map(([name]) => name.length));
    const rows = choices.map(([name, meaning]) => this.#row(name, nameWidth, meaning));
    return [`${title}:`, ...rows].join('\n');
  }

  #choiceLists(): string[] {
    return Object.entries(this.page.choices ?? {}).flatMap(([title, choices]) => [
      this.#list(title, choices),
      '',
    ]);
  }

  #formatOverview(command: Command, overview: HelpOverview): string {
    const sections = [
      `Usage: ${this.commandUsage(command)}`,
      this.#paragraph(overview.description),
      ...overview.examples.map((example) => this.#example(example, '')),
      this.#list('Everyday options', overview.options),
      ...overview.closing.map((text) => this.#paragraph(text)),
    ];
    return `${sections.join('\n\n')}\n`;
  }

  override formatItemList(heading: string, items: string[]): string[] {
    if (items.length === 0) return [];
    if (heading === 'Arguments:') return [heading, ...items, '', ...this.#choiceLists()];
    const { introduction, example } =
      this.page.groups?.find(({ title }) => `${title}:` === heading) ?? {};
    return [
      heading,
      ...(introduction === undefined ? [] : [this.#paragraph(introduction, INDENT), '']),
      ...items,
      ...(example ? ['', this.#example(example, INDENT)] : []),
      '',
    ];
  }

  override formatHelp(command: Command, helper: Help): string {
    if (this.page.overview) return this.#formatOverview(command, this.page.overview);
    const closing = (this.page.closing ?? []).map((text) => `${this.#paragraph(text)}\n`);
    return [super.formatHelp(command, helper), ...closing].join('\n');
  }
}
