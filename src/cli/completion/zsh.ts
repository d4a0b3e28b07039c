/** Generates the Tab completion script for zsh. */
import { type CompletedCommand, type CompletedFlag, inShell } from './completed-command.ts';

/** A glob for the run folders: `/` matches only directories, and `N` allows no match. */
const FOLDERS = '.redlock-chaos/*(/N)';

const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

const offer = (values: readonly string[]): string =>
  `_redlock_chaos_offer ${inShell(values, FOLDERS)}`.trimEnd();

/**
 * Describes an option in the syntax of zsh's `_arguments`, once for each of its names. `*` lets it
 * be repeated. `=` allows `--on=etcd` beside `--on etcd`, and `+` allows `-sall` beside `-s all`.
 */
const flagSpecs = ({ names, meaning, values }: CompletedFlag): string[] =>
  names.map((name) => {
    const explained = `[${meaning.replaceAll(/[\]\\[]/g, '\\$&')}]`;
    if (!values) return quoted(`${name}${explained}`);
    return quoted(
      `*${name}${name.startsWith('--') ? '=' : '+'}${explained}:value:${offer(values)}`,
    );
  });

const caseOf = ({ name, flags, values }: CompletedCommand): string =>
  `    ${name}) _arguments -S ${[...flags.flatMap(flagSpecs), quoted(`*:value:${offer(values)}`)].join(' ')} ;;`;

/** The whole script. It works both as a file in a folder of `fpath` and when it is sourced. */
export const zshCompletion = (
  commands: readonly CompletedCommand[],
): string => `#compdef redlock-chaos
_redlock_chaos_offer() {
  compset -P '*[,=]'
  compadd "$@" || _files
}
_redlock-chaos() {
  local -a commands=(${commands.map(({ name, meaning }) => quoted(`${name}:${meaning}`)).join(' ')})
  if (( CURRENT == 2 )); then
    _describe command commands
    return
  fi
  if (( \${words[(i)--]} < CURRENT )); then
    _files
    return
  fi
  shift words
  (( CURRENT-- ))
  case $words[1] in
${commands.map(caseOf).join('\n')}
  esac
}
if [[ $funcstack[1] == _redlock-chaos ]]; then
  _redlock-chaos "$@"
else
  compdef _redlock-chaos redlock-chaos
fi
`;
