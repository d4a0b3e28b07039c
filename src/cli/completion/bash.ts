/** Generates the Tab completion script for bash. It must work with bash 3.2, which macOS ships. */
import { type CompletedCommand, inShell } from './completed-command.ts';

/** Shell code that lists the run folders. `compgen -W` evaluates it when Tab is pressed. */
const FOLDERS = '$(compgen -G ".redlock-chaos/*/")';

const wordsOf = (values: readonly string[]): string => `'${inShell(values, FOLDERS)}'`;

/**
 * The `case` branches for one command. The script matches them against "COMMAND PREVIOUS-WORD",
 * with `-` as the previous word while an option is being typed.
 */
const casesOf = ({ name, flags, values }: CompletedCommand): string[] => [
  ...flags.flatMap(({ names, values: offered }) =>
    offered
      ? [
          `    ${names.map((flag) => `'${name} ${flag}'`).join(' | ')}) offered=${wordsOf(offered)} ;;`,
        ]
      : [],
  ),
  `    '${name} -') offered=${wordsOf(flags.flatMap(({ names }) => names[0] ?? []))} ;;`,
  ...(values.length > 0 ? [`    '${name} '*) offered=${wordsOf(values)} ;;`] : []),
];

/**
 * The whole script. bash splits `--on=etcd` into three words, so the script looks past an `=`. In a
 * list such as `a,b` it completes the last item. It leaves COMPREPLY empty where bash should offer
 * file names, such as after `--`.
 */
export const bashCompletion = (commands: readonly CompletedCommand[]): string => `_redlock_chaos() {
  local word=$2 before=$3 offered= typed at
  COMPREPLY=()
  for ((at = 1; at < COMP_CWORD; at++)); do
    if [[ \${COMP_WORDS[at]} == -- ]]; then return; fi
  done
  if [[ \${COMP_WORDS[COMP_CWORD]} == = ]]; then
    word=
  elif [[ $before == = ]]; then
    before=\${COMP_WORDS[COMP_CWORD - 2]}
  fi
  if [[ \${COMP_WORDS[COMP_CWORD]} == = || \${COMP_WORDS[COMP_CWORD - 1]} == = ]] && [[ $before != -* ]]; then return; fi
  if [[ $word == -* ]]; then before=-; fi
  if ((COMP_CWORD == 1)); then before=; fi
  case "\${COMP_WORDS[COMP_CWORD > 1 ? 1 : 0]} $before" in
${commands.flatMap(casesOf).join('\n')}
  esac
  if ((COMP_CWORD == 1)); then offered='${commands.map(({ name }) => name).join(' ')}'; fi
  typed=\${word##*,}
  COMPREPLY=($(compgen -P "\${word%"$typed"}" -W "$offered" -- "$typed"))
}
complete -o default -F _redlock_chaos redlock-chaos
`;
