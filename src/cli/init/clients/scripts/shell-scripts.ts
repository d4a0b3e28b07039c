/** Finds shell scripts such as `smoke-test.sh`. */
import { captures, pathWord } from '../client.ts';
import { readText } from '../client-files.ts';
import { END_TO_END, type Script } from './script.ts';

const PROGRAM =
  /(?:^|[;|`]|&&|\$\(|\{ )[ \t]*(?:(?:if|elif|then|else|do|while|until|!|\w+=[\w"]*) +)*([a-z./$][\w./-]*)(?=[\s;)]|$)/gm;
const HARMLESS =
  /^(curl|jq|echo|printf|grep|sed|awk|cut|tr|head|tail|cat|wc|date|seq|sleep|mktemp|test|set|local|export|readonly|shift|exit|return|break|true|false|function|for|do|done|then|else|fi|case|esac)$/;

export const shellScript = (path: string): Script => {
  const text = readText(path)
    ?.replace(/^[ \t]*#.*/gm, '')
    .replaceAll('\\\n', ' ');
  const code = (text ?? '').replace(/'[^'\n]*'/g, "''");
  const functions = captures(code, /(\w+) *\(\)/g);
  return {
    name: `the script ${path}`,
    folder: '.',
    commands: [`bash ${pathWord(path)}`],
    files: [{ path, text }],
    unread: captures(code, PROGRAM).filter(
      (name) => !HARMLESS.test(name) && !functions.includes(name),
    ),
  };
};

export const shellScripts = (paths: readonly string[]): Script[] =>
  paths.filter((path) => path.endsWith('.sh') && END_TO_END.test(path)).map(shellScript);
