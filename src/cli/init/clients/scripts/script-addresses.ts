/** Reads where the code of a script gets its addresses, in JavaScript, Python, Go or the shell. */
import { captures } from '../client.ts';
import type { TextFile } from '../client-files.ts';
import { originOf } from '../url-parts.ts';

export interface VariableRead {
  readonly name: string;
  /** The address that the code uses if the variable is not set. */
  readonly fallback: string | undefined;
  /** It follows `localhost:`. */
  readonly isLocalPort: boolean;
}

export interface Addresses {
  readonly reads: readonly VariableRead[];
  /** The variables to which the code gives a value, whatever they had. */
  readonly assigned: readonly string[];
  /** The servers that it names, other than as the fallback of a variable. */
  readonly fixed: readonly string[];
}

const LOCALHOST = String.raw`(?:localhost|127\.0\.0\.1):`;
const FALLBACK = String.raw`(?<fallback>https?://[^\s"'\x60}]+)`;
const OR = String.raw`\s*(?:\?\?|\|\||,|or|;?\s*if \w+ == "" \{\s*\w+ =)\s*`;
const ENVIRONMENT = String.raw`(?:(?:process\.env|__ENV)(?:\.|\[["'])|(?:os\.)?(?:environ(?:\[|\.get\()|(?:[gG]et|Lookup)[eE]nv\()["'])`;
const READS_IN_CODE = [
  String.raw`(?<port>http://${LOCALHOST}(?:\$?\{|["'] *\+ *))?${ENVIRONMENT}(?<name>\w+)["'\])]*(?:${OR}["'\x60]${FALLBACK})?`,
  String.raw`(?<=[{,])\s*(?<name>[A-Z]\w+)(?: = ["']${FALLBACK})?(?=[^{}]{0,500}\} = process\.env)`,
].map((source) => new RegExp(source, 'g'));
const READ_IN_SHELL = new RegExp(
  String.raw`(?<port>(?:http://)?${LOCALHOST})?\$\{?(?<name>[A-Z]\w*)(?::?[-=]["']?${FALLBACK})?`,
  'g',
);
const ASSIGNED_IN_CODE = new RegExp(
  String.raw`(?:${ENVIRONMENT}(?=\w+["'\]]* *=[^=])|(?:[sS]etenv|stubEnv)\(["'])(\w+)`,
  'g',
);
/** `URL=${URL:-…}` keeps the value that the variable has. */
const ASSIGNED_IN_SHELL = /\b([A-Z]\w*)=(?!"?\$\{?\1\b)/g;
/** A host that is computed from a variable is judged by that variable. */
const FIXED = new RegExp(
  String.raw`https?://[\w[][^\s"'\x60]*|${LOCALHOST}\d+|(?<=\bhost(?:name)?["']?: *["'])[\w.-]+`,
  'g',
);
/** curl needs no scheme. */
const BARE_HOST = /(?<=\bcurl\b.*\s["']?)(?:localhost|[\w-]+(?:\.[\w-]+)+)(?=[/:])/g;
const EXAMPLE_HOST = /[/.]example\.(com|org|net)$/;

export const addressesIn = ({ path, text = '' }: TextFile): Addresses => {
  const isShell = path.endsWith('.sh');
  const forms = isShell ? [READ_IN_SHELL] : READS_IN_CODE;
  const assigned = captures(text, isShell ? ASSIGNED_IN_SHELL : ASSIGNED_IN_CODE);
  const reads = forms
    .flatMap((form) => [...text.matchAll(form)])
    .map(({ groups = {} }) => groups)
    .map(({ name = '', fallback, port }) => ({
      name,
      fallback,
      isLocalPort: port !== undefined,
    }));
  const rest = forms.reduceRight((code, form) => code.replace(form, ' '), text);
  return {
    // In a shell, a variable that the script sets is its own.
    reads: reads.filter(({ name }) => !isShell || !assigned.includes(name)),
    assigned,
    fixed: (isShell ? [FIXED, BARE_HOST] : [FIXED])
      .flatMap((form) => rest.match(form) ?? [])
      .map(originOf)
      .filter((origin) => !EXAMPLE_HOST.test(origin)),
  };
};
