/** Reads which functions and classes a source file declares, and what their parameters are called. */

export interface Parameter {
  readonly name: string;
  /** Empty if it has no annotation. */
  readonly type: string;
  readonly isOptional: boolean;
  /** In Python, it follows a `*`, and so must be passed by its name. */
  readonly isKeywordOnly: boolean;
}

export interface Declaration {
  readonly name: string;
  readonly kind: 'function' | 'method' | 'class';
  /** Those of a class are those of its constructor. */
  readonly parameters: readonly Parameter[];
  readonly isAsync: boolean;
  /** The decorators and keywords before its name. */
  readonly modifiers: string;
  /** The text after its parameters, up to the next declaration that is not nested in it. */
  readonly body: string;
}

const OPENING = '([{<';
const CLOSING = ')]}>';

/** Splits the list that begins at `from` at its own commas. `end` is its closing bracket. */
const itemsOfList = (text: string, from: number): { items: string[]; end: number } => {
  const items = [''];
  let depth = 0;
  for (let end = from; end < text.length; end++) {
    const character = text.charAt(end);
    const isArrow = character === '>' && text[end - 1] === '=';
    if (OPENING.includes(character)) depth++;
    if (CLOSING.includes(character) && !isArrow && --depth < 0) return { items, end };
    if (character === ',' && depth === 0) items.push('');
    else items[items.length - 1] += character;
  }
  return { items: [], end: from };
};

const PARAMETER =
  /^(?:@\w+\([^)]*\)\s*|(?:private|public|protected|readonly)\s+)*(?<name>[\w$]+|\{.*?\})(?<mark>\?)?\s*(?::(?<type>(?:=>|[^=])*))?(?<fallback>=)?/s;

const parametersOf = (items: readonly string[]): Parameter[] => {
  const texts = items.map((item) => item.replace(/(#|\/\/).*|\/\*.*?\*\//g, '').trim());
  const star = texts.findIndex((text) => text.startsWith('*'));
  return texts.flatMap((text, index) => {
    const { name, mark, type = '', fallback } = PARAMETER.exec(text)?.groups ?? {};
    if (name === undefined || ['self', 'cls', 'this'].includes(name)) return [];
    const isOptional = (mark ?? fallback) !== undefined;
    return { name, type: type.trim(), isOptional, isKeywordOnly: star >= 0 && index > star };
  });
};

const GENERICS = '(?:<[^(]*>)?';
const NAME = '(?<name>[\\w$]+)';

/** Each ends at the bracket that opens the parameters, except that of a class. */
const HEADS = {
  JavaScript: [
    `^(?<modifiers>(?:export (?:default )?)?(?:async )?)function ${NAME}${GENERICS} ?\\(`,
    `^(?<modifiers>(?:export )?(?:const |let |(?:module\\.)?exports\\.))${NAME}(?::[^=\\n]+)? = (?<async>async )?(?:function ?)?${GENERICS}\\(`,
    `^(?<indent>[ \\t]{1,4})(?<modifiers>(?:(?:public|private|protected|static|async) )*)(?!(?:if|for|while|switch|catch|return|await|super)\\b)${NAME}${GENERICS}\\((?=[^;]*?\\)(?::[^;=]*(?:=>[^;=]*)?)? \\{)`,
    `^(?<modifiers>(?:export (?:default )?)?)(?<class>class) ${NAME}`,
  ],
  Python: [
    `^(?<modifiers>(?:@.*\\n)*(?:async )?)def ${NAME}(?:\\[.*\\])?\\(`,
    `^(?<modifiers>(?:(?:    |\\t)@.*\\n)*(?<indent>    |\\t)(?:async )?)def ${NAME}\\(`,
    `^(?<modifiers>)(?<class>class) ${NAME}`,
  ],
} as const;

export type OwnLanguage = keyof typeof HEADS;

export const declarationsIn = (text: string, language: OwnLanguage): Declaration[] => {
  const heads = HEADS[language]
    .flatMap((head) => [...text.matchAll(new RegExp(head, 'gm'))])
    .toSorted((one, other) => one.index - other.index);
  const isMethod = (head: RegExpExecArray): boolean => head.groups?.indent !== undefined;
  return heads.map((head, position) => {
    const { name = '', modifiers = '', async, class: keyword } = head.groups ?? {};
    const next = heads.slice(position + 1).find((other) => isMethod(head) || !isMethod(other));
    const from = head.index + head[0].length;
    const isAsync = async !== undefined || /\basync $/.test(modifiers);
    if (keyword === undefined) {
      const { items, end } = itemsOfList(text, from);
      const kind = isMethod(head) ? 'method' : 'function';
      const body = text.slice(end, next?.index);
      return { name, kind, parameters: parametersOf(items), isAsync, modifiers, body };
    }
    const body = text.slice(from, next?.index);
    const [, rest = ''] = /\b(?:constructor|def __init__)\((.*)/s.exec(body) ?? [];
    const parameters = parametersOf(itemsOfList(rest, 0).items);
    return { name, kind: 'class', parameters, isAsync, modifiers, body };
  });
};
