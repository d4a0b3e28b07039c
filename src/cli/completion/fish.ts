/** Generates the Tab completion script for fish. */
import { type CompletedCommand, inShell } from './completed-command.ts';

const FOLDERS = '(__redlock_chaos_runs)';

const quoted = (text: string): string => `'${text.replaceAll(/['\\]/g, '\\$&')}'`;

const offer = (values: readonly string[]): string =>
  quoted(`(__redlock_chaos_offer ${inShell(values, FOLDERS)})`);

const linesOf = ({ name, meaning, flags, values }: CompletedCommand): string[] => {
  const inside = `complete -c redlock-chaos -n '__redlock_chaos_in ${name}'`;
  return [
    `complete -c redlock-chaos -n 'test (count (commandline -opc)) -eq 1' -a ${name} -d ${quoted(meaning)}`,
    ...flags.map(({ names, meaning: flagMeaning, values: offered }) => {
      const words = names.map((flag) =>
        flag.startsWith('--') ? `-l ${flag.slice(2)}` : `-s ${flag.slice(1)}`,
      );
      return `${inside} ${words.join(' ')} -d ${quoted(flagMeaning)}${offered ? ` -x -a ${offer(offered)}` : ''}`;
    }),
    `${inside} -a ${offer(values)}`,
  ];
};

/**
 * The whole script. `__redlock_chaos_offer` completes the text after the last `,` or `=`, and falls
 * back to file names.
 */
export const fishCompletion = (
  commands: readonly CompletedCommand[],
): string => `function __redlock_chaos_in
    set -l words (commandline -opc)
    test (count $words) -gt 1; and test $words[2] = $argv[1]; and not contains -- -- $words
end
function __redlock_chaos_runs
    set -l runs .redlock-chaos/*/
    string join \\n -- $runs
end
function __redlock_chaos_offer
    set -l word (string replace -r '^--[a-z-]+=' '' -- (commandline -ct))
    set -l before (string match -r '^.*[,=]' -- $word)
    set -l typed (string replace -r '^.*[,=]' '' -- $word)
    set -l fitting (string match -- "$typed*" $argv)
    or set fitting (__fish_complete_path "$typed")
    printf '%s\\n' "$before"$fitting
end
complete -c redlock-chaos -n 'not contains -- -- (commandline -opc)' -f
${commands.flatMap(linesOf).join('\n')}
`;
