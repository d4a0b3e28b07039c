/**
 * Parses a YAML file into plain data, and remembers the line and column of everything in it. So a
 * mistake that is found later can be reported as `mine.yaml:12:7`.
 */

import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
} from 'yaml';

export interface Position {
  readonly line: number;
  readonly col: number;
}

type Path = readonly PropertyKey[];

export interface YamlSource {
  readonly value: unknown;
  /**
   * Syntax errors. Warnings of the parser, as for an unknown tag, count too. If there is any error,
   * `value` is undefined.
   */
  readonly errors: readonly { readonly position: Position; readonly message: string }[];
  /**
   * The position of the key or list entry to which the path leads. If the file lacks it, this is
   * the position of its nearest parent.
   */
  positionOf(path: Path): Position;
}

const offsetOf = (node: unknown): number | undefined =>
  isNode(node) ? node.range?.[0] : undefined;

const offsetAt = (document: Document, path: Path): number => {
  let node: unknown = document.contents;
  let offset = offsetOf(node) ?? 0;
  for (const key of path) {
    const collection = isAlias(node) ? node.resolve(document) : node;
    if (isSeq(collection)) {
      node = collection.items[Number(key)];
      offset = offsetOf(node) ?? offset;
    } else if (isMap(collection)) {
      const pair = collection.items.find(
        (item) => isScalar(item.key) && String(item.key.value) === String(key),
      );
      node = pair?.value;
      offset = offsetOf(pair?.key) ?? offset;
    } else {
      return offset;
    }
  }
  return offset;
};

const SEVERAL_DOCUMENTS =
  'a second document. Write several scenarios as one list, each beginning with `- name:`';

interface Problem {
  readonly offset: number;
  readonly message: string;
}

/**
 * Finds aliases such as `*x` that lack an anchor. The parser would report them only when it builds
 * the value, and then without a position.
 */
const aliasesWithoutAnchor = (document: Document): Problem[] => {
  const anchors = new Set<string | undefined>();
  const problems: Problem[] = [];
  visit(document, {
    Node: (_, node) => {
      if (!isAlias(node)) {
        anchors.add(node.anchor);
      } else if (!anchors.has(node.source)) {
        problems.push({
          offset: offsetOf(node) ?? 0,
          message: `no anchor &${node.source} comes before this alias`,
        });
      }
    },
  });
  return problems;
};

const problemsIn = (document: Document): Problem[] => [
  ...[...document.errors, ...document.warnings].map(({ pos: [offset], code, message }) => ({
    offset,
    message: code === 'MULTIPLE_DOCS' ? SEVERAL_DOCUMENTS : message,
  })),
  ...aliasesWithoutAnchor(document),
];

/**
 * @throws ReferenceError from the parser, if expanding the aliases would make the value too large
 */
export const readYamlSource = (text: string): YamlSource => {
  const lines = new LineCounter();
  const document = parseDocument(text, {
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
  });
  const errors = problemsIn(document).map(({ offset, message }) => ({
    position: lines.linePos(offset),
    message,
  }));
  return {
    value: errors.length > 0 ? undefined : document.toJS(),
    errors,
    positionOf: (path) => lines.linePos(offsetAt(document, path)),
  };
};
